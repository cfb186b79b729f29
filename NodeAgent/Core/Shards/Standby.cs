using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using RedisLib;

namespace NodeAgent.Core.Shards;

/// <summary>Runs a data node that isn't the primary. It replicates from the primary, and becomes the primary when that's safe.</summary>
internal sealed class Standby(Shard shard)
{
    /// <summary>The interval between attempts while there is no primary, or while a replica is synchronizing.</summary>
    private static readonly TimeSpan BusyInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The time without a primary after which a wait is logged, and attempts slow down. A failover takes less.</summary>
    private static readonly TimeSpan LongWait = TimeSpan.FromSeconds(10);

    private readonly Node _node = shard.Node;
    private readonly Candidacy _candidacy = new(shard);
    private TimeSpan? _waitingSince;
    private TimeSpan _attachedAt;
    private string? _loggedReason;
    private string? _attachedKey;

    /// <summary>Whether the server was promoted, so that its clients must be disconnected when it becomes a replica again.</summary>
    private bool _wasPrimary;

    /// <summary>Gets or sets an operator's request to promote this node.</summary>
    public TaskCompletionSource<CommandResult>? PromotionRequest { get; set; }

    private TimeSpan Waited => _node.Now - (_waitingSince ?? _node.Now);

    /// <summary>Runs until the server has been promoted, and returns the promotion. Returns null if the node stops first.</summary>
    public async Task<Promotion?> RunAsync()
    {
        (shard.State, shard.Wait, _waitingSince, _loggedReason) = (CopyState.Standby, null, null, null);
        while (_node.IsActive)
        {
            var changed = _node.Changed.Next;
            if (await shard.PollAsync() is not { } server || !await shard.Rules.RefreshAsync())
            {
                shard.Problem = "the server doesn't respond";
            }
            else if (server.IsLoading)
            {
                shard.Problem = "the replica is loading its primary's data";
            }
            else if (await StepAsync(server) is { } promotion)
            {
                _wasPrimary = true;
                return promotion;
            }

            var isBusy = _waitingSince is null
                ? shard.Copy.IsBehind || (shard.Problem is not null && _node.Now - _attachedAt < LongWait)
                : Waited < LongWait;
            await _node.Changed.WaitAsync(changed, isBusy ? BusyInterval : shard.Voter.HeartbeatInterval);
        }

        return null;
    }

    private async Task<Promotion?> StepAsync(ServerState server)
    {
        var term = shard.Voter.LiveTerms.FirstOrDefault(term => term.Primary != _node.Name && shard.Rules.CanFollow(term));
        if (shard.IsPromotedByHand && (term is null || shard.Rules.ObeysManualPromotion))
        {
            return await _candidacy.AdoptAsync();
        }

        if (PromotionRequest is { } request)
        {
            PromotionRequest = null;
            var (promotion, message) = await _candidacy.ForceAsync(canReplaceRunning: shard.Copy.HasDiverged);
            _node.Host.Log(message);
            request.SetResult(new(promotion is not null, message));
            return promotion;
        }

        // An operator can also discard a node's own writes by sending it REPLICAOF.
        if (shard.Copy.HasDiverged && (shard.MustYield || server.Master != AgentSettings.Nowhere))
        {
            await shard.Copy.DiscardAsync();
        }

        var decision = term is null ? await _candidacy.SurveyAsync(Waited) : new Decision.Follow(term);
        shard.Wait = decision is Decision.WaitForData wait ? new(wait.Nodes, wait.Best) : null;
        switch (decision)
        {
            case Decision.Follow(var primary) when shard.Copy.HasDiverged:
                Wait($"the node may have writes that {primary.Primary} lacks. To discard them, run " + (_node.Settings.Local is null
                    ? $"'{_node.Settings.GetPromoteCommand()}' on {primary.Primary}."
                    : $"'demote' on {_node.Name}."));
                return null;
            case Decision.Follow(var primary) when shard.Rules.CanFollow(primary):
                (_waitingSince, _loggedReason) = (null, null);
                await FollowAsync(primary, shard.Server ?? server);
                return null;
            case Decision.Follow(var primary):
                Wait($"waiting to become a replica of {primary.Primary}");
                return null;
            case Decision.WaitForData(var nodes, var best):
                Wait($"waiting for {_node.Peers.Describe(nodes)}, which may have the latest writes. To continue and accept their loss, "
                    + $"run '{_node.Settings.GetPromoteCommand()}' on {best ?? "another node"}.");
                return null;
            case Decision.Wait(var reason):
                Wait(reason);
                return null;
            default:
                _waitingSince ??= _node.Now;
                LogOnce("asking for votes");
                return _node.IsActive ? await _candidacy.ClaimAsync((Decision.Claim)decision, Waited) : null;
        }
    }

