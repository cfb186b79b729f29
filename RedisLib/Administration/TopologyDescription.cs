using RedisLib.Slots;

namespace RedisLib.Administration;

/// <summary>Specifies the health of a topology.</summary>
public enum TopologyHealth
{
    /// <summary>The topology serves reads and writes and can recover from the loss of a node.</summary>
    Healthy,

    /// <summary>
    /// The topology serves reads and writes but doesn't provide all the guarantees of its mode, for example because a replica is down.
    /// </summary>
    Degraded,

    /// <summary>The topology can't serve some reads or writes.</summary>
    Unhealthy,
}

/// <summary>Describes the state that a node reports.</summary>
/// <param name="Endpoint">The endpoint at which the node was queried.</param>
/// <param name="Role">The node's role, or <see cref="NodeRole.Unknown"/> if it couldn't be determined.</param>
/// <param name="MasterEndpoint">The master that a replica replicates or that a sentinel reports.</param>
/// <param name="Slots">The slots that the node or its master serves. Empty except in Cluster mode.</param>
/// <param name="Problem">A short description of the node's problem, or <see langword="null"/> if there is none.</param>
public sealed record NodeDescription(
    RedisEndpoint Endpoint, NodeRole Role, RedisEndpoint? MasterEndpoint, IReadOnlyList<SlotRange> Slots, string? Problem)
{
    /// <summary>
    /// Gets the node's Raft state, or <see langword="null"/> if the topology is not a Raft group or the node didn't respond.
    /// </summary>
    public RaftMemberState? Raft { get; init; }
}

/// <summary>Describes the state of a topology at a point in time.</summary>
/// <param name="Mode">The topology mode.</param>
/// <param name="Health">The overall health of the topology.</param>
/// <param name="Problems">One sentence for each problem found, identifying the affected nodes. Empty if the topology is healthy.</param>
/// <param name="Masters">The masters that accept writes. In Cluster mode, there is one per shard, ordered by lowest slot.</param>
/// <param name="Replicas">The replicas of those masters.</param>
/// <param name="Nodes">
/// All nodes, in the configured order. In Cluster mode, these are the nodes known to the cluster. In Raft mode, unresponsive servers that
/// are not in the group are omitted.
/// </param>
public sealed record TopologyDescription(
    RedisMode Mode,
    TopologyHealth Health,
    IReadOnlyList<string> Problems,
    IReadOnlyList<RedisEndpoint> Masters,
    IReadOnlyList<RedisEndpoint> Replicas,
    IReadOnlyList<NodeDescription> Nodes)
{
    /// <summary>
    /// Gets the slots that are being migrated between masters or were left open by an interrupted migration. Applies only to Cluster mode.
    /// </summary>
    public IReadOnlyList<SlotRange> OpenSlots { get; init; } = [];

    /// <summary>Gets all problems as a single line for logs and health checks, or an empty string if there are none.</summary>
    public string ProblemText => string.Join("; ", Problems.Select(problem => problem.TrimEnd('.')));
}
