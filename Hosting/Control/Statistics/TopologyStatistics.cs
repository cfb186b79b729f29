using System.Globalization;
using RedisLib;
using RedisTopologies.Hosting.Control.Status;

namespace RedisTopologies.Hosting.Control.Statistics;

/// <summary>Holds a snapshot of the statistics of all responding servers in a topology.</summary>
internal sealed class TopologyStatistics(IReadOnlyDictionary<RedisEndpoint, NodeStatistics> nodes)
{
    public const string KeysProperty = NodeStatus.PropertyPrefix + "keys";
    public const string MemoryProperty = NodeStatus.PropertyPrefix + "memory";
    public const string OperationsProperty = NodeStatus.PropertyPrefix + "operations-per-second";
    public const string LagProperty = NodeStatus.PropertyPrefix + "lag";
    public const string NearCachesProperty = NodeStatus.PropertyPrefix + "near-caches";

    /// <summary>
    /// The rate, in operations per second, below which a server is considered idle. Lower rates are mostly monitoring traffic and would
    /// make the displayed value fluctuate constantly.
    /// </summary>
    private const int IdleThreshold = 20;

    private static readonly string[] Units = ["B", "kB", "MB", "GB", "TB"];

    /// <summary>Gets an empty snapshot, which is used before the first poll.</summary>
    public static TopologyStatistics None { get; } = new(new Dictionary<RedisEndpoint, NodeStatistics>());

    public IReadOnlyDictionary<RedisEndpoint, NodeStatistics> Nodes { get; } = nodes;

    /// <summary>
    /// Returns the replication lag of a replica in bytes, or in log entries for a Raft group. Returns null if the node is a master or its
    /// master didn't respond.
    /// </summary>
    public long? GetLag(RedisEndpoint node) =>
        Nodes.GetValueOrDefault(node) is { Master: { } endpoint } replica && Nodes.GetValueOrDefault(endpoint) is { } master
            ? Math.Max(0, master.Offset - replica.Offset)
            : null;

    /// <summary>Returns the statistics of a node as dashboard properties. Values are rounded to avoid insignificant updates.</summary>
    public IReadOnlyDictionary<string, string> GetProperties(RedisEndpoint node)
    {
        var properties = Nodes.GetValueOrDefault(node) is { } statistics ? CreateProperties(statistics.Keys, [statistics]) : [];
        if (GetLag(node) is { } lag)
        {
            properties[LagProperty] = FormatBytes(lag);
        }

        return properties;
    }

    /// <summary>
    /// Returns the statistics of the whole topology as dashboard properties. Keys are counted on masters only, and the other values are
    /// summed over all nodes.
    /// </summary>
    public IReadOnlyDictionary<string, string> GetProperties(IReadOnlyList<RedisEndpoint> masters) => Nodes.Count == 0
        ? []
        : CreateProperties(masters.Sum(master => Nodes.GetValueOrDefault(master)?.Keys ?? 0), [.. Nodes.Values]);

    /// <summary>Formats a byte count as a rounded, human-readable size, such as <c>1.2 MB</c>.</summary>
    internal static string FormatBytes(long bytes)
    {
        var (size, unit) = ((double)bytes, 0);
        for (; size >= 1000 && unit < Units.Length - 1; unit++)
        {
            size /= 1000;
        }

        return string.Create(
            CultureInfo.InvariantCulture, $"{(size < 10 && unit > 0 ? Math.Round(size, 1) : Math.Round(size)):0.#} {Units[unit]}");
    }

    /// <summary>Formats an operation count with two significant digits, such as <c>12,000</c>.</summary>
    internal static string FormatOperations(long operations)
    {
        if (operations < IdleThreshold)
        {
            return $"under {IdleThreshold}";
        }

        var step = (long)Math.Pow(10, Math.Floor(Math.Log10(operations)) - 1);
        return (operations / step * step).ToString("N0", CultureInfo.InvariantCulture);
    }

    private static Dictionary<string, string> CreateProperties(long keys, NodeStatistics[] servers)
    {
        var properties = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            [KeysProperty] = keys.ToString("N0", CultureInfo.InvariantCulture),
            [MemoryProperty] = FormatBytes(servers.Sum(server => server.Memory)),
            [OperationsProperty] = FormatOperations(
                servers.Where(server => server.Operations >= IdleThreshold).Sum(server => server.Operations)),
        };

        // Redis keeps tracking the keys of disconnected clients until those keys change, so skip servers that have no tracking clients.
        if (Array.FindAll(servers, server => server.CachingClients > 0) is [_, ..] caching)
        {
            var (clients, cached) = (caching.Sum(server => server.CachingClients), caching.Sum(server => server.CachedKeys));
            properties[NearCachesProperty] = string.Create(
                CultureInfo.InvariantCulture,
                $"{clients:N0} {(clients == 1 ? "client caches" : "clients cache")} {cached:N0} {(cached == 1 ? "key" : "keys")}");
        }

        return properties;
    }
}
