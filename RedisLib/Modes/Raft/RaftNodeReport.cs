using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Modes.Raft;

/// <summary>The answer of a RaftNode server to the questions for its group and for itself.</summary>
/// <param name="Endpoint">The address at which it was asked.</param>
/// <param name="Info">The node's RAFT.INFO, or null when it did not answer.</param>
/// <param name="IsServing">Whether it executes commands on data: it leads, and has all of the log.</param>
/// <param name="Problem">The reason why it did not answer, or null.</param>
internal sealed record RaftNodeReport(RedisEndpoint Endpoint, RaftInfoReply? Info, bool IsServing, string? Problem)
{
    private static readonly RedisCommand[] Questions = [RaftInfoReply.Command];

    /// <summary>Whether it refused the password, which trying again does not change.</summary>
    public bool IsRefusal { get; init; }

    /// <summary>Asks servers, all at the same time.</summary>
    /// <param name="nodes">The servers.</param>
    /// <param name="roles">Asks for their roles.</param>
    /// <param name="timeout">The time that each has.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static Task<RaftNodeReport[]> ReadAsync(
        IEnumerable<NodeConnection> nodes, RoleReader roles, TimeSpan timeout, CancellationToken cancellationToken) => NodeQuery.RunAsync(
            nodes,
            async (node, limit) =>
            {
                var role = roles.AskAsync(node, timeout, limit);
                return Create(
                    node.Endpoint,
                    await NodeQuery.AskAsync(node, Questions, timeout, limit).ConfigureAwait(false),
                    await role.ConfigureAwait(false));
            },
            timeout,
            cancellationToken);

    /// <summary>
    /// A leader that does not tell its role is taken at its word that it leads: one that is not ready yet refuses by itself.
    /// </summary>
    private static RaftNodeReport Create(RedisEndpoint endpoint, NodeAnswer answer, DataNodeReport role) =>
        (answer.Problem ?? (role.HidesRole ? null : role.Problem)) is { } problem
            ? new RaftNodeReport(endpoint, null, IsServing: false, problem) { IsRefusal = answer.IsRefusal }
            : new RaftNodeReport(
                endpoint, RaftInfoReply.Parse(answer.Replies[0].AsString()), role.HidesRole || role.Role?.Role == NodeRole.Master, null);
}
