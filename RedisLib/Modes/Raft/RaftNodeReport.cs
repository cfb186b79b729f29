using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Modes.Raft;

/// <summary>Contains the Raft state and role that one RaftNode server reported.</summary>
/// <param name="Endpoint">The endpoint that was queried.</param>
/// <param name="Info">The RAFT.INFO reply, or null if the query failed.</param>
/// <param name="IsServing">Whether the node is the leader and is ready to execute data commands.</param>
/// <param name="Error">The error if the query failed; otherwise, null.</param>
internal sealed record RaftNodeReport(RedisEndpoint Endpoint, RaftInfoReply? Info, bool IsServing, string? Error)
{
    private static readonly RedisCommand[] Queries = [RaftInfoReply.Command];

    /// <summary>Gets a value indicating whether the node rejected the credentials.</summary>
    public bool IsAuthFailure { get; init; }

    /// <summary>Queries the Raft state of the specified nodes in parallel.</summary>
    /// <param name="nodes">The nodes to query.</param>
    /// <param name="roles">The reader that queries replication roles.</param>
    /// <param name="timeout">The time that each node has to respond.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public static Task<RaftNodeReport[]> ReadAsync(
        IEnumerable<NodeConnection> nodes, RoleReader roles, TimeSpan timeout, CancellationToken cancellationToken) => NodeQuery.RunAsync(
            nodes,
            async (node, limit) =>
            {
                var role = roles.QueryAsync(node, timeout, limit);
                return Create(
                    node.Endpoint,
                    await NodeQuery.QueryAsync(node, Queries, timeout, limit).ConfigureAwait(false),
                    await role.ConfigureAwait(false));
            },
            timeout,
            cancellationToken);

    /// <summary>
    /// Creates a report from a node's replies. If the node doesn't allow role queries, it is assumed to be ready, which is safe because a
    /// leader that isn't ready rejects commands.
    /// </summary>
    private static RaftNodeReport Create(RedisEndpoint endpoint, NodeResponse response, DataNodeReport role) =>
        (response.Error ?? (role.IsRoleDenied ? null : role.Error)) is { } problem
            ? new RaftNodeReport(endpoint, null, IsServing: false, problem) { IsAuthFailure = response.IsAuthFailure }
            : new RaftNodeReport(
                endpoint,
                RaftInfoReply.Parse(response.Replies[0].AsString()),
                role.IsRoleDenied || role.Role?.Role == NodeRole.Master,
                null);
}
