using System.Globalization;

namespace RedisLib.Administration.Replication;

/// <summary>The numbers of keys of several nodes that are all masters, such as those that have just come back from their disks.</summary>
/// <remarks>
/// The replication offset would be the better measure, but an append-only file does not hold it: a server that restarts from one begins a
/// new history at offset 0.
/// </remarks>
internal sealed class KeyCounts(IReadOnlyList<(RedisEndpoint Node, long Keys)> counts)
{
    private const string CountStart = "keys=";

    /// <summary>The command that asks a node for its databases.</summary>
    public static RedisCommand Command { get; } = RedisCommand.Create("INFO", "keyspace");

    /// <summary>The nodes that have keys.</summary>
    public IReadOnlyList<RedisEndpoint> Holders { get; } = [.. counts.Where(count => count.Keys > 0).Select(count => count.Node)];

    /// <summary>
    /// The advice where <see cref="Best"/> finds none. Only the user can judge which of several has the newest data, so none is
    /// recommended.
    /// </summary>
    public string NoneIsCurrent
    {
        get
        {
            var names = string.Join(" and ", Holders);
            var sizes = counts.Where(count => count.Keys > 0).Select(count => $"{count.Node} (keys: {count.Keys})");
            var (holders, remedy) = Holders is [var only]
                ? ($"{only} holds", $"REPLICAOF {only.Host} {only.Port} on all others")
                : ($"{string.Join(" and ", sizes)} hold", "REPLICAOF on all but the one to go on from, with the address of that one");
            return $"Only {holders} data, and had fallen behind the master when that was last seen, "
                + "so that the newest writes are missing there. Restore the data of the others; "
                + $"or, to go on from what is left, run {remedy}; or, if the data was deleted on purpose, run FLUSHALL on {names}.";
        }
    }

    /// <summary>
    /// The node to continue from, among nodes that once had the same data; null when only lagging nodes have keys. It is the last master,
    /// which has every acknowledged write. That holds even with fewer keys, since absent nodes keep expired and deleted ones. If the last
    /// master is empty, it is the fullest node that did not lag.
    /// </summary>
    /// <param name="lastMaster">The node that took the writes last.</param>
    /// <param name="current">The nodes that were in sync when the master was last seen, or null if unknown.</param>
    public RedisEndpoint? Best(RedisEndpoint lastMaster, IReadOnlyCollection<RedisEndpoint>? current)
    {
        var candidates = counts.Where(count => count.Keys > 0 && (current is null || current.Contains(count.Node))).ToList();
        return Holders.Count == 0 || candidates.Exists(count => count.Node == lastMaster) ? lastMaster
            : candidates.Count > 0 ? candidates.MaxBy(count => count.Keys).Node
            : null;
    }

    /// <summary>Counts the keys of all databases from the lines <c>db0:keys=1,expires=0,avg_ttl=0</c>.</summary>
    public static long Parse(string info) => InfoReply.Parse(info)
        .Where(
            field => field.Key.StartsWith("db", StringComparison.Ordinal) && field.Value.StartsWith(CountStart, StringComparison.Ordinal))
        .Sum(field => long.Parse(field.Value.Split(',')[0][CountStart.Length..], CultureInfo.InvariantCulture));
}
