using RedisLib.Administration;
using RedisLib.Slots;

namespace RedisLib.Modes.Cluster;

/// <summary>
/// Determines the next step toward a cluster with a different number of shards or nodes. The step depends only on what the nodes report, so
/// resharding can continue after any interruption.
/// </summary>
/// <remarks>Replicas may be down. A step waits only for the nodes that own or will own slots.</remarks>
internal sealed class ReshardPlan
{
    private readonly TopologySpecification _specification;
    private readonly IReadOnlyCollection<RedisEndpoint> _leaving;
    private readonly List<ClusterNodeReport> _down;
    private readonly List<ClusterNodeReport> _up;
    private readonly List<ClusterNodeReport> _owners;

    /// <summary>Initializes a new plan.</summary>
    /// <param name="specification">All data nodes, and the desired number of masters.</param>
    /// <param name="reports">A report from every data node, in the same order as in the specification.</param>
    /// <param name="leaving">The data nodes that must end up without slots.</param>
    public ReshardPlan(
        TopologySpecification specification, IReadOnlyList<ClusterNodeReport> reports, IReadOnlyCollection<RedisEndpoint> leaving)
    {
        _leaving = leaving;
        _down = [.. reports.Where(report => report.Error is not null)];
        _up = [.. reports.Where(report => report.Error is null)];
        _specification = specification with { DataNodes = [.. specification.DataNodes.Where((_, index) => reports[index].Error is null)] };
        _owners = _up.FindAll(report => report.SlotCount > 0 && report.Myself!.MasterId is null);

        // Keep the shards that lose the fewest nodes. A shard that has started to give up its slots has fewer, so the choice is stable.
        var empty = _up.Where(report => report is { SlotCount: 0, Myself.MasterId: null } && Stays(report));
        Masters =
        [
            .. _owners.OrderByDescending(CountStaying).ThenByDescending(owner => owner.SlotCount)
                .Concat(empty.OrderByDescending(CountStaying))
                .Take(specification.Masters),
        ];
    }

    /// <summary>Gets the masters that should own the slots. There are too few while new shards still have to be created.</summary>
    public IReadOnlyList<ClusterNodeReport> Masters { get; }

    /// <summary>Gets the slot moves that remain, or an empty list if they can't be determined yet.</summary>
    public IReadOnlyList<SlotMove> Moves => field ??=
        IsCovered && Masters.Count == _specification.Masters ? SlotBalance.GetMoves(_owners, Masters) : [];

    private bool IsCovered => _owners.Sum(owner => owner.SlotCount) == HashSlot.Count;

    /// <summary>Returns the next step, or null if resharding is complete.</summary>
    /// <exception cref="RedisAdministrationException">A new node belongs to another cluster.</exception>
    public ReshardStep? Next() =>
        Settle() ?? CreateShard() ?? AttachReplicas() ?? MoveSlots() ?? ReplaceMaster() ?? WaitForReplicas(Masters);

    /// <summary>Returns the next step of a rollback that consists of the specified moves, or null if it's complete.</summary>
    public ReshardStep? NextBack(IReadOnlyList<SlotMove> moves) => Settle() ?? (moves.Count == 0 ? null : new ReshardStep.MoveBack(moves));

    /// <summary>Returns the next step toward a state in which slots can move safely.</summary>
    private ReshardStep? Settle() => Join() ?? BumpEpoch() ?? WaitForEpochs() ?? CloseSlots() ?? (ReshardStep?)WaitForSlotMaps();

    private bool Stays(ClusterNodeReport node) => !_leaving.Contains(node.Endpoint);

    private List<ClusterNodeReport> GetStayingReplicas(ClusterNodeReport master) =>
        _up.FindAll(node => node.Myself!.MasterId == master.Myself!.Id && Stays(node));

    /// <summary>Counts the nodes of a shard that stay in the cluster, including replicas that are down.</summary>
    private int CountStaying(ClusterNodeReport master) =>
        (Stays(master) ? 1 : 0)
        + GetStayingReplicas(master).Count
        + _down.Count(down => Stays(down)
            && master.Nodes.Any(node => node.Endpoint == down.Endpoint && node.MasterId == master.Myself!.Id));

    private ReshardStep.Run? Join()
    {
        ClusterPlan.ThrowIfSeparateClusters(_specification, _up);
        return ClusterPlan.GetMeetSteps(_specification, _up).ToList() is { Count: > 0 } steps
            ? new("introducing the nodes to each other", [.. steps.OfType<ClusterStep>()])
            : null;
    }

    /// <summary>Gives a master a new epoch if the others have recorded a wrong one, and the cluster can't correct that itself.</summary>
    /// <remarks>
    /// A replica announces its master's epoch, and other nodes never lower the epoch that they have recorded. After the replica becomes a
    /// master, they can therefore have a higher epoch for it than its own, and Redis doesn't resolve a collision with it.
    /// </remarks>
    private ReshardStep.Run? BumpEpoch()
    {
        var hidden = _up.Find(node => node is { SlotCount: 0, Myself: { MasterId: null } myself } && _owners.Exists(owner =>
            owner.Myself!.ConfigEpoch == myself.ConfigEpoch
            && owner.Nodes.Any(seen => seen.Id == myself.Id && seen.MasterId is null && seen.ConfigEpoch > myself.ConfigEpoch)))
            ?? _owners.Find(IsOverrated);
        return hidden is null ? null : new($"giving {hidden.Endpoint} a new epoch", [ClusterStep.Create(hidden.Endpoint, "BUMPEPOCH")]);
    }

