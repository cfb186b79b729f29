using RedisLib.Slots;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Holds what a node reports about itself, which can differ from what its peers believe.</summary>
/// <param name="Role">The role, in the terms of the topology.</param>
/// <param name="IsPrimary">Whether the node considers itself a master or a leader.</param>
/// <param name="Detail">A few words to show below the role, such as the replication offset.</param>
internal sealed record NodeReport(string Role, bool IsPrimary, string Detail)
{
    /// <summary>Gets the name of the node that this node replicates from or, for a sentinel, considers the master.</summary>
    public string? Follows { get; init; }

    /// <summary>Gets a value indicating whether the node believes that it can reach the node that it follows.</summary>
    public bool IsLinkUp { get; init; }

    /// <summary>Gets the node's position in the replicated stream, from which its lag is calculated.</summary>
    public long Offset { get; init; }

    /// <summary>Gets a value indicating whether the node would lose data in a restart because it writes no append-only file.</summary>
    public bool LacksAppendOnlyFile { get; init; }

    /// <summary>Gets the hash slots that the node claims, or null if the topology has no slots.</summary>
    public IReadOnlyList<SlotRange>? Slots { get; init; }
}

/// <summary>Specifies whether a node is serving and, if not, why.</summary>
internal enum NodeCondition
{
    Up,
    Starting,
    Unresponsive,
    Paused,
    Stopped,
    Spare,
}

/// <summary>Represents one observation of a node.</summary>
/// <param name="Name">The resource name.</param>
/// <param name="IsSentinel">Whether the node is a sentinel.</param>
/// <param name="Condition">Whether the node is serving.</param>
/// <param name="Report">The node's last reply, which is outdated unless the node is up.</param>
internal sealed record NodeObservation(string Name, bool IsSentinel, NodeCondition Condition, NodeReport? Report)
{
    /// <summary>Gets a value indicating whether the node is partitioned, by the relay or by the server itself.</summary>
    public bool IsPartitioned { get; init; }

    /// <summary>Gets the node's reply if it is current; otherwise, null.</summary>
    public NodeReport? Current => Condition == NodeCondition.Up ? Report : null;
}
