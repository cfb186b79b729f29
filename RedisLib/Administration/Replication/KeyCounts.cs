using System.Globalization;

namespace RedisLib.Administration.Replication;

/// <summary>Compares the key counts of nodes that all report the master role, such as after they restart from disk.</summary>
/// <remarks>
/// Replication offsets would be more accurate, but an append-only file doesn't store the offset. A server that restarts from one begins a
/// new replication history at offset 0.
/// </remarks>
internal sealed class KeyCounts(IReadOnlyList<(RedisEndpoint Node, long Keys)> counts)
{
    private const string CountStart = "keys=";

    /// <summary>Gets the command that returns the key count of each database.</summary>
    public static RedisCommand Command { get; } = RedisCommand.Create("INFO", "keyspace");

    /// <summary>Gets the nodes that have at least one key.</summary>
    public IReadOnlyList<RedisEndpoint> NodesWithKeys { get; } = [.. counts.Where(count => count.Keys > 0).Select(count => count.Node)];

    /// <summary>
    /// Gets the error message for when <see cref="ChooseMaster"/> finds no suitable node. The message doesn't recommend one of several
    /// nodes, because only the user can tell which has the newest data.
    /// </summary>
    public string StaleDataError
    {
        get
        {
            var names = string.Join(" and ", NodesWithKeys);
            var sizes = counts.Where(count => count.Keys > 0).Select(count => $"{count.Node} (keys: {count.Keys})");
            var (holders, remedy) = NodesWithKeys is [var only]
                ? ($"{only} holds", $"REPLICAOF {only.Host} {only.Port} on all others")
                : ($"{string.Join(" and ", sizes)} hold", "REPLICAOF with the address of the node to keep on all others");
            return $"Only {holders} data, but that data was behind the master when the master was last seen, "
                + "so the latest writes are missing. Restore the data of the other nodes. "
                + $"To continue with the remaining data instead, run {remedy}. "
                + $"If the data was deleted on purpose, run REPLICAOF with the address of the last master on {names}.";
        }
    }

    /// <summary>Chooses the new master among nodes that were previously in sync. Returns null if only lagging nodes have keys.</summary>
    /// <remarks>
    /// The last master is preferred because it has every acknowledged write. This applies even if it has fewer keys, since nodes that were
    /// offline still have expired and deleted keys. If the last master is empty, the up-to-date node with the most keys is chosen.
    /// </remarks>
    /// <param name="lastMaster">The node that most recently accepted writes.</param>
    /// <param name="current">The nodes that were in sync when the master was last seen, or null if unknown.</param>
    public RedisEndpoint? ChooseMaster(RedisEndpoint lastMaster, IReadOnlyCollection<RedisEndpoint>? current)
    {
        var candidates = counts.Where(count => count.Keys > 0 && (current is null || current.Contains(count.Node))).ToList();
        return NodesWithKeys.Count == 0 || candidates.Exists(count => count.Node == lastMaster) ? lastMaster
            : candidates.Count > 0 ? candidates.MaxBy(count => count.Keys).Node
            : null;
    }

    /// <summary>Sums the key counts of all databases from <c>INFO</c> lines such as <c>db0:keys=1,expires=0,avg_ttl=0</c>.</summary>
    public static long Parse(string info) => InfoReply.Parse(info)
        .Where(
            field => field.Key.StartsWith("db", StringComparison.Ordinal) && field.Value.StartsWith(CountStart, StringComparison.Ordinal))
        .Sum(field => long.Parse(field.Value.Split(',')[0][CountStart.Length..], CultureInfo.InvariantCulture));
}
