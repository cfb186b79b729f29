using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Implements the leader role for a single term.</summary>
internal sealed class Leadership
{
    private readonly RaftState _state;
    private readonly RoleManager _roles;
    private readonly LeaderLog _log;
    private readonly Replicator _replication;
    private readonly Majority _majority;
    private readonly PreferredVoters _preferred;
    private readonly Heartbeats _heartbeats;
    private readonly ClientLeaseTracker _clientLeases;
    private readonly LeadershipTransfer _transfer;
    private readonly MembershipManager _changes;

    /// <summary>The index whose commit must be announced to all followers immediately, or 0 if there is none.</summary>
    private long _awaited;
    private long _commitLimit = long.MaxValue;

    /// <summary>
    /// A higher term reported by another node, or 0 if there is none. The leader steps down to this term after its client leases expire.
    /// </summary>
    private long _laterTerm;

    public Leadership(RaftState state, RoleManager roles)
    {
        _state = state;
        _roles = roles;
        _log = new LeaderLog(state);
        _replication = new Replicator(state);
        _majority = new Majority(state, _replication.Followers);
        _preferred = new PreferredVoters(state, _replication.Followers);
        _heartbeats = new Heartbeats(state, _replication.Followers, _majority);
        _clientLeases = new ClientLeaseTracker(state);
        _transfer = new LeadershipTransfer(state, _clientLeases);
        _changes = new MembershipManager(state, _log, _replication);
    }

    public bool IsEstablished => _log.IsEstablished;

    /// <summary>Gets the ID of the leadership transfer target, or 0 if no transfer is in progress.</summary>
    public ulong TransferTarget => _transfer.Target;

    public TimeSpan Deadline => _replication.Deadline < _heartbeats.Deadline ? _replication.Deadline : _heartbeats.Deadline;

    public IReadOnlyList<Progress> Others => _replication.Followers;

    /// <summary>
    /// Gets a value indicating whether the leader lease is valid, which guarantees that no other leader has been elected.
    /// </summary>
    public bool HasLease => _transfer is { Target: 0, HasSentTimeoutNow: false } && _heartbeats.IsLeaseValid;

    public bool CanStepDown => _clientLeases.CanStepDown;

    /// <summary>Gets a value indicating whether the latest membership no longer lists this node as a voter.</summary>
    private bool IsLeaving => !_state.Members.IsVoter(_state.Id);

    public void Begin()
    {
        _replication.UpdateMembers(_state.Members);
        _log.Begin();

        // Announce the first commit of the term to the followers immediately, because RAFT.TRANSFER_LEADER waits for it.
        _awaited = _state.Log.Last.Index;
        _heartbeats.SendPeriodic();
    }

    /// <summary>Cleans up when the leader steps down. Rejects pending reads and ends any leadership transfer.</summary>
    public void End()
    {
        _heartbeats.Reads.RejectAll();
        _transfer.End();
        _state.Replicated = long.MaxValue;
    }

    public Proposal Propose(ReadOnlyMemory<byte> payload)
    {
        if (_transfer.Target != 0)
        {
            return new Proposal(default, ProposalError.Transferring);
        }

        return _log.HasRoom(payload.Length)
            ? new Proposal(_log.Append(EntryKind.Data, payload), ProposalError.None)
            : new Proposal(default, ProposalError.TooMuchInFlight);
    }

    public MembershipError Change(MembershipChange change, out LogPosition position)
    {
        position = default;
        return _transfer.Target != 0 ? MembershipError.Transferring : _changes.Change(change, out position);
    }

    public TransferError Transfer(ulong target)
    {
        if (_transfer.Target != 0)
        {
            return TransferError.InProgress;
        }

        if (_replication.Find(target) is not { IsVoter: true } progress)
        {
            return TransferError.InvalidTarget;
        }

        _transfer.Begin(target);
        _transfer.Step(progress);
        return TransferError.None;
    }

