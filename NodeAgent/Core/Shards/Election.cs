using NodeAgent.Core.Messages;

namespace NodeAgent.Core.Shards;

/// <summary>Represents what a node that isn't the primary does next.</summary>
internal abstract record Decision
{
    public sealed record Follow(Term Term) : Decision;

    /// <summary>Waits for a step of another node.</summary>
    public sealed record Wait(string Reason) : Decision;

    /// <summary>Waits for nodes that may have writes that no reachable node has.</summary>
    /// <inheritdoc cref="DataWait" path="/param"/>
    public sealed record WaitForData(IReadOnlyList<string> Nodes, string? Best) : Decision;

    /// <summary>Claims the primary's role.</summary>
    /// <param name="IsAlone">Whether the last primary resumes without a quorum.</param>
    public sealed record Claim(bool IsAlone = false) : Decision;
}

/// <summary>Decides from the nodes' replies whether this node may become a shard's primary.</summary>
/// <remarks>
/// A candidate decides twice: on the replies to a survey, and then on the replies to its claim. Only the second decision counts, because
/// a node that has accepted the claim no longer supports an earlier primary.
/// </remarks>
internal sealed class Election
{
    private readonly string _self;
    private readonly IReadOnlyList<string> _members;
    private readonly int _voterCount;
    private readonly List<Vote> _votes;
    private readonly List<NodeStatus> _copies;

    /// <summary>Whether any node has a ballot. Without one, as after an upgrade, missing floors prove nothing.</summary>
    private readonly bool _hasFloors;

    /// <summary>Initializes a new instance.</summary>
    /// <param name="self">The name of this node.</param>
    /// <param name="replies">The replies, including this node's own.</param>
    /// <param name="members">The data nodes of the shard.</param>
    /// <param name="voters">The nodes of which a majority is a quorum.</param>
    public Election(string self, IReadOnlyList<NodeStatus> replies, IReadOnlyList<string> members, IReadOnlyList<string> voters)
    {
        (_self, _voterCount) = (self, voters.Count);
        _votes = [.. replies.Where(reply => voters.Contains(reply.Name)).Select(reply => reply.Vote).OfType<Vote>()];
        var voted = replies.Aggregate(Ballot.Empty, (merged, reply) => merged.Merge(reply.Vote?.Ballot ?? Ballot.Empty));
        _hasFloors = voted.Epoch > 0;
        Ballot = replies.Select(reply => reply.Copy).OfType<CopyStatus>()
            .Aggregate(voted, (merged, copy) => merged.Merge(Ballot.Empty with { Epoch = copy.SourceEpoch, Primary = copy.Source }));

        // A node that a resize is removing counts as a member if all members are known to lack writes that it has.
        var areAllOutdated = members.All(name => replies.Any(reply => reply.Name == name && reply.Copy is not null && !IsCurrent(reply)));
        _members = areAllOutdated ? [.. members.Union(replies.Where(IsCurrent).Select(reply => reply.Name))] : members;
        _copies =
        [
            .. replies.Where(reply => reply.Copy is { State: not CopyState.Unresponsive }
                && (_members.Contains(reply.Name) || reply.Name == Ballot.Primary || reply.Name == self)),
        ];
    }

    /// <summary>Gets the newest claim and the highest floors that the replies show.</summary>
    public Ballot Ballot { get; }

    /// <summary>Gets a value indicating whether a primary that doesn't reply is replaced without an operator.</summary>
    public bool FailsOver { get; init; }

    /// <summary>Gets a value indicating whether the user prefers losing writes to waiting any longer.</summary>
    public bool AcceptsLoss { get; init; }

    /// <summary>Gets a value indicating whether the shard has had no primary for the detection time.</summary>
    public bool IsOverdue { get; init; }

    /// <summary>Gets the addresses of the connected replicas, as listed in the primary's last heartbeat.</summary>
    public IReadOnlyList<NodeAddress> LinkedReplicas { get; init; } = [];

    /// <summary>Gets the nodes that this node may resume without, because they were already unreachable when it was the primary.</summary>
    public IReadOnlyList<string> Dispensable { get; init; } = [];

    /// <summary>Gets the data nodes that didn't reply.</summary>
    public IReadOnlyList<string> Missing =>
        [.. _members.Append(Ballot.Primary).OfType<string>().Distinct().Where(name => Find(name) is null)];

    /// <summary>Gets the running primary that has the highest epoch, or null.</summary>
    public Term? Running => _copies.Select(one => one.Copy!.Term).OfType<Term>().MaxBy(term => term.Start.Epoch);

