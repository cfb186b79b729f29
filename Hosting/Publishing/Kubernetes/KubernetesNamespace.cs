using Microsoft.Extensions.Configuration;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>Selects the namespace for <c>aspire publish</c>, <c>aspire deploy</c> and <c>aspire destroy</c>.</summary>
/// <remarks>The namespace is never derived from a name, because a deployment that moves to another namespace gets empty volumes.</remarks>
internal static class KubernetesNamespace
{
    public const string Key = "Deployment:KubernetesNamespace";

    private const string Field = "namespace:";

    /// <summary>The maximum length of a DNS label, which limits the name of a namespace.</summary>
    private const int MaxLength = 63;

    /// <summary>Returns the configured namespace, or null to use the namespace of kubectl's context.</summary>
    /// <exception cref="DistributedApplicationException">The setting is invalid, or the directory has another namespace.</exception>
    public static string? Choose(IConfiguration configuration, string folder)
    {
        var name = configuration[Key] is { Length: > 0 } text ? text : null;
        if (name is not null && !IsValid(name))
        {
            throw new DistributedApplicationException(
                $"{Key}: '{name}' isn't a valid namespace. Use up to {MaxLength} lowercase letters, digits and inner hyphens.");
        }

        return Read(folder) is not { } existing || existing == name ? name : throw new DistributedApplicationException(
            $"The files in {folder} are for the namespace '{existing}', and its volumes can't move to another one. "
            + $"Set {Key} to '{existing}'. For a separate deployment, use another --output-path.");
    }

    /// <summary>Returns the namespace in a directory's kustomization, or null if there is none.</summary>
    public static string? Read(string folder)
    {
        var path = Path.Combine(folder, KubernetesWriter.KustomizationFile);
        var line = File.Exists(path) ? File.ReadLines(path).FirstOrDefault(one => one.StartsWith(Field, StringComparison.Ordinal)) : null;
        return line?[Field.Length..].Split('#')[0].Trim().Trim('"', '\'') is { Length: > 0 } name ? name : null;
    }

    private static bool IsValid(string name) => name is { Length: <= MaxLength } and not (['-', ..] or [.., '-'])
        && name.All(character => char.IsAsciiLetterLower(character) || char.IsAsciiDigit(character) || character == '-');
}
