using System.Text.Json;
using System.Text.RegularExpressions;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace Operations.Deployments.Published;

/// <summary>A service in a published <c>docker-compose.yaml</c> file.</summary>
internal sealed partial record Service
{
    public string? Image { get; init; }

    public string User { get; init; } = "0";

    public string[] Entrypoint { get; init; } = [];

    public Dictionary<string, string> Environment { get; init; } = [];

    public string[] Volumes { get; init; } = [];

    public Dictionary<string, object> Healthcheck { get; init; } = [];

    public Dictionary<string, string> Labels { get; init; } = [];

    public string StopGracePeriod { get; init; } = "10s";

    public Dictionary<string, string>? Extends { get; init; }

    /// <summary>Gets the directory that relative bind mounts start from.</summary>
    public string Directory { get; init; } = "";

    /// <summary>Reads the nodes of a published directory. The image provides the runtime, so its service and volume are left out.</summary>
    public static Dictionary<string, Service> ReadAll(string directory)
    {
        var text = Parameter().Replace(
            File.ReadAllText($"{directory}/docker-compose.yaml"),
            parameter => parameter.Value.Contains("SECRET", StringComparison.Ordinal) ? "node-secret" : Connection.Password);
        var services = new DeserializerBuilder().WithNamingConvention(UnderscoredNamingConvention.Instance).IgnoreUnmatchedProperties()
            .Build().Deserialize<Dictionary<string, Dictionary<string, Service>>>(text)["services"];
        return services.Where(service => service.Value.Image?.Contains("dotnet/runtime:", StringComparison.Ordinal) != true)
            .ToDictionary(service => service.Key, service => WithoutRuntime(Resolve(service.Value)) with { Directory = directory });

        static Service WithoutRuntime(Service node) =>
            node with { Volumes = [.. node.Volumes.Where(volume => volume.Split(':')[1] != Published.Image.RuntimeTarget)] };

        Service Resolve(Service own) => own.Extends is not null && Resolve(services[own.Extends["service"]]) is var parent
            ? parent with
            {
                Environment = own.Environment.UnionBy(parent.Environment, variable => variable.Key).ToDictionary(),
                Volumes = [.. own.Volumes.UnionBy(parent.Volumes, volume => volume.Split(':')[1])],
            }
            : own;
    }

    public string[] GetHealthCommand() => [.. ((List<object>)Healthcheck["test"]).Skip(1).Cast<string>()];

    /// <summary>Determines whether <c>docker compose up</c> would keep a container that was created from another definition.</summary>
    public bool HasSameDefinition(Service other) =>
        JsonSerializer.Serialize(this with { Directory = "" }) == JsonSerializer.Serialize(other with { Directory = "" });

    [GeneratedRegex(@"\$\{.*?\}", RegexOptions.None, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Parameter();
}
