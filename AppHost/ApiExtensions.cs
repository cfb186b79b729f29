using Microsoft.Extensions.Configuration;

namespace AppHost;

/// <summary>Gives the API its topologies and its settings.</summary>
internal static class ApiExtensions
{
    /// <summary>The settings below <c>Redis</c> that go to the API. Addresses, passwords and TLS come from the topologies.</summary>
    private static readonly string[] Forwarded =
        ["Mode", "Client", "NearCache", "ReadFrom", "ClientName", "ConnectTimeout", "CommandTimeout", "OperationTimeout"];

    public static bool CanStart(this IResourceBuilder<RedisTopologyResource> topology) => topology.Resource.StartProblem is null;

    /// <summary>Has the API use a topology, or tells it why this machine can not run that one.</summary>
    public static IResourceBuilder<ProjectResource> WithTopology(
        this IResourceBuilder<ProjectResource> api, IResourceBuilder<RedisTopologyResource> topology) => topology.CanStart()
        ? api.WithReference(topology).WaitFor(topology)
        : api.WithEnvironment($"NotStarted__{topology.Resource.Name}", topology.Resource.StartProblem);

    /// <summary>Forwards the client's settings, for all topologies (<c>Redis:NearCache</c>) or one (<c>Redis:raft:NearCache</c>).</summary>
    public static IResourceBuilder<ProjectResource> WithRedisSettings(this IResourceBuilder<ProjectResource> api, string defaultMode)
    {
        // Keys ignore letter case and variables do not, so a default must not stand beside another spelling of its key.
        var settings = new SortedDictionary<string, string>(StringComparer.OrdinalIgnoreCase)
        {
            ["Redis:Mode"] = defaultMode,
            ["Redis:Client"] = "RedisLib",
        };
        foreach (var (key, value) in api.ApplicationBuilder.Configuration.GetSection("Redis").AsEnumerable())
        {
            if (value is not null && key.Split(':').Intersect(Forwarded, StringComparer.OrdinalIgnoreCase).Any())
            {
                settings[key] = value;
            }
        }

        foreach (var (key, value) in settings)
        {
            api.WithEnvironment(key.Replace(":", "__", StringComparison.Ordinal), value);
        }

        return api;
    }
}
