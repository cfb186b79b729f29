using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Network.Faults;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Determines whether injected faults prevent a change of roles. This type performs no I/O.</summary>
/// <remarks>The administrator can't detect this itself, because it reaches every node and the nodes are slow to notice.</remarks>
internal static class PartitionCheck
{
    /// <summary>Determines whether the traffic between two nodes is held in either direction.</summary>
    public static bool IsCut(IReadOnlyList<NetworkFault> faults, string one, string other) =>
        NetworkFault.GetRule(faults, new Link(one, other)).IsHeld || NetworkFault.GetRule(faults, new Link(other, one)).IsHeld;

    /// <summary>Returns a message that explains why a planned failover can't complete, or null if the faults don't prevent it.</summary>
    /// <remarks>A planned failover waits until every responding node has its new role, so a cut between any two blocks it.</remarks>
    /// <param name="topology">The topology.</param>
    /// <param name="faults">The active faults.</param>
    /// <param name="observed">The current state of the topology.</param>
    /// <param name="getName">Returns the name of the node at an endpoint.</param>
    public static string? GetFailoverError(
        RedisTopologyResource topology,
        IReadOnlyList<NetworkFault> faults,
        TopologyDescription observed,
        Func<RedisEndpoint, string> getName)
    {
        var responding = observed.Nodes.Where(node => node.Role != NodeRole.Unknown).Select(node => getName(node.Endpoint)).ToArray();
        var (separated, peers) = responding.Select(node => (node, peers: Array.FindAll(responding, peer => IsCut(faults, node, peer))))
            .OrderByDescending(cut => cut.peers.Length)
            .FirstOrDefault();
        var alternative = topology.NeedsOperator
            ? ", or run 'force-fail-over' to promote a replica and lose the writes that it doesn't have"
            : string.Empty;
        return peers is null or []
            ? null
            : $"{topology.Name} can't perform a planned failover because an injected fault separates {separated} from "
                + $"{string.Join(", ", peers)}. Run 'heal' first{alternative}.";
    }
}
