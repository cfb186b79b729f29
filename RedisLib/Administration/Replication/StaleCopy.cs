using RedisLib.Connections;

namespace RedisLib.Administration.Replication;

/// <summary>The data that a replica still has of a master that it has lost.</summary>
/// <param name="Offset">The bytes that it has of the replication stream; 0 when it has copied nothing since its start.</param>
/// <param name="Keys">The number of its keys.</param>
internal readonly record struct StaleCopy(long Offset, long Keys)
{
    /// <summary>ROLE has no offset without a master, so INFO is asked.</summary>
    private static readonly RedisCommand[] Questions = [RedisCommand.Create("INFO", "replication"), KeyCounts.Command];

    /// <summary>Asks replicas, all at the same time. Those that do not answer are left out.</summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="onWithheld">Logs the replicas that withhold INFO from this user.</param>
    /// <param name="timeout">The time that each has.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static async Task<Dictionary<RedisEndpoint, StaleCopy>> ReadAsync(
        IEnumerable<NodeConnection> nodes, Action<RedisEndpoint> onWithheld, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var answers = await NodeQuery.RunAsync(nodes, Questions, (endpoint, answer) => (endpoint, answer), timeout, cancellationToken)
            .ConfigureAwait(false);
        foreach (var (endpoint, _) in answers.Where(one => one.answer.Replies.Any(WithheldCommand.Is)))
        {
            onWithheld(endpoint);
        }

        return answers.Where(one => one.answer.Problem is null)
            .ToDictionary(one => one.endpoint, one => Parse(one.answer.Replies[0].AsString(), one.answer.Replies[1].AsString()));
    }

    /// <summary>
    /// Reads the lines <c>master_repl_offset:14</c> and <c>master_link_down_since_seconds:3</c>, which is -1 when the link was never
    /// up. A replica that was in sync before its master sent anything counts as at 1, so that 0 says that it has no offset.
    /// </summary>
    public static StaleCopy Parse(string replication, string keyspace)
    {
        var fields = InfoReply.Parse(replication);
        var wasInSync = fields.Number("master_link_down_since_seconds", absent: -1) >= 0;
        return new StaleCopy(Math.Max(fields.Number("master_repl_offset", absent: -1), wasInSync ? 1 : 0), KeyCounts.Parse(keyspace));
    }

    /// <summary>
    /// Whether this copy may have data that the best copy lacks. The best has the highest offset, or else the most keys. Only offsets prove
    /// age: a server that restarted from its append-only file has none, and fewer keys do not make a copy older.
    /// </summary>
    public bool MayHaveMoreThan(StaleCopy best) =>
        Offset == 0 && Keys > 0 && (best.Offset > 0 ? Keys > best.Keys : Keys != best.Keys);
}
