using RedisLib.Administration;

namespace RedisTopologies.Hosting.Network.Faults;

/// <summary>Finds nodes that are connected to each other without passing through the relay. This type performs no I/O.</summary>
/// <remarks>A fault on such a link would report success and have no effect.</remarks>
internal static class BypassCheck
{
    /// <summary>Returns the links that must exist according to the nodes' own reports.</summary>
    /// <param name="observed">The state of the topology.</param>
    /// <param name="findNode">Returns the name of the node that has an announced or direct port, or null.</param>
    public static IEnumerable<Link> GetExpectedLinks(TopologyDescription observed, Func<int, string?> findNode)
    {
        var responding = observed.Nodes.Where(node => node.Role != NodeRole.Unknown).ToArray();

        // Masters that serve slots are connected to each other.
        var masters = Array.FindAll(responding, node => node is { Role: NodeRole.Master, Slots.Count: > 0, Problem: null });
        return
            from node in responding
            from peer in responding
            let name = findNode(peer.Endpoint.Port)
            let follows = node.MasterEndpoint is { } master && findNode(master.Port) == name

            // A node that follows any address except the announced one is reported as a problem, although its link may work.
            let isConnected = node.Problem is null || (follows && node.MasterEndpoint != peer.Endpoint)
            where node != peer && name is not null && isConnected && (follows || (masters.Contains(node) && masters.Contains(peer)))
            select new Link(findNode(node.Endpoint.Port), name, CanReplicate: follows && node.Role == NodeRole.Replica);
    }

    /// <summary>Returns an expected link that a new fault should affect but that the relay doesn't carry, or null.</summary>
    /// <param name="fault">The new fault.</param>
    /// <param name="active">The active faults. A link that they cut may have been closed without either node having noticed yet.</param>
    /// <param name="expected">The links that must exist.</param>
    /// <param name="relayed">The links that the relay carries.</param>
    public static Link? FindMissing(
        NetworkFault fault, IReadOnlyList<NetworkFault> active, IEnumerable<Link> expected, IReadOnlyList<Link> relayed) => expected
        .Where(link => link.From is not null && (fault.Affects(link) || fault.Affects(link.Reversed)))
        .Where(link => !NetworkFault.GetRule(active, link).IsHeld && !NetworkFault.GetRule(active, link.Reversed).IsHeld)
        .Where(link => !IsRelayed(link, relayed))
        .Cast<Link?>()
        .FirstOrDefault();

    /// <summary>Determines whether a link is among the relayed ones. Either node can open a replication link in a Raft group.</summary>
    private static bool IsRelayed(Link link, IReadOnlyList<Link> relayed) => link.CanReplicate
        ? relayed.Contains(link) || relayed.Contains(link.Reversed)
        : relayed.Any(one => one.From == link.From && one.To == link.To);
}
