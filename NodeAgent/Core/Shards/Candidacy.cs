using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using RedisLib;

namespace NodeAgent.Core.Shards;

/// <summary>Describes how a server became a master. It accepts no writes yet.</summary>
/// <param name="Term">The new term.</param>
/// <param name="IsForced">Whether the promotion didn't need a quorum.</param>
/// <param name="IsNewPrimary">Whether another node was the primary before, so that clients have to be told.</param>
internal sealed record Promotion(Term Term, bool IsForced, bool IsNewPrimary);

/// <summary>Surveys a shard that has no primary, collects the votes for this node, and promotes its server.</summary>
internal sealed class Candidacy(Shard shard)
{
    private readonly Node _node = shard.Node;

    /// <summary>The shard of the last survey, and the newest claim that it showed.</summary>
    private string _id = "";
    private Ballot _newest = Ballot.Empty;

    /// <summary>Whether the last survey may leave out the nodes that didn't reply, because the user prefers availability.</summary>
    private bool _acceptsLoss;

    private ShardRules Rules => shard.Rules;

    /// <summary>Gets the shard's data nodes. The view of an outdated cluster node can lack replicas that the floors name.</summary>
    private IReadOnlyList<string> Members => shard.Copy.Position < _newest.GetFloor(_node.Name)
        ? [.. Rules.Members.Union(_node.Servers.Where(_newest.Floors.ContainsKey))]
        : Rules.Members;

    /// <summary>Asks the nodes for their state, and decides what to do.</summary>
    /// <param name="waited">The time for which this node has known no primary.</param>
    public async Task<Decision> SurveyAsync(TimeSpan waited)
    {
        var replies = await AskAsync();
        _acceptsLoss = waited >= _node.Settings.AvailabilityAfter && !await HasUnmanagedServerAsync(replies);
        var decision = Evaluate(replies, waited).Decide();
        return _id != Rules.GetShard(shard.Copy, shard.Ballots) ? new Decision.Wait("finding out which shard this node belongs to")
            : decision is not Decision.Claim ? decision
            : (FindRivalCopy(replies) ?? Rules.GetPromotionBlocker(replies, isForced: false)) is { } blocker
                ? new Decision.Wait(blocker)
            : decision;
    }

    /// <summary>
    /// Claims the next epoch after a survey. Returns null if the replies show that this node must not become the primary.
    /// </summary>
    public async Task<Promotion?> ClaimAsync(Decision.Claim surveyed, TimeSpan waited)
    {
        // A primary that resumes alone must not outrank a node that an operator has promoted in the meantime.
        var (newest, epoch) = (_newest, shard.CreateEpoch(_newest.Epoch, followsClock: !surveyed.IsAlone));
        if (await SendClaimAsync(epoch, isForced: false) is { } replies)
        {
            // A node that refused has promised nothing, so it counts only if it shows a rival.
            var isUnopposed = replies.TrueForAll(reply => (reply.Vote?.Ballot.Epoch ?? 0) <= newest.Epoch
                && (reply.Vote?.IsAccepted == true || reply.Copy?.State is not (CopyState.Primary or CopyState.Candidate)));
            var accepted = replies.FindAll(reply => reply.Vote?.IsAccepted == true);
            var election = Evaluate(accepted, waited);
            if (isUnopposed && election.Ballot.Epoch <= newest.Epoch && accepted.Exists(reply => reply.Name == _node.Name)
                && election.Decide() is Decision.Claim claim && (surveyed.IsAlone || !claim.IsAlone))
            {
                _node.Host.Log(election.Missing.Count == 0 || election.Ballot.Primary == _node.Name
                    ? "becoming the primary"
                    : $"becoming the primary without {string.Join(", ", election.Missing)}");
                return await PromoteAsync(epoch, election.Ballot, replies, isForced: false);
            }
        }

        return await WithdrawAsync();
    }

    /// <summary>Promotes this node on an operator's order, and returns a message that describes the result.</summary>
    /// <param name="canReplaceRunning">Whether this node was a primary too, and the operator has chosen its data.</param>
    public async Task<(Promotion? Promotion, string Message)> ForceAsync(bool canReplaceRunning = false)
    {
        // The first survey can name a primary that it didn't ask.
        Evaluate(await AskAsync(), TimeSpan.Zero);
        var replies = await AskAsync();
        if (Evaluate(replies, TimeSpan.Zero).Running is { } term && !canReplaceRunning)
        {
            return (null, $"{term.Primary} is running as the primary. To fail over without a loss, run "
                + (_node.Settings.Local is null ? $"'{_node.Settings.Launcher} leave' there." : "'fail-over'."));
        }

        return Rules.GetPromotionBlocker(replies, isForced: true) is { } blocker ? (null, blocker)
            : await PromoteByForceAsync(isOrdered: true) is { } promotion
                ? (promotion, $"promoted {_node.Name}. Any writes that it didn't have are lost.")
            : (null, $"{_node.Name} wasn't promoted. Check its log, and run the command again.");
    }

    /// <summary>Claims an epoch for a server that someone has promoted by hand, or demotes it if that isn't possible.</summary>
    public async Task<Promotion?> AdoptAsync()
    {
        shard.State = CopyState.Candidate;
        var replies = await AskAsync();
        Evaluate(replies, TimeSpan.Zero);
        if (Rules.GetPromotionBlocker(replies, isForced: true) is not null)
        {
            return await WithdrawAsync();
        }

        _node.Host.Log("becoming the primary, because the server was promoted by hand");
        return await PromoteByForceAsync(isOrdered: false);
    }