    /// <inheritdoc cref="RaftCore.GrantLease"/>
    public TimeSpan GrantLease(TimeSpan requested)
    {
        var isStaying = _transfer.Target == 0 && _laterTerm == 0 && !IsLeaving
            && _state.Settings.Leases.CanGrantLease(_transfer.HasSentTimeoutNow);
        return isStaying && _heartbeats.IsLeaseValid ? _clientLeases.Extend(requested, _heartbeats.LeaseRemaining) : TimeSpan.Zero;
    }

    /// <inheritdoc cref="RaftCore.LimitCommit"/>
    public void LimitCommit(long index)
    {
        var isRaised = index > _commitLimit;
        _commitLimit = index;
        if (isRaised)
        {
            AdvanceCommit();
        }
    }

    /// <summary>
    /// Steps down in response to a higher term. If client leases are still active, the step-down is deferred until they expire.
    /// </summary>
    public void ObserveTerm(long term)
    {
        _laterTerm = Math.Max(_laterTerm, term);
        if (CanStepDown)
        {
            _roles.BecomeFollower(_laterTerm, leader: 0);
        }
    }

    /// <summary>Starts a linearizable read on the leader.</summary>
    public void Read(long token, bool mayUseLease)
    {
        // Reads must wait until the first entry of this term is applied, because that entry commits the entries from earlier terms.
        var index = Math.Max(_state.Commit, _log.Start);
        if (mayUseLease && HasLease)
        {
            _state.Outbox.Pending.Reads.Add(new ReadOutcome(token, IsConfirmed: true, index));
        }
        else
        {
            _heartbeats.Reads.Add(origin: 0, token, _heartbeats.NextRound, index);
        }
    }

    /// <summary>
    /// Handles a ReadIndex request from a follower. The request is rejected until the leader has committed an entry in its term.
    /// </summary>
    public void Read(ReadIndexRequest request)
    {
        if (IsEstablished)
        {
            // The follower can't serve the read until it has the committed entries, so skip the batching delay.
            _replication.Find(request.From)?.IsAwaited = true;
            _heartbeats.Reads.Add(request.From, request.Number, _heartbeats.NextRound, _state.Commit);
        }
        else
        {
            _state.Outbox.Send(new ReadIndexReply(_state.Id, request.From, _state.Term, request.Number, IsConfirmed: false, Index: 0));
        }
    }

    /// <summary>
    /// Replicates the current log to all nodes immediately and announces its commit. Used when a client waits for every node to apply an
    /// entry.
    /// </summary>
    public void ExpediteReplication()
    {
        _replication.Followers.ForEach(static progress => progress.IsAwaited = true);
        _awaited = _state.Log.Last.Index;
    }

    /// <summary>Handles the leader's expired timers.</summary>
    public void Tick()
    {
        if (_laterTerm != 0 && CanStepDown)
        {
            _roles.BecomeFollower(_laterTerm, leader: 0);
            return;
        }

        if (_state.Now - _majority.Contact() >= _state.Settings.ElectionTimeoutMaximum)
        {
            // Step down after losing contact with a quorum, because another leader may have been elected (CheckQuorum, Raft thesis 6.2).
            _roles.BecomeFollower(_state.Term, leader: 0);
            return;
        }

        if (_state.Now < _heartbeats.Deadline)
        {
            return;
        }

        _heartbeats.SendPeriodic();
        foreach (var progress in _replication.Followers)
        {
            _replication.Retransmit(progress);
        }

        _transfer.Step(_replication.Find(_transfer.Target));
        if (_transfer.Target == 0)
        {
            _changes.Promote();
            TransferIfDiskStalled();
        }

        if (IsLeaving)
        {
            AdvanceCommit();
        }
    }

    /// <summary>Sends the heartbeats and entries that have become due since the previous call.</summary>
    public void Flush()
    {
        _preferred.Choose(selectAll: _transfer.Target != 0);
        _heartbeats.BeginForReads();
        _replication.Send();
    }

    public void Receive(AppendReply reply)
    {
        if (HasSent(reply.Index) && RecordContact(reply.From) is { } progress)
        {
            _replication.Receive(progress, reply);
            OnProgress(progress);
        }
    }

