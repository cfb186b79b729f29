using RedisLib.Slots;

namespace RedisLib.Administration;

/// <summary>Represents one line of <c>CLUSTER NODES</c> output (https://redis.io/docs/latest/commands/cluster-nodes/).</summary>
/// <param name="Id">The node ID, a 40-character hexadecimal string.</param>
/// <param name="Endpoint">The node's announced address, or <see langword="null"/> if the address is unknown (<c>noaddr</c>).</param>
/// <param name="BusPort">The cluster bus port.</param>
/// <param name="Flags">
/// The node's flags, such as <c>master</c>, <c>slave</c>, <c>myself</c>, <c>fail?</c>, <c>fail</c>, and <c>handshake</c>.
/// </param>
/// <param name="MasterId">The ID of the node's master if the node is a replica; otherwise, <see langword="null"/>.</param>
/// <param name="ConfigEpoch">The configuration epoch of the node, or of its master if it is a replica.</param>
/// <param name="IsLinkConnected">Whether the queried node has a cluster bus link to this node.</param>
/// <param name="Slots">The slots that the node serves.</param>
public sealed record ClusterNode(
    string Id,
    RedisEndpoint? Endpoint,
    int BusPort,
    IReadOnlyList<string> Flags,
    string? MasterId,
    long ConfigEpoch,
    bool IsLinkConnected,
    IReadOnlyList<SlotRange> Slots)
{
    /// <summary>Gets the slots that this node is migrating or importing. Only the queried node's own entry includes them.</summary>
    internal IReadOnlyList<OpenSlot> OpenSlots { get; init; } = [];

    /// <summary>Gets the host name that the node announces, or null if the queried node hasn't learned one.</summary>
    internal string? HostName { get; init; }

    /// <summary>Gets a value indicating whether the queried node is waiting for this node to reply to a ping.</summary>
    internal bool IsPingPending { get; init; }
}

/// <summary>Represents a slot that is being migrated between masters. A slot also remains open if resharding is interrupted.</summary>
/// <param name="Slot">The slot number.</param>
/// <param name="SourceId">The ID of the node that currently owns the slot.</param>
/// <param name="TargetId">The ID of the node that is importing the slot.</param>
internal readonly record struct OpenSlot(int Slot, string SourceId, string TargetId);
