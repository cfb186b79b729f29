using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Implements the leader role for a single term.</summary>
internal sealed class Leadership
{
    private readonly MemberState _state;
    private readonly RoleSwitch _roles;
    private readonly LeaderLog _log;
    private readonly Replication _replication;
    private readonly Majority _majority;
    private readonly FirstVoters _first;
    private readonly Heartbeats _heartbeats;
    private readonly LeaderPromise _promise;
    private readonly LeadershipTransfer _transfer;
    private readonly MemberChanges _changes;

    /// <summary>The index whose commit must be announced to all followers immediately, or 0 if there is none.</summary>
    private long _awaited;
    private long _commitLimit = long.MaxValue;

    /// <summary>
    /// A higher term reported by another node, or 0 if there is none. The leader steps down to this term after its client leases expire.
    /// </summary>
    private long _laterTerm;

    public Leadership(MemberState state, RoleSwitch roles)
    {
        _state = state;
        _roles = roles;
        _log = new LeaderLog(state);
        _replication = new Replication(state);
        _majority = new Majority(state, _replication.Others);
        _first = new FirstVoters(state, _replication.Others);
        _heartbeats = new Heartbeats(state, _replication.Others, _majority);
        _promise = new LeaderPromise(state);
        _transfer = new LeadershipTransfer(state, _promise);
        _changes = new MemberChanges(state, _log, _replication);
    }

    public bool IsEstablished => _log.IsEstablished;

    /// <summary>Gets the ID of the leadership transfer target, or 0 if no transfer is in progress.</summary>
    public ulong TransferTarget => _transfer.Target;

    public TimeSpan Deadline => _replication.Deadline < _heartbeats.Deadline ? _replication.Deadline : _heartbeats.Deadline;

    public IReadOnlyList<Progress> Others => _replication.Others;

    /// <summary>
    /// Gets a value indicating whether the leader lease is valid, which guarantees that no other leader has been elected.
    /// </summary>
    public bool HasLease => _transfer is { Target: 0, HasAsked: false } && _heartbeats.IsFresh;

    public bool MayYield => _promise.MayYield;

    /// <summary>Gets a value indicating whether the latest membership no longer lists this node as a voter.</summary>
    private bool IsLeaving => !_state.Members.IsVoter(_state.Id);

    public void Begin()
    {
        _replication.TakeMembers(_state.Members);
        _log.Begin();

        // Announce the first commit of the term to the followers immediately, because RAFT.TRANSFER_LEADER waits for it.
        _awaited = _state.Log.Last.Index;
        _heartbeats.BeginTimed();
    }

    /// <summary>Cleans up when the leader steps down. Rejects pending reads and ends any leadership transfer.</summary>
    public void End()
    {
        _heartbeats.Reads.RefuseAll();
        _transfer.End();
        _state.Replicated = long.MaxValue;
    }

    public Proposal Propose(ReadOnlyMemory<byte> payload)
    {
        if (_transfer.Target != 0)
        {
            return new Proposal(default, ProposalRefusal.Transferring);
        }

        return _log.HasRoom(payload.Length)
            ? new Proposal(_log.Append(EntryKind.Data, payload), ProposalRefusal.None)
            : new Proposal(default, ProposalRefusal.TooMuchInFlight);
    }

    public ChangeRefusal Change(MembersChange change, out LogPosition position)
    {
        position = default;
        return _transfer.Target != 0 ? ChangeRefusal.Transferring : _changes.Change(change, out position);
    }

    public TransferRefusal Transfer(ulong target)
    {
        if (_transfer.Target != 0)
        {
            return TransferRefusal.InProgress;
        }

        if (_replication.Find(target) is not { IsVoter: true } progress)
        {
            return TransferRefusal.NoOtherVoter;
        }

        _transfer.Begin(target);
        _transfer.Step(progress);
        return TransferRefusal.None;
    }

    /// <inheritdoc cref="RaftMember.Promise"/>
    public TimeSpan Promise(TimeSpan wanted)
    {
        var isStaying = _transfer.Target == 0 && _laterTerm == 0 && !IsLeaving && _state.Settings.Leases.MayPromise(_transfer.HasAsked);
        return isStaying && _heartbeats.IsFresh ? _promise.Extend(wanted, _heartbeats.FreshFor) : TimeSpan.Zero;
    }

    /// <inheritdoc cref="RaftMember.LimitCommit"/>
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
    public void LearnTerm(long term)
    {
        _laterTerm = Math.Max(_laterTerm, term);
        if (MayYield)
        {
            _roles.Follow(_laterTerm, leader: 0);
        }
    }

