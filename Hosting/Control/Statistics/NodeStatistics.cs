using RedisLib;

namespace RedisTopologies.Hosting.Control.Statistics;

/// <summary>Holds the statistics that a data node reports through <c>INFO</c>.</summary>
/// <param name="Keys">The number of keys in all databases.</param>
/// <param name="Memory">The allocated memory, in bytes.</param>
/// <param name="Operations">The number of commands processed per second.</param>
/// <param name="Offset">The replication offset, in bytes. In a Raft group, the unit is log entries.</param>
/// <param name="Master">The endpoint of the node's master, or null if the node isn't a replica.</param>
internal sealed record NodeStatistics(long Keys, long Memory, long Operations, long Offset, RedisEndpoint? Master)
{
    /// <summary>Gets the number of connections that have <c>CLIENT TRACKING</c> enabled.</summary>
    public long CachingClients { get; init; }

    /// <summary>Gets the number of keys that the server tracks for client-side caching.</summary>
    public long CachedKeys { get; init; }

    /// <summary>Parses the statistics from the fields of an <c>INFO</c> reply. Missing fields default to 0.</summary>
    public static NodeStatistics Read(IReadOnlyDictionary<string, string> info)
    {
        var isReplica = info.GetValueOrDefault("role") == "slave";
        return new NodeStatistics(
            info.GetDatabaseCounts("keys").Sum(database => database.Count),
            info.GetNumber("used_memory"),
            info.GetNumber("instantaneous_ops_per_sec"),
            info.GetNumber(isReplica ? "slave_repl_offset" : "master_repl_offset"),
            isReplica && RedisEndpoint.TryParse(
                $"{info.GetValueOrDefault("master_host")}:{info.GetValueOrDefault("master_port")}", out var master) ? master : null)
        {
            CachingClients = info.GetNumber("tracking_clients"),
            CachedKeys = info.GetNumber("tracking_total_keys"),
        };
    }
}
