using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Routing;

/// <summary>Determines which nodes can serve requests in a master-replica topology, based on the roles that the nodes report.</summary>
internal static class ReplicationView
{
    /// <summary>Returns the master, if there is one, together with the replicas that can serve reads.</summary>
    public static ServingNodes GetServingNodes(RedisEndpoint? master, IReadOnlyList<DataNodeReport> reports, NodePool nodes)
    {
        var replicas = reports
            .Where(report =>
                report.Role?.Role == NodeRole.Replica
                    && report.Endpoint != master
                    && !ReplicationHealth.FollowsAnother(report, master, reports))
            .ToList();
        return new ServingNodes(
            master is { } endpoint ? nodes.Get(endpoint) : null,
            [.. replicas.Where(report => report.IsInSync).Select(report => nodes.Get(report.Endpoint))],
            [.. replicas.Where(report => report.HasStaleCopy).Select(report => nodes.Get(report.Endpoint))])
        {
            // A replica with an unknown link state may still be doing its initial synchronization, so it may be missing keys.
            MayReplicasLackKeys = replicas.Exists(report => !report.Role!.IsLinkKnown),
        };
    }
}
