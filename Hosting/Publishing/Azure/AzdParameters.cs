using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Publishing.Variables;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Looks up parameter values in azd's environment files.</summary>
/// <remarks>
/// azd doesn't pass these values to the AppHost or say which environment it's publishing, so all environments are searched. In the worst
/// case, azd prompts for a value that the current environment doesn't have.
/// </remarks>
internal static partial class AzdParameters
{
    private const string Folder = ".azure";
    private const string ConfigurationFile = "config.json";
    private const string VariablesFile = ".env";

    /// <summary>
    /// Returns the environment variable that azd reads a parameter from, such as <c>AZURE_MY_CACHE_CONNECTIONSTRING</c> for
    /// <c>myCache-connectionstring</c>.
    /// </summary>
    public static string GetVariableName(string parameter) =>
        $"AZURE_{WordBoundary().Replace(parameter, "_").Replace('-', '_').ToUpperInvariant()}";

    /// <summary>
    /// Returns the path of an azd environment file that sets the parameter, or null if there is none. The value isn't returned because azd
    /// stores secrets elsewhere.
    /// </summary>
    /// <param name="directory">The AppHost directory.</param>
    /// <param name="parameter">The parameter name.</param>
    public static string? FindFile(string directory, string parameter) =>
        GetEnvironments(directory).SelectMany(environment => FindFiles(environment, parameter)).FirstOrDefault();

    /// <summary>Throws if the user has set a parameter in one place, but azd would use another value from another place.</summary>
    /// <remarks>The current azd environment is unknown, so this method throws only if all environments have the conflict.</remarks>
    /// <exception cref="DistributedApplicationException">azd would ignore a value.</exception>
    public static void RejectHiddenValue(IConfiguration configuration, string parameter)
    {
        var shell = configuration[GetVariableName(parameter)];
        var conflicts = GetEnvironments(configuration["AppHost:Directory"]!).Select(one => FindConflict(one, parameter, shell)).ToArray();
        if (conflicts.Length > 0 && conflicts.All(conflict => conflict is not null))
        {
            throw new DistributedApplicationException($"{parameter}: {conflicts[0]} Remove the one that you don't want.");
        }
    }

    private static string? FindConflict(string environment, string parameter, string? shell)
    {
        var (variable, file) = (GetVariableName(parameter), ReadVariables(environment));
        var configured = ReadConfiguration(environment, parameter)?.ToString();
        var isGenerated = configured is not null
            && (configured.StartsWith("vault://", StringComparison.Ordinal) || Placeholder.IsMatch(configured));

        // azd uses the first of these places that has the parameter, even if the value is empty.
        (string Place, string? Value)[] places =
        [
            ($"{variable} in {Path.Combine(environment, VariablesFile)}",
                file.Names.Contains(variable, StringComparer.Ordinal) ? file.GetValue(variable) ?? string.Empty : null),
            ($"the shell variable {variable}", shell),
            ($"the value in {Path.Combine(environment, ConfigurationFile)}", isGenerated ? null : configured),
        ];
        var used = places.FirstOrDefault(place => place.Value is not null);
        return places.Where(place => !string.IsNullOrEmpty(place.Value) && place.Value != used.Value)
            .Select(hidden => $"azd would ignore {hidden.Place}, because {used.Place} takes precedence.").FirstOrDefault();
    }

    /// <summary>
    /// Returns the azd environment directories in the nearest <c>.azure</c> directory, searching upward from the AppHost directory.
    /// </summary>
    private static IEnumerable<string> GetEnvironments(string directory)
    {
        for (var current = new DirectoryInfo(directory); current is not null; current = current.Parent)
        {
            var folder = Path.Combine(current.FullName, Folder);
            if (Directory.Exists(folder))
            {
                return Directory.EnumerateDirectories(folder).Order(StringComparer.Ordinal);
            }
        }

        return [];
    }

    private static IEnumerable<string> FindFiles(string environment, string parameter)
    {
        if (ReadConfiguration(environment, parameter) is not null)
        {
            yield return Path.Combine(environment, ConfigurationFile);
        }

        if (ReadVariables(environment).Filled.Contains(GetVariableName(parameter), StringComparer.Ordinal))
        {
            yield return Path.Combine(environment, VariablesFile);
        }
    }

    private static JsonNode? ReadConfiguration(string environment, string parameter) =>
        Path.Combine(environment, ConfigurationFile) is var file && File.Exists(file)
            ? JsonNode.Parse(File.ReadAllText(file))?["infra"]?["parameters"]?[parameter.Replace('-', '_')]
            : null;

    private static VariableFile ReadVariables(string environment) =>
        new(Path.Combine(environment, VariablesFile) is var file && File.Exists(file) ? File.ReadAllText(file) : "", hasQuotes: true);

    [GeneratedRegex("(?<=[a-z0-9])(?=[A-Z])", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex WordBoundary();
}
