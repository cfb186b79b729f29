using k8s.Models;
using RedisTopologies.Hosting.Publishing.Application;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>Assigns an application's parameters to Kubernetes Secrets and creates the environment variables that reference them.</summary>
/// <remarks>
/// Pods restart when a Secret that they reference changes. To limit restarts, each topology has its own Secret, and the apps share a
/// separate one.
/// </remarks>
internal sealed class PublishedSecrets
{
    private readonly Dictionary<string, PublishedSecret> _byParameter;

    public PublishedSecrets(PublishedApplication application)
    {
        // If several topologies share a password, store it in the first topology's Secret so that the user enters it only once.
        var owners = application.Topologies.SelectMany(topology =>
            topology.Secrets.Values.Select(parameter => (topology.Groups[0].Name, Parameter: parameter)))
            .Concat(application.Parameters.Select(parameter => (application.Name, Parameter: parameter)))
            .DistinctBy(owner => owner.Parameter.Name);
        All =
        [
            .. owners.GroupBy(owner => owner.Name, owner => owner.Parameter).Select(secret => new PublishedSecret(secret.Key, [.. secret])),
        ];
        _byParameter = All.SelectMany(secret => secret.Parameters.Select(parameter => (parameter.Name, Secret: secret)))
            .ToDictionary(entry => entry.Name, entry => entry.Secret, StringComparer.Ordinal);
    }

    public IReadOnlyList<PublishedSecret> All { get; }

    /// <summary>Creates an environment variable that reads a parameter's value from its Secret.</summary>
    public V1EnvVar CreateVariable(string name, ParameterResource parameter) => new()
    {
        Name = name,
        ValueFrom = new()
        {
            SecretKeyRef = new() { Name = _byParameter[parameter.Name].Name, Key = PublishedApplication.GetVariableName(parameter.Name) },
        },
    };

    /// <summary>
    /// Returns the environment variables for a service. A parameter that is embedded in a longer value gets its own variable, which is
    /// listed first so that Kubernetes can expand references to it.
    /// </summary>
    public IReadOnlyList<V1EnvVar> CreateVariables(PublishedService service)
    {
        var embedded = service.Environment.Values.Where(value => value.Parts.Count > 1).Concat(service.Arguments)
            .SelectMany(value => value.Parameters).DistinctBy(parameter => parameter.Name);
        return
        [
            .. embedded.Select(parameter => CreateVariable(GetVariableName(parameter), parameter)),
            .. service.Environment.Select(variable => variable.Value.Parts is [ParameterResource parameter]
                ? CreateVariable(variable.Key, parameter)
                : new V1EnvVar { Name = variable.Key, Value = Write(variable.Value) }),
        ];
    }

    /// <summary>Returns the command-line arguments for a service, with parameters written as environment variable references.</summary>
    public static IReadOnlyList<string> GetArguments(PublishedService service) => [.. service.Arguments.Select(Write)];

    private static string GetVariableName(ParameterResource parameter) =>
        $"PARAMETER_{PublishedApplication.GetVariableName(parameter.Name)}";

    private static string Write(PublishedValue value) => value.Write(parameter => $"$({GetVariableName(parameter)})");
}

/// <summary>Represents a Kubernetes Secret that <c>kubectl</c> generates from a .env file.</summary>
/// <param name="Owner">The name of the topology or application that the Secret belongs to.</param>
/// <param name="Parameters">The parameters whose values the Secret holds.</param>
internal sealed record PublishedSecret(string Owner, IReadOnlyList<ParameterResource> Parameters)
{
    public string Name => $"{Owner}-secrets";

    public string File => $"{Owner}.env";
}