    /// <summary>Starts a linearizable read on the leader.</summary>
    public void Read(long token, bool mayUseLease)
    {
        // Reads must wait until the first entry of this term is applied, because that entry commits the entries from earlier terms.
        var index = Math.Max(_state.Commit, _log.Start);
        if (mayUseLease && HasLease)
        {
            _state.Outbox.Filling.Reads.Add(new ReadOutcome(token, IsConfirmed: true, index));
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
            _replication.Find(request.From)?.IsWaitedFor = true;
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
    public void HastenAll()
    {
        _replication.Others.ForEach(static progress => progress.IsWaitedFor = true);
        _awaited = _state.Log.Last.Index;
    }

    /// <summary>Handles the leader's expired timers.</summary>
    public void Tick()
    {
        if (_laterTerm != 0 && MayYield)
        {
            _roles.Follow(_laterTerm, leader: 0);
            return;
        }

        if (_state.Now - _majority.Contact() >= _state.Settings.ElectionTimeoutMaximum)
        {
            // Step down after losing contact with a quorum, because another leader may have been elected (CheckQuorum, Raft thesis 6.2).
            _roles.Follow(_state.Term, leader: 0);
            return;
        }

        if (_state.Now < _heartbeats.Deadline)
        {
            return;
        }

        _heartbeats.BeginTimed();
        foreach (var progress in _replication.Others)
        {
            _replication.AskAgain(progress);
        }

        _transfer.Step(_replication.Find(_transfer.Target));
        if (_transfer.Target == 0)
        {
            _changes.Promote();
            LeaveToWhoCanWrite();
        }

        if (IsLeaving)
        {
            AdvanceCommit();
        }
    }

    /// <summary>Sends the heartbeats and entries that have become due since the previous call.</summary>
    public void Flush()
    {
        _first.Choose(isEachNeeded: _transfer.Target != 0);
        _heartbeats.BeginForReads();
        _replication.Send();
    }

    public void Receive(AppendReply reply)
    {
        if (HasSent(reply.Index) && Hear(reply.From) is { } progress)
        {
            _replication.Receive(progress, reply);
            NoteProgress(progress);
        }
    }

    public void Receive(HeartbeatReply reply)
    {
        if (reply.Round < _heartbeats.NextRound && Hear(reply.From) is { } progress)
        {
            _replication.IsThere(progress);
            _heartbeats.Answered(progress, reply.Round);

            // Also update the catch-up state on heartbeats. Otherwise, a learner whose last round was slow is never promoted in an idle
            // group.
            NoteCatchUp(progress);
        }
    }

    public void Receive(SnapshotReply reply)
    {
        if (HasSent(reply.Position.Index) && Hear(reply.From) is { } progress)
        {
            _replication.Receive(progress, reply);
            NoteProgress(progress);
        }
    }

    public void Send(SnapshotPart part)
    {
        if (_replication.Find(part.To) is { } progress)
        {
            _replication.Send(progress, part);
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
    public void Unreachable(ulong id)
    {
        if (_replication.Find(id) is { Mode: ProgressMode.Replicate } progress)
        {
            progress.ProbeLater(_state.Now);
        }
    }

    public void AdvanceCommit()
    {
        if (!MayYield && IsLeaving)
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
            _heartbeats.TellAll();
        }
    }

    /// <summary>
    /// Determines whether an index in a reply is within the leader's log. A reply with a higher index is invalid and is ignored.
    /// </summary>
    private bool HasSent(long index) => index <= _state.Log.Last.Index;

    private Progress? Hear(ulong from)
    {
        var progress = _replication.Find(from);
        if (progress is not null)
        {
            progress.Contact = _state.Now;
        }

        return progress;
    }

    private void NoteProgress(Progress progress)
    {
        NoteCatchUp(progress);
        if (progress.Id == _transfer.Target)
        {
            _transfer.Step(progress);
        }

        AdvanceCommit();
    }

    private void NoteCatchUp(Progress progress) =>
        progress.CatchUp.Note(progress.Match, _state.Log.Last.Index, _state.Now, _state.Settings.ElectionTimeoutMinimum);

    /// <summary>
    /// Steps down after this node's removal is committed (Raft thesis 4.2.2). The leader first announces the commit and tells the most
    /// up-to-date voter to start an election.
    /// </summary>
    private void Leave()
    {
        _heartbeats.BeginTimed();
        if (Furthest() is { } best)
        {
            _transfer.Ask(best.Id);
        }

        _roles.Follow(_state.Term, leader: 0);
    }

    /// <summary>
    /// Transfers leadership if the local disk has stalled for the maximum election timeout while the followers keep committing. Otherwise,
    /// unwritten entries would accumulate in memory.
    /// </summary>
    private void LeaveToWhoCanWrite()
    {
        if (_state.Commit > _state.Outbox.PersistedIndex && _first.OwnDiskTime >= _state.Settings.ElectionTimeoutMaximum
            && Furthest() is { } best)
        {
            Transfer(best.Id);
        }
    }

    /// <summary>Returns the voting follower with the highest match index, or null if there are no other voters.</summary>
    private Progress? Furthest()
    {
        Progress? best = null;
        foreach (var progress in _replication.Others)
        {
            if (progress.IsVoter && (best is null || progress.Match > best.Match))
            {
                best = progress;
            }
        }

        return best;
    }
}
