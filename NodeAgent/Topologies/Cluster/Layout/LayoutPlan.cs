namespace NodeAgent.Topologies.Cluster.Layout;

/// <summary>Decides how to bring a cluster closer to its shape. The step depends only on what the nodes report.</summary>
internal sealed class LayoutPlan
{
    private readonly IReadOnlyList<LayoutNode> _nodes;
    private readonly Placement _placement;
    private readonly ReplicaPlan _replicas;
    private readonly bool _canReshard;
    private readonly int _owners;
    private readonly int _wanted;

    private LayoutPlan(IReadOnlyList<LayoutNode> nodes, int shards, bool canReshard)
    {
        (_nodes, _canReshard, _placement) = (nodes, canReshard, new(nodes));
        _replicas = new(_placement);
        _owners = nodes.Count(node => node.Slots > 0);
        _wanted = canReshard || _owners == 0 ? shards : _owners;
        var masters = nodes.Where(node => node.MasterId is null && Rank(node) > 0).ToList();
        while (Shards.Count < _wanted && masters.MaxBy(Rank) is { } best)
        {
            Shards.Add(best);
            masters.Remove(best);
        }
    }

    private List<LayoutNode> Shards => _placement.Shards;

    /// <summary>Returns the next step, or null if the cluster has its shape.</summary>
    /// <param name="nodes">All nodes, including those that are down or being removed.</param>
    /// <param name="shards">The number of shards in the shape.</param>
    /// <param name="canReshard">Whether slots can move and nodes can be removed.</param>
    public static LayoutStep? Next(IReadOnlyList<LayoutNode> nodes, int shards, bool canReshard)
    {
        var plan = new LayoutPlan(nodes, shards, canReshard);
        return plan._owners == 0 ? plan.Form() : plan.Repair() ?? plan.WaitForNodes() ?? plan.Resize() ?? plan.Tidy();
    }

    /// <summary>Ranks a master as a shard to keep. Masters with slots come first, and among them, those that need no failover.</summary>
    /// <remarks>A master that was partly drained ranks lower, so that an interrupted resize continues with the same masters.</remarks>
    private int Rank(LayoutNode master)
    {
        var copies = _placement.GetCopies(master).Count;
        return master.Slots > 0 ? (1_000_000 * (1 + (master.IsMember ? 1 : 0) + Math.Min(copies, 1))) + master.Slots
            : !master.IsMember || master.State == NodeState.Down ? 0
            : 100_000 + (copies > 1 ? 10_000 : 0)
                - (20 * _placement.CountMasters(node => node.Machine, master)) - _placement.CountMasters(node => node.Zone, master);
    }

    private LayoutNode? FindMember(NodeState state) => _nodes.FirstOrDefault(node => node.IsMember && node.State == state);

    private LayoutStep Form() =>
        (FindMember(NodeState.Down) ?? Shards.Find(master => master.State != NodeState.Up)) is { } absent
            ? new LayoutStep.Wait($"waiting for {absent.Name} to start")
        : Shards.Count < _wanted ? new LayoutStep.Wait($"waiting for enough nodes to form {_wanted} shards")
        : new LayoutStep.Assign([.. _nodes.Where(_placement.IsShard)]);

    private LayoutStep? Repair() =>
        (Shards.Count == _wanted ? _replicas.AttachFreeNodes() : null)
        ?? (FindMember(NodeState.Down) is null ? null : _replicas.ProtectLoneMasters());

    private LayoutStep.Wait? WaitForNodes() =>
        (_nodes.FirstOrDefault(node => node is { Slots: > 0, State: NodeState.Down })
            ?? FindMember(NodeState.Down)
            ?? _nodes.FirstOrDefault(node => node.State == NodeState.Syncing && (node.IsMember || node.Slots > 0))) switch
        {
            null => null,
            { Name: null } lost =>
                new($"waiting for node {lost.Id} to respond. If it is gone, use CLUSTER FORGET and CLUSTER ADDSLOTSRANGE to replace it."),
            { IsMember: false, State: NodeState.Down } lost =>
                new($"{lost.Name} stopped before its hash slots were moved. Unless a replica takes over, restore the previous size."),
            var node => new($"waiting for {node.Name} to {(node.State == NodeState.Down ? "respond" : "synchronize")}"),
        };

    private LayoutStep? Resize() =>
        Shards.Count < _wanted ? DetachReplica()
        : _owners > _wanted ? new LayoutStep.Reshard(Shards)
        : _replicas.Balance()
            ?? (_owners < _wanted ? ForgetRemoved(includesCopies: false) ?? (LayoutStep)new LayoutStep.Reshard(Shards) : null);

    private LayoutStep? Tidy() =>
        (_canReshard ? ReplaceRemovedMaster() : null)
        ?? _replicas.SeparateCopies()
        ?? (_canReshard ? (LayoutStep?)ForgetRemoved(includesCopies: true) : null)
        ?? SpreadMasters(node => node.Machine)
        ?? SpreadMasters(node => node.Zone);

    private LayoutStep DetachReplica() =>
        _nodes.Where(node => node is { IsMember: true, MasterId: not null }).Reverse()
            .MaxBy(node => _placement.GetParent(node) is { } master ? _placement.GetCopies(master).Count : int.MaxValue) is { } replica
            ? new LayoutStep.Detach(replica)
            : new LayoutStep.Wait($"there are too few nodes for {_wanted} shards");

    private LayoutStep.Promote? ReplaceRemovedMaster() =>
        _replicas.Replicas.FirstOrDefault(node => !_placement.GetParent(node)!.IsMember) is { } replica
            ? new(replica, _placement.GetParent(replica)!, isSpreading: false)
            : null;

    private LayoutStep.Forget? ForgetRemoved(bool includesCopies) =>
        _nodes.Where(node => node is { IsMember: false, Slots: 0 } && (includesCopies || _placement.GetParent(node) is not { Slots: > 0 }))
            .ToList() is { Count: > 0 } removed
            ? new LayoutStep.Forget(removed)
            : null;

    /// <summary>A failover needs the votes of a majority of the masters, so a majority has to survive the loss of any one place.</summary>
    private LayoutStep.Promote? SpreadMasters(Func<LayoutNode, string?> getPlace)
    {
        foreach (var replica in _replicas.Replicas.Where(node => getPlace(node) is not null))
        {
            var master = _placement.GetParent(replica)!;
            var crowd = _placement.CountMasters(getPlace, master);
            if (crowd * 2 >= Shards.Count && _placement.CountMasters(getPlace, replica) + 1 < crowd
                && _placement.CountMasters(node => node.Machine, replica) < _placement.CountMasters(node => node.Machine, master))
            {
                return new(replica, master, isSpreading: true);
            }
        }

        return null;
    }
}
