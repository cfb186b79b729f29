using System.Globalization;
using RedisLib.Administration;
using RedisLib.Resp;

namespace RedisLib.Modes.Cluster;

/// <summary>Interprets a node's <c>INFO</c> reply, and decides whether more data fits into its memory.</summary>
internal sealed record NodeUsage(RedisEndpoint Endpoint, IReadOnlyDictionary<string, string> Info)
{
    /// <summary>The share of the memory limit that a plan can fill, in percent.</summary>
    public const int PlannedPercent = 90;

    /// <summary>The share at which a running move stops. It's higher, so that a small error in an estimate doesn't stop a resize.</summary>
    public const int MovingPercent = 95;

    /// <summary>The share that a rollback can fill. It returns keys to a node that had them before.</summary>
    public const int RollbackPercent = 100;

    /// <summary>The words that identify an error about a lack of memory.</summary>
    public const string Shortage = "would need about";

    private const double BytesPerMebibyte = 1024 * 1024;

    public static RedisCommand Command { get; } = RedisCommand.Create("INFO");

    public long? ContainerLimit { get; init; }

    /// <summary>Gets the lowest of <c>maxmemory</c>, the container's limit and the machine's memory.</summary>
    public long Limit => new[] { MaxMemory, ContainerLimit ?? 0, Info.GetNumber("total_system_memory") }.Where(limit => limit > 0)
        .DefaultIfEmpty(long.MaxValue).Min();

    /// <summary>Gets the memory that the server compares with <c>maxmemory</c>.</summary>
    public long Used => Info.GetNumber("used_memory") - Info.GetNumber("mem_not_counted_for_evict");

    /// <summary>Gets whether the node is above its limit even without its client buffers, which are temporary.</summary>
    public bool IsOverfilled => GetNeeded(0) > Limit;

    public bool CanEvict => MaxMemory > 0 && Info.GetValueOrDefault("maxmemory_policy") != "noeviction";

    public bool IsFreeingMemory => Info.GetNumber("lazyfree_pending_objects") > 0;

    public bool IsMaster => Info.GetValueOrDefault("role") == "master";

    /// <summary>Gets an ID that changes when the server restarts.</summary>
    public string? RunId => Info.GetValueOrDefault("run_id");

    public long EvictedKeys => Info.GetNumber("evicted_keys");

    public bool HasLibraries => Info.GetNumber("number_of_libraries") > 0;

    public long Keys => Databases.Sum(database => GetPart(database.Value, "keys"));

    public bool UsesOtherDatabases => Databases.Any(database => database.Key != "db0");

    public long AverageKeyBytes => Math.Max(0, Used - ClientBytes - Info.GetNumber("used_memory_startup")) / Math.Max(1, Keys);

    public long Offset => Info.GetNumber("master_repl_offset");

    /// <summary>Gets the replication offsets that the node's connected replicas have acknowledged.</summary>
    public IEnumerable<long> ReplicaOffsets =>
        Info.Values.Where(value => value.Contains("state=online", StringComparison.Ordinal)).Select(value => GetPart(value, "offset"));

    private long MaxMemory => Info.GetNumber("maxmemory");

    private long ClientBytes => Info.GetNumber("mem_clients_normal");

    private IEnumerable<KeyValuePair<string, string>> Databases =>
        Info.Where(one => one.Key.StartsWith("db", StringComparison.Ordinal) && one.Value.StartsWith("keys=", StringComparison.Ordinal));

    /// <summary>Returns the usage of a node.</summary>
    /// <exception cref="RedisException">The node rejected the command or didn't respond.</exception>
    public static async Task<NodeUsage> ReadAsync(IReshardNodes nodes, ClusterNodeReport node) =>
        Parse(nodes, node.Endpoint, await nodes.RunAsync(node, Command).ConfigureAwait(false));

    /// <summary>Returns the usage of the nodes that respond.</summary>
    public static async Task<List<NodeUsage>> TryReadAsync(IReshardNodes nodes, IEnumerable<RedisEndpoint> endpoints)
    {
        var usages = await Task.WhenAll(endpoints.Select(async node =>
            await nodes.TrySendAsync(node, Command).ConfigureAwait(false) is { IsError: false } reply
                ? Parse(nodes, node, reply)
                : null)).ConfigureAwait(false);
        return [.. usages.OfType<NodeUsage>()];
    }

    public static string Format(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes / BytesPerMebibyte:0.#} MiB");

    /// <summary>Returns whether the node can receive more data.</summary>
    /// <param name="bytes">The size of the data.</param>
    /// <param name="largestKeyBytes">The size of the largest key, which also occupies a client buffer while it's received.</param>
    /// <param name="percent">The share of the limit that the node's data can fill.</param>
    public bool Fits(long bytes, long largestKeyBytes, int percent) =>
        bytes == 0 || (GetNeeded(bytes) <= Limit * (percent / 100.0) && GetPeak(bytes, largestKeyBytes) <= Limit);

    /// <summary>Explains why <see cref="Fits"/> is false.</summary>
    public string DescribeShortage(long bytes, long largestKeyBytes, int percent) =>
        $"{Endpoint} {Shortage} {Format(GetPeak(bytes, largestKeyBytes))}, but "
        + (Limit == MaxMemory ? "its maxmemory" : Limit == ContainerLimit ? "the limit of its container" : "the memory of its machine")
        + $" is {Format(Limit)}"
        + (percent < RollbackPercent ? $", of which a resize fills at most {Format(Limit / 100 * PlannedPercent)}" : null)
        + ". Raise the limit, or delete keys first.";

    private static NodeUsage Parse(IReshardNodes nodes, RedisEndpoint node, RespValue reply) =>
        new(node, InfoReply.Parse(reply.AsString())) { ContainerLimit = nodes.ContainerLimit };

    private static long GetPart(string value, string name) =>
        InfoReply.Parse(value.Replace(',', '\n').Replace('=', ':')).GetNumber(name);

    private long GetPeak(long bytes, long largestKeyBytes) => GetNeeded(bytes) + Math.Max(largestKeyBytes, ClientBytes);

    /// <summary>Returns the lasting memory use after receiving data. The data also fills the replication backlog.</summary>
    private long GetNeeded(long bytes) => Used - ClientBytes + bytes + (Info.GetNumber("repl_backlog_active")
        * Math.Clamp(Info.GetNumber("repl_backlog_size") - Info.GetNumber("repl_backlog_histlen"), 0, bytes));
}
