using RedisLib.Slots;

namespace RedisLib.Administration;

/// <summary>One line of CLUSTER NODES (https://redis.io/docs/latest/commands/cluster-nodes/).</summary>
/// <param name="Id">The node's 40 hexadecimal digits.</param>
/// <param name="Endpoint">The address that it announces, or null when the cluster has none for it (<c>noaddr</c>).</param>
/// <param name="BusPort">The port of its cluster bus.</param>
/// <param name="Flags">Such as <c>master</c>, <c>slave</c>, <c>myself</c>, <c>fail?</c>, <c>fail</c>, <c>handshake</c>.</param>
/// <param name="MasterId">The id of a replica's master, or null.</param>
/// <param name="ConfigEpoch">The configuration epoch of the node, or of its master.</param>
/// <param name="IsLinkConnected">Whether the cluster bus reaches it from the node that was asked.</param>
/// <param name="Slots">The slots that it serves.</param>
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
    /// <summary>The slots that are on their way from this node or to it. A node reports only its own.</summary>
    internal IReadOnlyList<OpenSlot> OpenSlots { get; init; } = [];
}

/// <summary>
/// A slot that is on its way from one master to another, for as long as a resharding takes; one that was broken off leaves it so.
/// </summary>
/// <param name="Slot">The slot.</param>
/// <param name="SourceId">The id of the node that serves it.</param>
/// <param name="TargetId">The id of the node that is to serve it.</param>
internal readonly record struct OpenSlot(int Slot, string SourceId, string TargetId);
