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
    private const string KeepOneNode = "REPLICAOF with the address of the node to keep on all others";

    /// <summary>Gets the command that returns the key count of each database.</summary>
    public static RedisCommand Command { get; } = RedisCommand.Create("INFO", "keyspace");

    /// <summary>Gets the nodes that have at least one key.</summary>
    public IReadOnlyList<RedisEndpoint> NodesWithKeys { get; } = [.. counts.Where(count => count.Keys > 0).Select(count => count.Node)];

    /// <summary>Chooses the new master among nodes that were previously in sync.</summary>
    /// <remarks>
    /// The last master is preferred because it has every acknowledged write. This applies even if it has fewer keys, since nodes that were
    /// offline still have expired and deleted keys. If the last master is empty, an up-to-date node replaces it.
    /// </remarks>
    /// <param name="lastMaster">The node that most recently accepted writes.</param>
    /// <param name="current">The nodes that were in sync when the master was last seen, or null if unknown.</param>
    /// <exception cref="RedisAdministrationException">Only lagging nodes have keys, or the up-to-date nodes differ.</exception>
    public RedisEndpoint ChooseMaster(RedisEndpoint lastMaster, IReadOnlyCollection<RedisEndpoint>? current)
    {
        var candidates = counts.Where(count => count.Keys > 0 && (current is null || current.Contains(count.Node))).ToList();
        if (NodesWithKeys.Count == 0 || candidates.Exists(count => count.Node == lastMaster))
        {
            return lastMaster;
        }

        // More keys don't mean newer data, because the last writes may have been deletions.
        return candidates.DistinctBy(count => count.Keys).Count() switch
        {
            0 => throw new RedisAdministrationException(DescribeStaleData()),
            1 => candidates[0].Node,
            _ => throw new RedisAdministrationException(
                $"The last primary {lastMaster} has no data, and it's unknown which of {DescribeSizes(candidates)} has the latest writes. "
                + $"Restore the data of {lastMaster}, or run {KeepOneNode}."),
        };
    }

    /// <summary>Sums the key counts of all databases from <c>INFO</c> lines such as <c>db0:keys=1,expires=0,avg_ttl=0</c>.</summary>
    public static long Parse(string info) => InfoReply.Parse(info)
        .Where(
            field => field.Key.StartsWith("db", StringComparison.Ordinal) && field.Value.StartsWith(CountStart, StringComparison.Ordinal))
        .Sum(field => long.Parse(field.Value.Split(',')[0][CountStart.Length..], CultureInfo.InvariantCulture));

    private static string DescribeSizes(IEnumerable<(RedisEndpoint Node, long Keys)> nodes) =>
        string.Join(" and ", nodes.Select(count => $"{count.Node} (keys: {count.Keys})"));

    /// <summary>Returns the error message for when only lagging nodes have data. The user must choose which node to keep.</summary>
    private string DescribeStaleData()
    {
        var (holders, remedy) = NodesWithKeys is [var only]
            ? ($"{only} holds", $"REPLICAOF {only.Host} {only.Port} on all others")
            : ($"{DescribeSizes(counts.Where(count => count.Keys > 0))} hold", KeepOneNode);
        return $"Only {holders} data, but that data was behind the primary when the primary was last seen, "
            + "so the latest writes are missing. Restore the data of the other nodes. "
            + $"To continue with the remaining data instead, run {remedy}. If the data was deleted on purpose, "
            + $"run REPLICAOF with the address of the last primary on {string.Join(" and ", NodesWithKeys)}.";
    }
}