    public Decision Decide()
    {
        if (Running is { } term)
        {
            return term.Start.Epoch >= Ballot.Epoch
                ? new Decision.Follow(term)
                : new Decision.Wait($"waiting for {term.Primary} to renew its claim or step down");
        }

        if (_copies.Find(one => one.Name != _self && one.Copy!.State == CopyState.Candidate) is { } rival)
        {
            return new Decision.Wait($"waiting for {rival.Name}, which is becoming the primary");
        }

        var (missing, best) = (Missing, Choose(_copies));
        var chosen = Choose(_copies.FindAll(CanLead));
        if (chosen is null)
        {
            return new Decision.WaitForData(missing.Count > 0 ? missing : [best!.Name], Best: null);
        }

        var isAlone = chosen.Name == Ballot.Primary && IsOrigin(chosen) && missing.All(Dispensable.Contains);
        var hasQuorum = missing.Count == 0 || IsMajority(vote => vote is { Ballot.Epoch: > 0, IsUnsaved: false });
        var isNewest = missing.Count == 0 && (ReferenceEquals(chosen, best) || best!.Copy!.Position == default);
        if (!AcceptsLoss && !((hasQuorum || isAlone) && (isNewest || IsEligible(chosen))))
        {
            return new Decision.WaitForData(missing.Count > 0 ? missing : [best!.Name], chosen.Name);
        }

        return WaitForPrimary(chosen)
            ?? (chosen.Name == _self
                ? new Decision.Claim(IsAlone: isAlone && !hasQuorum)
                : new Decision.Wait($"waiting for {chosen.Name}, which has the latest writes, to become the primary"));
    }

    private static Decision.Wait WaitForFailure(string name) =>
        new($"waiting for {name} to respond, or for a majority to consider it failed");

    /// <summary>Returns the reason why the last primary can't be replaced yet, or null if it can.</summary>
    private Decision? WaitForPrimary(NodeStatus chosen)
    {
        var isEarly = !IsOverdue && !IsMajority(vote => vote.Primary == PrimaryView.Silent)
            && !_copies.Exists(one => one.Copy!.Successor == chosen.Name);

        // A replica keeps receiving what a crashed primary had sent until its link closes.
        if (chosen.Copy!.IsLinked && isEarly)
        {
            return new Decision.Wait($"waiting for {chosen.Name} to receive the last writes of its primary");
        }

        // Wait for every replica in the last heartbeat. An unresponsive replica might have more writes than the candidate.
        if (isEarly && !LinkedReplicas.All(HasReplied) && Missing.FirstOrDefault(one => one != Ballot.Primary) is { } slow)
        {
            return new Decision.Wait($"waiting for {slow}, which may have received more writes than {chosen.Name}");
        }

        // A node that was down needs time to learn of the replicas that joined meanwhile, and one of them may have the missing writes.
        if (!HasReachedFloor(chosen) && chosen.Name != Ballot.Primary && !IsOverdue)
        {
            return new Decision.Wait($"waiting for a node that has the writes that {chosen.Name} has missed");
        }

        if (Ballot.Primary is not { } name || Find(name) is { Copy.State: not CopyState.Unfit })
        {
            // The newest claim may have failed, and must not hide a primary that the voters still follow.
            return _votes.Find(FollowsUnreachablePrimary) is { } vote && !IsMajority(other => !FollowsUnreachablePrimary(other))
                ? WaitForFailure(vote.Ballot.Primary!)
                : null;
        }

        // After a crash, a replica that lags waits for the detection time, because the primary may return with the writes that it lacks.
        var canHurry = chosen.Copy.IsCaughtUp && !LacksLastWrites(chosen.Copy);
        var isLost = Find(name) is not null ? canHurry || IsOverdue
            : FailsOver ? IsMajority(vote => vote.Primary == PrimaryView.Silent || (canHurry && vote.Primary == PrimaryView.Exited))
            : AcceptsLoss && _votes.TrueForAll(vote => vote.Primary != PrimaryView.Present);
        return isLost ? null
            : FailsOver || Find(name) is not null ? WaitForFailure(name)
            : new Decision.WaitForData([name], chosen.Name);
    }

    private bool FollowsUnreachablePrimary(Vote vote) =>
        vote is { Primary: PrimaryView.Present, Ballot.Primary: { } name } && Find(name) is null;