    private void Wait(string reason)
    {
        _waitingSince ??= _node.Now;
        if (Waited >= LongWait)
        {
            LogOnce(reason);
        }

        // Without automatic failover, a synchronized replica keeps serving reads until its primary returns.
        var isUseful = shard.Copy.IsSynchronized && (!shard.Rules.FailsOver || Waited < shard.Voter.Lease);
        shard.Problem = isUseful && shard.Problem is null ? null : reason;
        _node.Host.ReportPrimary(null);
    }

    private void LogOnce(string reason)
    {
        if (reason != _loggedReason)
        {
            _node.Host.Log(_loggedReason = reason);
        }
    }

    private async Task FollowAsync(Term term, ServerState server)
    {
        var copy = shard.Copy;
        _node.IsReadOnly = term.IsReadOnly;
        if (shard.Ballots.IsRetired != term.IsRetired)
        {
            shard.Ballots.IsRetired = term.IsRetired;
            await shard.Ballots.SaveAsync();
        }

        copy.Hear(term, isHeartbeat: false);
        if (copy.Followed?.Id != term.Id || _attachedKey != term.Key || !shard.Rules.IsAttached(term, server))
        {
            if (copy.Shard != term.Shard && !await JoinAsync(term))
            {
                shard.Problem = $"waiting for {term.Primary} to respond";
                return;
            }

            if (!await AttachAsync(term))
            {
                shard.Problem = $"failed to replicate from {term.Primary}. Check that the volume has free space.";
                return;
            }

            server = shard.Server ?? server;
        }

        shard.SetSuccessor(null, TimeSpan.Zero);
        shard.NoteServerCount(term);
        _node.Host.ReportPrimary(term.Primary);

        // Clients that are released before the sentinels know the new primary would return to this node.
        if (!term.AwaitsSentinel && (await shard.Gate.UnpauseAsync() || _wasPrimary))
        {
            _wasPrimary = false;
            await shard.Rules.AfterDemotionAsync();
        }

        var floor = shard.Ballots[term.Shard].GetFloor(_node.Name);
        var isRecorded = !copy.IsSynchronized || !copy.NeedsSaving(floor, server) || await copy.SaveAsync(server);
        shard.Problem = !copy.IsSynchronized || !server.IsLinkUp ? $"the replica hasn't synchronized with {term.Primary}"
            : server.HasDiskError || !isRecorded ? "the replica can't write to its volume. Check that it has free space."
            : !copy.IsSaved ? "the replica hasn't saved its primary's data yet"
            : copy.Position < floor ? $"the replica is catching up with {term.Primary}"
            : !await shard.Gate.OpenAsync() ? "the server doesn't respond"
            : null;
    }

    /// <summary>Registers this node with a primary, so that the primary raises this node's floor if replication stops.</summary>
    private async Task<bool> JoinAsync(Term term) =>
        (await _node.Peers.AskAsync(term.Primary, _node.CreateRequest() with { Shard = term.Shard }))?.Copy?.Term?.Id == term.Id;

    private async Task<bool> AttachAsync(Term term)
    {
        var copy = shard.Copy;
        if (!await copy.PrepareToFollowAsync())
        {
            return false;
        }

        // Read the position once more, and stop attributing it to the earlier term before the server can copy the new one.
        var isNewTerm = copy.Followed?.Id != term.Id;
        if (isNewTerm)
        {
            if (await shard.PollAsync() is null || (shard.IsPromotedByHand && shard.Rules.ObeysManualPromotion))
            {
                return false;
            }

            copy.Detach();
        }

        var password = RedisCommand.Create(
            "CONFIG", "SET", "masteruser", Credentials.ReplicaUser, "masterauth", shard.GetReplicaPassword(term));
        if (await shard.PollAsync([password, .. shard.Rules.GetAttachCommands(term)]) is not { } server)
        {
            return false;
        }

        (_attachedKey, _attachedAt) = (term.Key, _node.Now);
        if (isNewTerm)
        {
            _node.Host.Log($"replicating from {term.Primary}");
            copy.Attach(term, server);
        }

        return true;
    }
}
