using System.Globalization;
using RedisLib;
using RedisTopologies.Hosting.Dashboard;

namespace RedisTopologies.Hosting.Figures;

/// <summary>The figures of all servers of a topology that answered, at one moment.</summary>
internal sealed class TopologyFigures(IReadOnlyDictionary<RedisEndpoint, NodeFigures> nodes)
{
    public const string KeysProperty = NodeStatus.PropertyPrefix + "keys";
    public const string MemoryProperty = NodeStatus.PropertyPrefix + "memory";
    public const string OperationsProperty = NodeStatus.PropertyPrefix + "operations-per-second";
    public const string LagProperty = NodeStatus.PropertyPrefix + "lag";
    public const string NearCachesProperty = NodeStatus.PropertyPrefix + "near-caches";

    /// <summary>
    /// Below it a server does little more than answer this package and sentinels, which would move the figure all the time.
    /// </summary>
    private const int FewOperations = 20;

    private static readonly string[] Units = ["B", "kB", "MB", "GB", "TB"];

    /// <summary>No figures, as before the first look.</summary>
    public static TopologyFigures None { get; } = new(new Dictionary<RedisEndpoint, NodeFigures>());

    public IReadOnlyDictionary<RedisEndpoint, NodeFigures> Nodes { get; } = nodes;

    /// <summary>
    /// Returns the bytes of its master's writes that a replica lacks, in a Raft group the entries; null for a master and while the master
    /// does not answer.
    /// </summary>
    public long? LagOf(RedisEndpoint node) =>
        Nodes.GetValueOrDefault(node) is { Master: { } endpoint } replica && Nodes.GetValueOrDefault(endpoint) is { } master
            ? Math.Max(0, master.Offset - replica.Offset)
            : null;

    /// <summary>The properties of a node, rounded so that they change only when they say something new.</summary>
    public IReadOnlyDictionary<string, string> PropertiesOf(RedisEndpoint node)
    {
        var properties = Nodes.GetValueOrDefault(node) is { } figures ? Properties(figures.Keys, [figures]) : [];
        if (LagOf(node) is { } lag)
        {
            properties[LagProperty] = Bytes(lag);
        }

        return properties;
    }

    /// <summary>The properties of the topology: the keys of its masters, and the other figures of all nodes.</summary>
    public IReadOnlyDictionary<string, string> PropertiesOf(IReadOnlyList<RedisEndpoint> masters) => Nodes.Count == 0
        ? []
        : Properties(masters.Sum(master => Nodes.GetValueOrDefault(master)?.Keys ?? 0), [.. Nodes.Values]);

    /// <summary>A size with two significant digits, such as <c>1.2 MB</c>.</summary>
    internal static string Bytes(long bytes)
    {
        var (size, unit) = ((double)bytes, 0);
        for (; size >= 1000 && unit < Units.Length - 1; unit++)
        {
            size /= 1000;
        }

        return string.Create(
            CultureInfo.InvariantCulture, $"{(size < 10 && unit > 0 ? Math.Round(size, 1) : Math.Round(size)):0.#} {Units[unit]}");
    }

    /// <summary>A number of operations with two significant digits, such as <c>12,000</c>.</summary>
    internal static string Operations(long operations)
    {
        if (operations < FewOperations)
        {
            return $"under {FewOperations}";
        }

        var step = (long)Math.Pow(10, Math.Floor(Math.Log10(operations)) - 1);
        return (operations / step * step).ToString("N0", CultureInfo.InvariantCulture);
    }

    private static Dictionary<string, string> Properties(long keys, NodeFigures[] servers)
    {
        var properties = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            [KeysProperty] = keys.ToString("N0", CultureInfo.InvariantCulture),
            [MemoryProperty] = Bytes(servers.Sum(server => server.Memory)),
            [OperationsProperty] = Operations(servers.Where(server => server.Operations >= FewOperations).Sum(server => server.Operations)),
        };

        // Redis goes on counting the keys of clients that have left, until those keys change.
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
