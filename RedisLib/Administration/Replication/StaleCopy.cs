using RedisLib.Connections;

namespace RedisLib.Administration.Replication;

/// <summary>Describes the data held by a replica that is disconnected from its master.</summary>
/// <param name="Offset">The replication offset, or 0 if the replica has not synchronized since it started.</param>
/// <param name="Keys">The number of keys on the replica.</param>
internal readonly record struct StaleCopy(long Offset, long Keys)
{
    /// <summary>
    /// The commands that read a replica's offset and key count. <c>ROLE</c> doesn't report an offset while the replica is disconnected.
    /// </summary>
    private static readonly RedisCommand[] Commands = [RedisCommand.Create("INFO", "replication"), KeyCounts.Command];

    /// <summary>Queries replicas in parallel. Replicas that don't respond are omitted from the result.</summary>
    /// <param name="nodes">The replicas to query.</param>
    /// <param name="onDenied">A callback for each replica that doesn't allow this user to run <c>INFO</c>.</param>
    /// <param name="timeout">The timeout for each replica.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public static async Task<Dictionary<RedisEndpoint, StaleCopy>> ReadAsync(
        IEnumerable<NodeConnection> nodes, Action<RedisEndpoint> onDenied, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var responses = await NodeQuery.RunAsync(nodes, Commands, (endpoint, response) => (endpoint, response), timeout, cancellationToken)
            .ConfigureAwait(false);
        foreach (var (endpoint, _) in responses.Where(one => one.response.Replies.Any(UnavailableCommand.Matches)))
        {
            onDenied(endpoint);
        }

        return responses.Where(one => one.response.Error is null)
            .ToDictionary(one => one.endpoint, one => Parse(one.response.Replies[0].AsString(), one.response.Replies[1].AsString()));
    }

    /// <summary>Parses the replication and keyspace sections of <c>INFO</c>.</summary>
    /// <remarks>
    /// <c>master_link_down_since_seconds</c> is -1 if the link was never up. A replica that synchronized but received no writes is given
    /// offset 1, so that 0 means that the offset is unknown.
    /// </remarks>
    public static StaleCopy Parse(string replication, string keyspace)
    {
        var fields = InfoReply.Parse(replication);
        var wasInSync = fields.GetNumber("master_link_down_since_seconds", defaultValue: -1) >= 0;
        return new StaleCopy(
            Math.Max(fields.GetNumber("master_repl_offset", defaultValue: -1), wasInSync ? 1 : 0), KeyCounts.Parse(keyspace));
    }

    /// <summary>Returns whether this replica may have data that the best replica (by offset, then by key count) doesn't have.</summary>
    /// <remarks>
    /// Only offsets prove which data is newer. A server that restarted from its append-only file has no offset, and having fewer keys
    /// doesn't make its data older.
    /// </remarks>
    public bool MayHaveMoreThan(StaleCopy best) =>
        Offset == 0 && Keys > 0 && (best.Offset > 0 ? Keys > best.Keys : Keys != best.Keys);
}