    /// <summary>Returns the best of some copies, or null if there are none.</summary>
    /// <remarks>
    /// A record's offset can be out of date after a crash, so replicas with different data can report the same position. In that case, a
    /// replica that has keys is preferred over an empty one.
    /// </remarks>
    private NodeStatus? Choose(List<NodeStatus> copies)
    {
        var origin = copies.Find(IsOrigin);
        var others = copies.Where(one => !ReferenceEquals(one, origin))
            .OrderByDescending(IsCurrent)
            .ThenBy(one => IsBehindItsPrimary(one, copies))
            .ThenByDescending(one => one.Copy!.Position)
            .ThenByDescending(one => one.Copy!.IsExact)
            .ThenBy(one => one.Copy is { IsExact: false, LoadedNoKeys: true, Position.Epoch: > 0 })
            .ThenBy(one => one.IsStopping || one.Copy!.IsSurplus)
            .ThenByDescending(one => one.Name == Ballot.Primary)
            .ThenBy(one => one.Copy!.Priority)
            .ThenBy(one => one.Name.Length)
            .ThenBy(one => one.Name, StringComparer.Ordinal)
            .ToList();
        var handover = _copies.Find(one => one.Name == Ballot.Primary)?.Copy;
        var successor = others.Find(one => one.Name == handover?.Successor && !one.IsStopping && one.Copy!.Position >= handover.Position);

        // A slow disk delays AOF writes, so a running replica can have writes that a crashed primary's files lack.
        var hasFresherReplica = origin?.Copy!.Integrity == Integrity.Probable
            && others.Exists(one => one.Copy is { HasFinalWrites: true } copy && HasReachedFloor(one)
                && copy.Position >= origin.Copy.Position && !LacksLastWrites(copy));
        return successor ?? (hasFresherReplica ? null : origin) ?? others.FirstOrDefault();
    }

    /// <summary>Returns whether a replica is missing writes that its primary appended to the AOF before it exited.</summary>
    /// <remarks>This detects a replication stream that stalled after the primary's last heartbeat.</remarks>
    private bool LacksLastWrites(CopyStatus replica) => replica is { ReceivedAofSize: > 0, Source: { } source }
        && Find(source)?.Copy is { } primary && primary.Position.Epoch == replica.Position.Epoch
        && primary.FinalAofSize > replica.ReceivedAofSize;

    /// <summary>Returns whether a node can be promoted. The members wouldn't wait for a new primary from outside the shard.</summary>
    private bool CanLead(NodeStatus node) => node.Copy!.State != CopyState.Unfit && (node.Copy.Priority > 0 || IsOrigin(node))
        && (_members.Contains(node.Name) || node.Name == Ballot.Primary);

    /// <summary>Returns whether a node was the primary that wrote the newest data, and still has that data.</summary>
    private bool IsOrigin(NodeStatus node) =>
        node.Copy is { Integrity: not Integrity.Partial } copy && (copy.Integrity == Integrity.Whole || !HasOwnFloor(node))
        && node.Name == _copies.MaxBy(one => one.Copy!.SourceEpoch)!.Copy!.Source
        && (copy.IsUndated || _copies.TrueForAll(one => one.Copy!.Position.Epoch <= copy.Position.Epoch));

    /// <summary>Returns whether a former primary has reported that its files lack some writes, and a replica might have them.</summary>
    /// <remarks>Redis rejects writes once its AOF has failed, so the files lack fewer writes than a replica below its floor.</remarks>
    private bool HasOwnFloor(NodeStatus node) => Ballot.Floors.GetValueOrDefault(node.Name) > node.Copy!.Position
        && (Missing.Count > 0 || Ballot.Primary != node.Name || _copies.Exists(IsCurrent));

    /// <summary>Returns whether a replica has crashed, and the primary of its epoch is a candidate too.</summary>
    /// <remarks>Neither record has a current offset. The primary lacks at most its last second, and the replica can lack more.</remarks>
    private bool IsBehindItsPrimary(NodeStatus node, List<NodeStatus> copies) =>
        node.Copy is { IsExact: false } copy && copy.Source != node.Name && copies.Exists(
            other => other.Name == copy.Source && other.Copy!.Position.Epoch == copy.Position.Epoch && HasReachedFloor(other));

    /// <summary>Returns whether a copy lacks at most the last writes of a primary that failed.</summary>
    /// <remarks>
    /// A replica that stopped early relies on the primary to record what it missed. That's certain only if the voters kept running.
    /// </remarks>
    private bool IsEligible(NodeStatus node) =>
        _hasFloors && IsCurrent(node) && (!node.Copy!.LeftEarly || IsMajority(vote => vote.IsWitness));

    private bool IsCurrent(NodeStatus node) => node.Copy?.Position.Epoch > 0 && HasReachedFloor(node);

    private bool HasReachedFloor(NodeStatus node) => node.Copy!.Position >= Ballot.GetFloor(node.Name);

    private bool HasReplied(NodeAddress address) => _copies.Exists(one => one.Address == address);

    private bool IsMajority(Func<Vote, bool> condition) => _votes.Count(condition) * 2 > _voterCount;

    private NodeStatus? Find(string name) => _copies.Find(one => one.Name == name);
}
