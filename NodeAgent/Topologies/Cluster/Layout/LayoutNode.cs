namespace NodeAgent.Topologies.Cluster.Layout;

/// <summary>Specifies whether a node can take part in a change of the layout.</summary>
internal enum NodeState
{
    Down,

    /// <summary>The node responds, but it isn't a confirmed primary or a synchronized replica, or it's stopping.</summary>
    Syncing,
    Up,
}

/// <summary>Describes a node's place in a cluster.</summary>
/// <param name="Id">The node ID.</param>
/// <param name="Name">The name of the node, or null if no node knows it.</param>
/// <param name="State">The state of the node.</param>
/// <param name="IsMember">Whether the node is in the shape.</param>
/// <param name="MasterId">The ID of the node's master, or null if it's a master.</param>
/// <param name="Slots">The number of slots that the node owns.</param>
internal sealed record LayoutNode(string Id, string? Name, NodeState State, bool IsMember, string? MasterId, int Slots)
{
    public string? Machine { get; init; }

    public string? Zone { get; init; }
}
