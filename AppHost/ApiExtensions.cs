using Microsoft.Extensions.Configuration;

namespace AppHost;

/// <summary>Provides extension methods that pass the topologies and Redis settings to the API project.</summary>
internal static class ApiExtensions
{
    /// <summary>
    /// The settings in the <c>Redis</c> section that are forwarded to the API. Addresses, passwords and TLS settings come from the topology
    /// resources instead.
    /// </summary>
    private static readonly string[] Forwarded =
        ["Mode", "Client", "NearCache", "ReadFrom", "ClientName", "ConnectTimeout", "CommandTimeout", "OperationTimeout"];

    /// <summary>
    /// Adds a reference from the API to each topology that will start. For every other topology, passes the reason in an environment
    /// variable.
    /// </summary>
    public static IResourceBuilder<ProjectResource> WithTopologies(this IResourceBuilder<ProjectResource> api, TopologyList topologies)
    {
        foreach (var (name, redis, error) in topologies.All)
        {
            _ = error is null ? api.WithReference(redis!).WaitFor(redis!) : api.WithEnvironment($"NotStarted__{name}", error);
        }

        return api;
    }

    /// <summary>
    /// Forwards Redis client settings to the API. A setting can apply to all topologies (<c>Redis:NearCache</c>) or to one
    /// (<c>Redis:raft:NearCache</c>).
    /// </summary>
    public static IResourceBuilder<ProjectResource> WithRedisSettings(this IResourceBuilder<ProjectResource> api, string defaultMode)
    {
        // Configuration keys are case-insensitive but environment variables aren't. Ignore case so that a user's setting replaces the
        // default.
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
