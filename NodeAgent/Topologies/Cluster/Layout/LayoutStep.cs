namespace NodeAgent.Topologies.Cluster.Layout;

/// <summary>Represents the next change to a cluster's layout.</summary>
internal abstract class LayoutStep
{
    public sealed class Wait(string reason) : LayoutStep
    {
        public string Reason => reason;
    }

    /// <summary>Divides the slots of a new cluster among masters.</summary>
    public sealed class Assign(IReadOnlyList<LayoutNode> masters) : LayoutStep
    {
        public IReadOnlyList<LayoutNode> Masters => masters;
    }

    public sealed class Replicate(IReadOnlyList<(LayoutNode Replica, LayoutNode Master)> pairs) : LayoutStep
    {
        public IReadOnlyList<(LayoutNode Replica, LayoutNode Master)> Pairs => pairs;
    }

    /// <summary>Turns a replica into an empty master, for a new shard.</summary>
    public sealed class Detach(LayoutNode replica) : LayoutStep
    {
        public LayoutNode Replica => replica;
    }

    /// <summary>Moves slots until the wanted number of masters share them.</summary>
    public sealed class Reshard(IReadOnlyList<LayoutNode> masters) : LayoutStep
    {
        public IReadOnlyList<LayoutNode> Masters => masters;
    }

    /// <summary>Hands a master's role to a replica, because the master is being removed or shares its place with too many others.</summary>
    public sealed class Promote(LayoutNode replica, LayoutNode master, bool isSpreading) : LayoutStep
    {
        public LayoutNode Replica => replica;

        public LayoutNode Master => master;

        public bool IsSpreading => isSpreading;
    }

    /// <summary>Removes nodes from the cluster.</summary>
    public sealed class Forget(IReadOnlyList<LayoutNode> nodes) : LayoutStep
    {
        public IReadOnlyList<LayoutNode> Nodes => nodes;
    }
}
