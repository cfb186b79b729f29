using RedisTopologies.Hosting.Publishing.Application;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>
/// The Secrets of an application, and the variables of containers that hold something of them. Pods start anew when a value of a Secret
/// that they name has changed. Each topology therefore has one of its own, and the programs have another one.
/// </summary>
internal sealed class PublishedSecrets
{
    private readonly Dictionary<string, PublishedSecret> _byParameter;

    public PublishedSecrets(PublishedApplication application)
    {
        // Topologies that share a password share the Secret of the first one, so that it is filled in once.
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

    /// <summary>A variable that holds a parameter as it is.</summary>
    public object Variable(string name, ParameterResource parameter) => Yaml.Map(
        ("name", name),
        ("valueFrom", Yaml.Map(
            ("secretKeyRef", Yaml.Map(
                ("name", _byParameter[parameter.Name].Name), ("key", PublishedApplication.VariableOf(parameter.Name)))))));

    /// <summary>
    /// The variables of a program. Those that hold a parameter within a text name another variable that holds it alone, and that comes
    /// before them.
    /// </summary>
    public IReadOnlyList<object> VariablesOf(PublishedService service)
    {
        var within = service.Environment.Values.Where(value => value.Parts.Count > 1).Concat(service.Arguments)
            .SelectMany(value => value.Parameters).DistinctBy(parameter => parameter.Name);
        return
        [
            .. within.Select(parameter => Variable(NameOf(parameter), parameter)),
            .. service.Environment.Select(variable => variable.Value.Parts is [ParameterResource parameter]
                ? Variable(variable.Key, parameter)
                : Yaml.Map(("name", variable.Key), ("value", Write(variable.Value)))),
        ];
    }

    /// <summary>The arguments of a program, which may name its variables.</summary>
    public static IReadOnlyList<string> ArgumentsOf(PublishedService service) => [.. service.Arguments.Select(Write)];

    private static string NameOf(ParameterResource parameter) => $"PARAMETER_{PublishedApplication.VariableOf(parameter.Name)}";

    private static string Write(PublishedValue value) => value.Write(parameter => $"$({NameOf(parameter)})");
}

/// <summary>A Secret, which <c>kubectl</c> makes of a file that people fill in.</summary>
/// <param name="Owner">The topology or the application that it belongs to.</param>
/// <param name="Parameters">The parameters whose values it holds.</param>
internal sealed record PublishedSecret(string Owner, IReadOnlyList<ParameterResource> Parameters)
{
    public string Name => $"{Owner}-secrets";

    public string File => $"{Owner}.env";
}