    public void Receive(HeartbeatReply reply)
    {
        if (reply.Round < _heartbeats.NextRound && RecordContact(reply.From) is { } progress)
        {
            _replication.OnHeartbeatReply(progress);
            _heartbeats.RecordReply(progress, reply.Round);

            // Also update the catch-up state on heartbeats. Otherwise, a learner whose last round was slow is never promoted in an idle
            // group.
            UpdateCatchUp(progress);
        }
    }

    public void Receive(SnapshotReply reply)
    {
        if (HasSent(reply.Position.Index) && RecordContact(reply.From) is { } progress)
        {
            _replication.Receive(progress, reply);
            OnProgress(progress);
        }
    }

    public void Send(SnapshotChunk chunk)
    {
        if (_replication.Find(chunk.To) is { } progress)
        {
            _replication.Send(progress, chunk);
        }
    }

    /// <summary>
    /// Aborts a snapshot transfer because the snapshot can't be read. The leader probes the follower again after its next reply.
    /// </summary>
    public void SnapshotUnavailable(ulong to)
    {
        if (_replication.Find(to) is { Mode: ProgressMode.Snapshot } progress)
        {
            progress.ProbeLater(_state.Now);
        }
    }

    /// <summary>Pauses replication to a follower after messages to it were lost.</summary>
    public void ReportUnreachable(ulong id)
    {
        if (_replication.Find(id) is { Mode: ProgressMode.Replicate } progress)
        {
            progress.ProbeLater(_state.Now);
        }
    }

    public void AdvanceCommit()
    {
        if (!CanStepDown && IsLeaving)
        {
            // Committing its own removal makes the leader step down, so wait until the client leases expire.
            return;
        }

        if (_log.Commit(Math.Min(_majority.Match(), _commitLimit)) && _state.AreMembersCommitted && IsLeaving)
        {
            Leave();
        }
        else if (_awaited > 0 && _state.Commit >= _awaited)
        {
            _awaited = 0;
            _heartbeats.Broadcast();
        }
    }

    /// <summary>
    /// Determines whether an index in a reply is within the leader's log. A reply with a higher index is invalid and is ignored.
    /// </summary>
    private bool HasSent(long index) => index <= _state.Log.Last.Index;

    private Progress? RecordContact(ulong from)
    {
        var progress = _replication.Find(from);
        if (progress is not null)
        {
            progress.Contact = _state.Now;
        }

        return progress;
    }

    private void OnProgress(Progress progress)
    {
        UpdateCatchUp(progress);
        if (progress.Id == _transfer.Target)
        {
            _transfer.Step(progress);
        }

        AdvanceCommit();
    }

    private void UpdateCatchUp(Progress progress) =>
        progress.CatchUp.Update(progress.Match, _state.Log.Last.Index, _state.Now, _state.Settings.ElectionTimeoutMinimum);

    /// <summary>
    /// Steps down after this node's removal is committed (Raft thesis 4.2.2). The leader first announces the commit and tells the most
    /// up-to-date voter to start an election.
    /// </summary>
    private void Leave()
    {
        _heartbeats.SendPeriodic();
        if (FindMostUpToDateVoter() is { } best)
        {
            _transfer.SendTimeoutNow(best.Id);
        }

        _roles.BecomeFollower(_state.Term, leader: 0);
    }

    /// <summary>
    /// Transfers leadership if the local disk has stalled for the maximum election timeout while the followers keep committing. Otherwise,
    /// unwritten entries would accumulate in memory.
    /// </summary>
    private void TransferIfDiskStalled()
    {
        if (_state.Commit > _state.Outbox.PersistedIndex && _preferred.LocalDiskLatency >= _state.Settings.ElectionTimeoutMaximum
            && FindMostUpToDateVoter() is { } best)
        {
            Transfer(best.Id);
        }
    }

    /// <summary>Returns the voting follower with the highest match index, or null if there are no other voters.</summary>
    private Progress? FindMostUpToDateVoter()
    {
        Progress? best = null;
        foreach (var progress in _replication.Followers)
        {
            if (progress.IsVoter && (best is null || progress.Match > best.Match))
            {
                best = progress;
            }
        }

        return best;
    }
}
