using RedisLib.Connections;

namespace RedisLib.Routing;

/// <summary>Holds the nodes that serve a key and selects one of them for each call.</summary>
/// <param name="Master">The node that accepts writes, or null if no master is known.</param>
/// <param name="Replicas">The replicas that are in sync with the master.</param>
/// <param name="StaleReplicas">
/// The replicas that are reachable but disconnected from their master. They can serve reads during a failover.
/// </param>
internal sealed record ServingNodes(
    NodeConnection? Master, IReadOnlyList<NodeConnection> Replicas, IReadOnlyList<NodeConnection> StaleReplicas)
{
    public static ServingNodes None { get; } = new(null, [], []);

    /// <summary>
    /// Gets a value indicating whether a replica may be missing keys, in which case a miss must be confirmed with the master.
    /// </summary>
    public bool MayReplicasLackKeys { get; init; }

    /// <summary>Gets the endpoint of a readable replica to report in results, or null if there is none.</summary>
    public RedisEndpoint? AnyReplica =>
        Replicas.Count > 0 ? Replicas[0].Endpoint : StaleReplicas.Count > 0 ? StaleReplicas[0].Endpoint : null;

    /// <summary>Selects the node for a call, or returns null if no suitable node is connected.</summary>
    /// <param name="access">The type of the call.</param>
    /// <param name="readFrom">The read preference.</param>
    /// <param name="random">
    /// A random number for load balancing. A round-robin counter could distribute periodic call patterns unevenly.
    /// </param>
    /// <param name="avoided">The nodes on which this call has already failed.</param>
    public NodeConnection? Choose(Access access, ReadPreference readFrom, uint random, IReadOnlyList<NodeConnection> avoided)
    {
        var master = Master is { IsConnected: true } && !Contains(avoided, Master) ? Master : null;
        return access switch
        {
            Access.Write or Access.RepeatableWrite => master is { Writes.Connection.IsConnected: false } ? null : master,
            Access.ReadAnywhere => Pick(Replicas, master, random, avoided) ?? Pick(StaleReplicas, null, random, avoided),
            _ when readFrom == ReadPreference.Master => master,
            _ when (access == Access.ReadLatest || readFrom == ReadPreference.PreferMaster) && master is not null => master,
            _ => Pick(Replicas, null, random, avoided) ?? master ?? Pick(StaleReplicas, null, random, avoided),
        };
    }

    /// <summary>
    /// Returns the master if a key that wasn't found on a replica must be looked up there too, or null if the miss is final.
    /// </summary>
    /// <param name="source">The node that didn't find the key.</param>
    /// <param name="avoided">The nodes on which this call has already failed.</param>
    public NodeConnection? MasterToConfirmMiss(NodeConnection source, IReadOnlyList<NodeConnection> avoided) =>
        MayReplicasLackKeys && Master is { IsConnected: true } master && master != source && !Contains(avoided, master) ? master : null;

    /// <summary>Selects uniformly among the connected nodes, so that a failed node's load is spread across all remaining nodes.</summary>
    private static NodeConnection? Pick(
        IReadOnlyList<NodeConnection> nodes, NodeConnection? extra, uint random, IReadOnlyList<NodeConnection> avoided)
    {
        var count = extra is null ? 0 : 1;
        for (var i = 0; i < nodes.Count; i++)
        {
            count += IsUsable(nodes[i], avoided) ? 1 : 0;
        }

        if (count == 0)
        {
            return null;
        }

        var wanted = (int)(random % (uint)count);
        for (var i = 0; i < nodes.Count; i++)
        {
            if (IsUsable(nodes[i], avoided) && wanted-- == 0)
            {
                return nodes[i];
            }
        }

        return extra;
    }

    private static bool IsUsable(NodeConnection node, IReadOnlyList<NodeConnection> avoided) =>
        node.IsConnected && !Contains(avoided, node);

    private static bool Contains(IReadOnlyList<NodeConnection> nodes, NodeConnection node)
    {
        for (var i = 0; i < nodes.Count; i++)
        {
            if (ReferenceEquals(nodes[i], node))
            {
                return true;
            }
        }

        return false;
    }
}
