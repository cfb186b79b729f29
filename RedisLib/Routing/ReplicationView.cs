using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Routing;

/// <summary>Finds the nodes that serve a master with replicas, from the roles that they report.</summary>
internal static class ReplicationView
{
    /// <summary>The nodes that serve beside a master, or without one.</summary>
    public static ServingNodes Of(RedisEndpoint? master, IReadOnlyList<DataNodeReport> reports, NodePool nodes)
    {
        var replicas = reports
            .Where(report =>
                report.Role?.Role == NodeRole.Replica
                    && report.Endpoint != master
                    && !ReplicationJudge.FollowsAnother(report, master, reports))
            .ToList();
        return new ServingNodes(
            master is { } endpoint ? nodes.Get(endpoint) : null,
            [.. replicas.Where(report => report.IsInSync).Select(report => nodes.Get(report.Endpoint))],
            [.. replicas.Where(report => report.HasStaleCopy).Select(report => nodes.Get(report.Endpoint))])
        {
            // One that copies its master for the first time has few keys yet.
            MayReplicasLackKeys = replicas.Exists(report => !report.Role!.IsLinkKnown),
        };
    }
}
