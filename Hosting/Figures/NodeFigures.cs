using System.Globalization;
using RedisLib;

namespace RedisTopologies.Hosting.Figures;

/// <summary>The figures of a server that holds data, as its INFO gives them.</summary>
/// <param name="Keys">The keys in all its databases.</param>
/// <param name="Memory">The bytes that it has allocated.</param>
/// <param name="Operations">The commands that it executed in the last second.</param>
/// <param name="Offset">The position in the stream of replication, in bytes; in a Raft group in entries of the log.</param>
/// <param name="Master">The master that it copies, or null.</param>
internal sealed record NodeFigures(long Keys, long Memory, long Operations, long Offset, RedisEndpoint? Master)
{
    /// <summary>The question to a server: of INFO only the sections that are read here.</summary>
    public static RedisCommand Question { get; } = RedisCommand.Create("INFO", "clients", "memory", "stats", "replication", "keyspace");

    /// <summary>The connections that have CLIENT TRACKING on.</summary>
    public long CachingClients { get; init; }

    /// <summary>The keys that the server tracks for them.</summary>
    public long CachedKeys { get; init; }

    /// <summary>Reads the fields of INFO. A field that a server does not have counts as 0.</summary>
    public static NodeFigures Read(IReadOnlyDictionary<string, string> info)
    {
        var isReplica = info.GetValueOrDefault("role") == "slave";
        return new NodeFigures(
            info.Where(field => field.Key.StartsWith("db", StringComparison.Ordinal)).Sum(database => KeysOf(database.Value)),
            Number(info, "used_memory"),
            Number(info, "instantaneous_ops_per_sec"),
            Number(info, isReplica ? "slave_repl_offset" : "master_repl_offset"),
            isReplica && RedisEndpoint.TryParse(
                $"{info.GetValueOrDefault("master_host")}:{info.GetValueOrDefault("master_port")}", out var master) ? master : null)
        {
            CachingClients = Number(info, "tracking_clients"),
            CachedKeys = Number(info, "tracking_total_keys"),
        };
    }

    /// <summary>Reads <c>keys=12,expires=0,avg_ttl=0</c>.</summary>
    private static long KeysOf(string database) =>
        long.TryParse(database.Split('=', ',').ElementAtOrDefault(1), CultureInfo.InvariantCulture, out var keys) ? keys : 0;

    private static long Number(IReadOnlyDictionary<string, string> info, string field) =>
        long.TryParse(info.GetValueOrDefault(field), CultureInfo.InvariantCulture, out var number) ? number : 0;
}
