namespace NodeAgent.Topologies.Cluster.Layout;

/// <summary>Decides which master each replica follows. Each method returns null if it has nothing to change.</summary>
internal sealed class ReplicaPlan(Placement placement)
{
    /// <summary>Gets the replicas that remain in the topology and follow one of the shards.</summary>
    public IEnumerable<LayoutNode> Replicas =>
        placement.Nodes.Where(node => node is { IsMember: true, MasterId: not null } && placement.IsShard(placement.GetParent(node)));

    /// <summary>Attaches every node that has no shard to one with the fewest copies.</summary>
    public LayoutStep? AttachFreeNodes()
    {
        var free = placement.Nodes.Where(IsFree).ToList();
        var running = placement.Nodes.Where(node => placement.IsShard(node) && node.State != NodeState.Down).ToList();
        List<(LayoutNode, LayoutNode)> pairs = [];
        while (free.Count > 0 && running.Count > 0)
        {
            // Crowded machines go first, so that their nodes aren't left with only each other.
            var unpaired = free.Concat(placement.Shards.Where(shard => CountCopies(shard) < 2)).ToLookup(node => node.Machine);
            var fewest = running.Min(CountCopies);
            var (replica, master) = FindCheapest(
                free,
                _ => running.Where(shard => CountCopies(shard) == fewest),
                (node, shard) => (placement.GetRiskAfterMove(node, shard) * 2L * placement.Nodes.Count)
                    - unpaired[node.Machine].Count() - unpaired[shard.Machine].Count())!.Value;
            placement.Move(replica, master);
            free.Remove(replica);
            pairs.Add((replica, master));
        }

        return pairs.Count > 0 ? new LayoutStep.Replicate(pairs) : null;
    }

    /// <summary>Moves a replica from a shard to one that has at least two copies fewer.</summary>
    public LayoutStep? Balance() =>
        FindCheapest(
            [.. Replicas],
            node => placement.Shards.Where(shard => CountCopies(placement.GetParent(node)!) > CountCopies(shard) + 1),
            (node, shard) => ((long)CountCopies(shard) << 32) + placement.GetRiskAfterMove(node, shard)) is { } pair
            ? new LayoutStep.Replicate([pair])
            : null;

    /// <summary>Moves a replica to a master whose own replicas are down, if the shard that it leaves keeps a synchronized one.</summary>
    public LayoutStep? ProtectLoneMasters()
    {
        var lone = placement.Shards.Find(shard => shard is { Slots: > 0, State: NodeState.Up }
            && placement.GetCopies(shard).TrueForAll(copy => copy.MasterId is null || copy.State == NodeState.Down));
        var spares = Replicas.Where(node => node.State == NodeState.Up && placement.GetParent(node) is { State: NodeState.Up } master
            && placement.GetCopies(master).Count(copy => copy is { MasterId: not null, State: NodeState.Up }) > 1).ToList();
        return lone is null || spares.Count == 0
            ? null
            : new LayoutStep.Replicate([(spares.Find(node => node.Machine != lone.Machine) ?? spares[^1], lone)]);
    }

    /// <summary>Starts to exchange two replicas if that lowers the risk. <see cref="Balance"/> later moves the second one.</summary>
    public LayoutStep? SeparateCopies()
    {
        var (risk, replicas) = (placement.Risk, Replicas.ToList());
        foreach (var node in replicas.Where(node => placement.GetRisk(placement.GetParent(node)!) > 0))
        {
            var home = placement.GetParent(node)!;
            foreach (var other in replicas.Where(other => other.MasterId != home.Id))
            {
                var shard = placement.GetParent(other)!;
                placement.Move(node, shard);
                var isBetter = CountCopies(shard) > CountCopies(home) + 1 && placement.GetRiskAfterMove(other, home) < risk;
                placement.Move(node, home);
                if (isBetter)
                {
                    return new LayoutStep.Replicate([(node, shard)]);
                }
            }
        }

        return null;
    }

    private static (LayoutNode Replica, LayoutNode Master)? FindCheapest(
        List<LayoutNode> nodes, Func<LayoutNode, IEnumerable<LayoutNode>> getShards, Func<LayoutNode, LayoutNode, long> getCost)
    {
        (LayoutNode, LayoutNode)? best = null;
        var least = long.MaxValue;
        foreach (var node in nodes)
        {
            foreach (var shard in getShards(node))
            {
                var cost = getCost(node, shard);
                (best, least) = cost < least ? ((node, shard), cost) : (best, least);
            }
        }

        return best;
    }

    private int CountCopies(LayoutNode shard) => placement.GetCopies(shard).Count;

    private bool IsFree(LayoutNode node) =>
        node is { IsMember: true, State: not NodeState.Down } && !MayReclaim(node) && !IsInFailedShard(node)
        && placement.GetParent(node) is not { Slots: > 0 } && !placement.IsShard(placement.GetParent(node));

    /// <summary>Returns whether a node replicates from another replica whose master is down.</summary>
    /// <remarks>This can happen after a failover. Moving the node to another shard would erase data that its shard may need.</remarks>
    private bool IsInFailedShard(LayoutNode node) =>
        placement.GetParent(node) is { } former && placement.GetParent(former) is { Slots: > 0, State: NodeState.Down };

    /// <summary>Returns whether a node may be the successor of a failed owner. An owner without a name could be any node.</summary>
    private bool MayReclaim(LayoutNode node) =>
        placement.Nodes.Any(owner => owner is { Slots: > 0, State: NodeState.Down } && (owner.Name ?? node.Name) == node.Name);
}
