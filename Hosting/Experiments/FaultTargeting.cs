using RedisLib.Slots;
using RedisTopologies.Hosting.Network.Faults;

namespace RedisTopologies.Hosting.Experiments;

/// <summary>Describes a primary and the nodes that replicate or monitor it.</summary>
/// <param name="Primary">The name of the primary.</param>
/// <param name="Replicas">The names of its replicas.</param>
/// <param name="Slots">The hash slots that it serves. The list is empty outside a cluster.</param>
internal sealed record Shard(string Primary, IReadOnlyList<string> Replicas, IReadOnlyList<SlotRange> Slots)
{
    public IReadOnlyList<string> Nodes => [Primary, .. Replicas];
}

/// <summary>Identifies the node that a fault targets, and the shard whose writes the fault can affect.</summary>
internal sealed record FaultTarget(string Node, Shard Shard);

/// <summary>Selects the target of a fault and the replica that an operator would promote. This class performs no I/O.</summary>
internal static class FaultTargeting
{
    /// <summary>Returns the shards that a fault may target. There are several only in a cluster.</summary>
    public static IReadOnlyList<Shard> GetCandidates(FaultDefinition fault, IReadOnlyList<Shard> shards) =>
        shards.Count == 1 ? shards
        : fault.Key is { } key && HashSlot.Of(key) is var slot
            ? [.. shards.Where(shard => shard.Slots.Any(range => slot >= range.First && slot <= range.Last))]
        : [.. shards.Where(shard => fault.Nodes.Count == 0 || shard.Nodes.Intersect(fault.Nodes).Any())];

    /// <summary>Returns the target in the candidate shard that received the most writes, or null if there is no candidate.</summary>
    public static FaultTarget? Select(FaultDefinition fault, IReadOnlyList<Shard> shards, IReadOnlyDictionary<string, long> changes) =>
        GetCandidates(fault, shards).MaxBy(shard => changes.GetValueOrDefault(shard.Primary)) is { } busiest
            ? new(fault.Nodes.Count > 0 ? fault.Nodes[0] : busiest.Primary, busiest)
            : null;

    /// <summary>
    /// Returns the replicas that an operator could promote, or none if the fault leaves the primary in service. The primary is out of
    /// service if it is stopped, if the fault cuts it off from all replicas, or if it is on the minority side of a split.
    /// </summary>
    public static IReadOnlyList<string> GetReplacements(FaultDefinition fault, FaultTarget target)
    {
        var (primary, replicas, _) = target.Shard;
        var cutOff = replicas.Where(replica => IsCutOff(fault, target, replica)).ToArray();
        var isOutOfService = cutOff.Length * 2 > replicas.Count + 1 || (target.Node == primary && cutOff.Length == replicas.Count);
        return isOutOfService ? cutOff : [];
    }

    /// <summary>Returns whether the fault cuts the primary off from a replica and from a majority of the voters.</summary>
    public static bool CausesElection(FaultDefinition fault, FaultTarget target, IReadOnlyList<string> voters) =>
        target.Shard.Replicas.Any(replica => IsCutOff(fault, target, replica))
        && voters.Count(voter => voter != target.Shard.Primary && IsCutOff(fault, target, voter)) * 2 > voters.Count;

    private static bool IsCutOff(FaultDefinition fault, FaultTarget target, string peer) =>
        (fault.StopsNode && target.Node == target.Shard.Primary)
        || (fault.Network?.Invoke(target.Node) is { } network
            && NetworkFault.GetRule([network], new Link(target.Shard.Primary, peer, CanReplicate: true)).IsHeld);
}