    /// <summary>Returns whether another master has a higher epoch for an owner. Its slots are undisputed, so a bump takes none.</summary>
    private bool IsOverrated(ClusterNodeReport owner) => _down.Count == 0 && IsCovered && CloseSlots() is null
        && _up.Exists(node => node.Myself!.MasterId is null && node.Nodes.Any(seen =>
            seen.Id == owner.Myself!.Id && seen.ConfigEpoch > owner.Myself.ConfigEpoch && seen.Slots.SequenceEqual(owner.Myself.Slots)));

    /// <summary>Waits until every slot has a master, and the masters have distinct epochs and know each other's.</summary>
    /// <remarks>
    /// A target claims a slot with an epoch above all that it knows. If it had missed the source's epoch, a delayed message from the source
    /// would take the slot back, and the target would delete the keys.
    /// </remarks>
    private ReshardStep.Wait? WaitForEpochs()
    {
        var outdated = _up.Find(node => node.Myself!.MasterId is null && _owners.Exists(owner => !ReferenceEquals(owner, node)
            && (node.Myself.ConfigEpoch == owner.Myself!.ConfigEpoch
                || node.Nodes.First(seen => seen.Id == owner.Myself.Id).ConfigEpoch != owner.Myself.ConfigEpoch)));
        var reason = !IsCovered ? _down.FirstOrDefault()?.Error ?? "not every slot has exactly one primary"
            : outdated is null ? null
            : $"{outdated.Endpoint} does not have the current epochs yet";
        return reason is null ? null : new(reason);
    }

    private ReshardStep.CloseSlots? CloseSlots() =>
        _up.Where(node => node.Myself!.MasterId is null).SelectMany(node => node.Myself!.OpenSlots).Select(open => open.Slot)
            .Distinct().ToList() is { Count: > 0 } slots ? new(slots) : null;

    /// <summary>
    /// Waits until all nodes agree on the owner of each slot. Open slots must be closed first, because a node ignores gossip about a slot
    /// that it's importing.
    /// </summary>
    private ReshardStep.Wait? WaitForSlotMaps() => ClusterPlan.DescribeDisagreement(_up) is { } reason ? new(reason) : null;

    /// <summary>If there is no empty master for a new shard, takes a replica from the shard that has the most.</summary>
    private ReshardStep? CreateShard()
    {
        if (Masters.Count == _specification.Masters)
        {
            return null;
        }

        var replica = _up.Where(node => node.Myself!.MasterId is not null && Stays(node))
            .Reverse()
            .MaxBy(node => Masters.FirstOrDefault(master => master.Myself!.Id == node.Myself!.MasterId) is { } master
                ? CountStaying(master)
                : int.MaxValue);
        return _down.Find(Stays) is { } down ? new ReshardStep.Wait(down.Error!)
            : replica is null ? new ReshardStep.Wait("no node is available for a new shard")
            : new ReshardStep.Detach(replica.Endpoint);
    }

    /// <summary>Attaches each node that has no shard to the smallest one, and then evens out the sizes of the shards.</summary>
    private ReshardStep.Run? AttachReplicas()
    {
        var shards = Masters.Concat(_owners).Select(master => master.Myself!.Id).ToHashSet(StringComparer.Ordinal);
        var (smallest, largest) = (Masters.MinBy(CountStaying)!, Masters.MaxBy(CountStaying)!);
        var isSettled = _owners.TrueForAll(Masters.Contains) && !_down.Exists(Stays);
        var replica = _up.Find(node => Stays(node) && !shards.Contains(node.Myself!.MasterId ?? node.Myself.Id))
            ?? (isSettled && CountStaying(largest) > CountStaying(smallest) + 1 ? GetStayingReplicas(largest)[^1] : null);
        return replica is null
            ? null
            : new(
                $"making {replica.Endpoint} a replica of {smallest.Endpoint}",
                [ClusterStep.Create(replica.Endpoint, "REPLICATE", smallest.Myself!.Id)]);
    }

    /// <summary>Moves slots once their targets accept writes and have synchronized replicas.</summary>
    private ReshardStep? MoveSlots()
    {
        var targets = Moves.Select(move => move.Target).ToList();
        return targets.Count == 0 ? null
            : targets.Find(target => !target.IsStateOk) is { } starting ? new ReshardStep.Wait($"{starting.Endpoint} is not ready yet")
            : WaitForReplicas(targets) ?? (ReshardStep)new ReshardStep.Move(Moves);
    }

    private ReshardStep? ReplaceMaster() =>
        Masters.FirstOrDefault(master => !Stays(master)) is not { } leaving ? null
        : GetStayingReplicas(leaving).Find(replica => replica.Role!.IsLinkUp) is { } successor
            ? new ReshardStep.FailOver(successor.Endpoint)
        : new ReshardStep.Wait($"no synchronized replica can take over from {leaving.Endpoint} yet");

    private ReshardStep.Wait? WaitForReplicas(IEnumerable<ClusterNodeReport> masters) =>
        masters.SelectMany(GetStayingReplicas).FirstOrDefault(replica => !replica.Role!.IsLinkUp) is { } syncing
            ? new($"{syncing.Endpoint} has not synchronized with its primary yet")
            : null;
}
