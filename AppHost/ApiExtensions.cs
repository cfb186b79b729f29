using Microsoft.Extensions.Configuration;

namespace AppHost;

/// <summary>Gives the API its topologies and its settings.</summary>
internal static class ApiExtensions
{
    /// <summary>The settings below <c>Redis</c> that go to the API. Addresses, passwords and TLS come from the topologies.</summary>
    private static readonly string[] Forwarded =
        ["Mode", "Client", "NearCache", "ReadFrom", "ClientName", "ConnectTimeout", "CommandTimeout", "OperationTimeout"];

    /// <summary>Gives the API each topology that runs, and the reason for each one that doesn't.</summary>
    public static IResourceBuilder<ProjectResource> WithTopologies(this IResourceBuilder<ProjectResource> api, TopologyList topologies)
    {
        foreach (var (name, redis, problem) in topologies.All)
        {
            _ = problem is null ? api.WithReference(redis!).WaitFor(redis!) : api.WithEnvironment($"NotStarted__{name}", problem);
        }

        return api;
    }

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