    private async Task<Promotion?> PromoteByForceAsync(bool isOrdered)
    {
        var (newest, epoch) = (_newest, shard.CreateEpoch(_newest.Epoch));
        return await SendClaimAsync(epoch, isOrdered, closesGate: isOrdered) is { } replies
            ? await PromoteAsync(epoch, newest, replies, isForced: true)
            : await WithdrawAsync();
    }

    /// <summary>Returns a message if this node's data can't be compared with another node's, and otherwise null.</summary>
    private string? FindRivalCopy(List<NodeStatus> replies) =>
        shard.Copy is { HasDiverged: true, Position.Epoch: 0 }
        && replies.Find(one => one.Name != _node.Name && one.Copy?.Position > default(Position)) is { } other
            ? $"{_node.Name} and {other.Name} both have data, and it isn't known which is newer. Run "
                + $"'{_node.Settings.GetPromoteCommand()}' on the node whose data you want to keep. The others discard theirs."
            : null;

    private Task<List<NodeStatus>> AskAsync()
    {
        var id = Rules.GetShard(shard.Copy, shard.Ballots);
        (_id, _newest) = (id, id == _id ? _newest : Ballot.Empty);
        return shard.AskAllAsync(_node.CreateRequest() with { Shard = id }, [_newest.Primary, .. Members]);
    }

    /// <summary>Returns whether a node that didn't reply may be the primary. It may have another version or node secret.</summary>
    private async Task<bool> HasUnmanagedServerAsync(List<NodeStatus> replies) =>
        (await Task.WhenAll(Rules.Members.Except(replies.Select(reply => reply.Name)).Select(_node.Host.IsServingAsync))).Contains(true);

    private Election Evaluate(List<NodeStatus> replies, TimeSpan waited)
    {
        var election = new Election(_node.Name, replies, Members, Rules.Voters)
        {
            FailsOver = Rules.FailsOver,
            AcceptsLoss = _acceptsLoss,
            IsOverdue = waited >= _node.Settings.DetectionTime,
            LinkedReplicas = shard.Copy.Followed?.Replicas ?? [],
            Dispensable = Rules.FailsOver ? [] : shard.Ballots.Absent,
        };
        _newest = election.Ballot;
        return election;
    }

    /// <summary>Sends a claim, and returns the replies, or null if the server doesn't respond.</summary>
    private async Task<List<NodeStatus>?> SendClaimAsync(long epoch, bool isForced, bool closesGate = true)
    {
        shard.State = CopyState.Candidate;
        if (closesGate && !await shard.Gate.CloseAsync())
        {
            return null;
        }

        if ((shard.Copy.Source ?? _newest.Primary) is { } source && source != _node.Name)
        {
            shard.Ballots.Predecessor = source;
        }

        // The floor keeps this node from resuming with older files, if it crashes before it has saved the data that it has now.
        var claim = (_newest with { Epoch = epoch, Primary = _node.Name })
            .Raise(shard.Copy is { IsSaved: false } copy && copy.Shard == _id ? [new(_node.Name, copy.Position)] : []);
        var request = _node.CreateRequest(RequestKind.Claim) with { Shard = _id, Ballot = claim, Replaces = _newest.Epoch };
        return await shard.AskAllAsync(
            request with { IsForced = isForced, IsChoice = isForced && shard.Copy.HasDiverged }, [_newest.Primary, .. Members]);
    }

    private async Task<Promotion?> PromoteAsync(long epoch, Ballot before, List<NodeStatus> replies, bool isForced)
    {
        var (copy, id) = (shard.Copy, _id);
        if (shard.Ballots[id].Epoch > epoch || await shard.PollAsync() is null)
        {
            return await WithdrawAsync();
        }

        await Rules.PromoteAsync(replies, isForced);
        var lastWrite = copy.IsLive && copy.Shard == id ? copy.Position : (Position?)null;
        if (await shard.PollAsync() is not { IsMaster: true } server || !await Rules.RefreshAsync() || Rules.IsReplica
            || shard.Ballots[id].Epoch > epoch)
        {
            return await WithdrawAsync();
        }

        shard.Ballots[id] = shard.Ballots[id].Raise(before.Floors) with { Epoch = epoch, Primary = _node.Name };
        var start = new Position(epoch, server.Offset);
        var term = new Term(_node.Host.CreateId(), id, _node.Name, _node.Host.Address, start, _node.Host.CreateId())
        {
            ServerId = Rules.ServerId,
            LastWrite = lastWrite ?? start,
        };
        return new(term, isForced, IsNewPrimary: before.Primary is not null);
    }

    /// <summary>Makes sure that the server accepts no writes, even if a promotion is still on its way, and gives up the claim.</summary>
    private async Task<Promotion?> WithdrawAsync()
    {
        RedisCommand[] demotion = shard.Server is { IsMaster: false } ? [] : Rules.DemotionCommands;
        while (_node.IsServerRunning && !(await shard.Gate.CloseAsync() && await shard.PollAsync(demotion) is not null))
        {
            await _node.DelayAsync(Node.IdleInterval);
        }

        // Two candidates can defeat each other, so each waits for a different time.
        shard.State = CopyState.Standby;
        await _node.DelayAsync(Shard.UrgentInterval * (1 + (2 * Rules.Members.TakeWhile(name => name != _node.Name).Count())));
        return null;
    }
}
