using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Modes.Cluster;

/// <summary>The answer of a cluster node to the questions for the cluster and for itself.</summary>
/// <param name="Endpoint">The address at which it was asked.</param>
/// <param name="Info">The node's CLUSTER INFO; empty when it did not answer.</param>
/// <param name="Nodes">The node's CLUSTER NODES; empty when it did not answer.</param>
/// <param name="Role">The node's role in replication, or null when it did not answer.</param>
/// <param name="Problem">The reason why it did not answer, or null.</param>
internal sealed record ClusterNodeReport(
    RedisEndpoint Endpoint, IReadOnlyDictionary<string, string> Info, IReadOnlyList<ClusterNode> Nodes, RoleReply? Role, string? Problem)
{
    public static RedisCommand InfoCommand { get; } = RedisCommand.Create("CLUSTER", "INFO");

    private static readonly RedisCommand[] Questions = [InfoCommand, ClusterNodesReply.Command];

    /// <summary>The data of a replica that has lost its master; null for other nodes, and when it has not said.</summary>
    public StaleCopy? Copy { get; init; }

    /// <summary>The node's line about itself, or null when it did not answer.</summary>
    public ClusterNode? Myself => Nodes.FirstOrDefault(node => node.Flags.Contains("myself"));

    /// <summary>Whether it takes the cluster for able to serve.</summary>
    public bool IsStateOk => Info.TryGetValue("cluster_state", out var state) && state == "ok";

    /// <summary>
    /// Asks cluster nodes, all at the same time, and then those that have lost their masters for the state of their data.
    /// </summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="roles">Asks for their roles.</param>
    /// <param name="timeout">The time that each has.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static async Task<ClusterNodeReport[]> ReadAsync(
        IEnumerable<NodeConnection> nodes, RoleReader roles, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var asked = nodes.ToArray();
        var replication = roles.ReadAsync(asked, timeout, cancellationToken);
        var reports = await NodeQuery.RunAsync(asked, Questions, Create, timeout, cancellationToken).ConfigureAwait(false);
        return [.. reports.Zip(
            await replication.ConfigureAwait(false),
            (report, role) => report with { Role = role.Role, Copy = role.Copy, Problem = report.Problem ?? role.Problem })];
    }

    private static ClusterNodeReport Create(RedisEndpoint endpoint, NodeAnswer answer) => answer.Problem is { } problem
        ? new ClusterNodeReport(endpoint, new Dictionary<string, string>(), [], null, problem)
        : new ClusterNodeReport(
            endpoint,
            InfoReply.Parse(answer.Replies[0].AsString()),
            ClusterNodesReply.Parse(answer.Replies[1].AsString(), endpoint),
            null,
            null);
}
