using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Modes.Cluster;

internal sealed partial record ClusterNodeReport
{
    /// <summary>
    /// Gets the state of the data on a replica that is disconnected from its master. The value is null for other nodes, or if the state is
    /// unknown.
    /// </summary>
    public StaleCopy? Copy { get; init; }

    /// <summary>
    /// Queries cluster nodes in parallel. Replicas that are disconnected from their masters are also queried for the state of their data.
    /// </summary>
    /// <param name="nodes">The nodes to query.</param>
    /// <param name="roles">The reader that queries replication roles.</param>
    /// <param name="timeout">The time that each node has to respond.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public static async Task<ClusterNodeReport[]> ReadAsync(
        IEnumerable<NodeConnection> nodes, RoleReader roles, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var queried = nodes.ToArray();
        var replication = roles.ReadAsync(queried, timeout, cancellationToken);
        var reports = await NodeQuery.RunAsync(queried, [InfoCommand, ClusterNodesReply.Command], Create, timeout, cancellationToken)
            .ConfigureAwait(false);
        return [.. reports.Zip(
            await replication.ConfigureAwait(false),
            (report, role) => report with { Role = role.Role, Copy = role.Copy, Error = report.Error ?? role.Error })];
    }

    private static ClusterNodeReport Create(RedisEndpoint endpoint, NodeResponse response) => response.Error is { } problem
        ? new ClusterNodeReport(endpoint, new Dictionary<string, string>(), [], null, problem)
        : new ClusterNodeReport(
            endpoint,
            InfoReply.Parse(response.Replies[0].AsString()),
            ClusterNodesReply.Parse(response.Replies[1].AsString(), endpoint),
            null,
            null);
}
