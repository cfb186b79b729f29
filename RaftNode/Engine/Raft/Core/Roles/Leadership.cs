using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>The leader's part in its term.</summary>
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

    /// <summary>The last entry whose execution by all members is awaited; 0 for none.</summary>
    private long _awaited;
    private long _commitLimit = long.MaxValue;

    /// <summary>A later term of another member, which this one takes once its promise has ended; 0 for none.</summary>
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

    /// <summary>The target of the transfer; 0 for none.</summary>
    public ulong TransferTarget => _transfer.Target;

    public TimeSpan Deadline => _replication.Deadline < _heartbeats.Deadline ? _replication.Deadline : _heartbeats.Deadline;

    public IReadOnlyList<Progress> Others => _replication.Others;

    /// <summary>Whether no other leader can have been elected until now.</summary>
    public bool HasLease => _transfer is { Target: 0, HasAsked: false } && _heartbeats.IsFresh;

    public bool MayYield => _promise.MayYield;

    /// <summary>Whether the log has this member's removal.</summary>
    private bool IsLeaving => !_state.Members.IsVoter(_state.Id);

    public void Begin()
    {
        _replication.TakeMembers(_state.Members);
        _log.Begin();

        // Followers learn of the first commit at once: RAFT.TRANSFER_LEADER waits for it.
        _awaited = _state.Log.Last.Index;
        _heartbeats.BeginTimed();
    }

    /// <summary>Ends the leadership: refuses the waiting reads and ends any transfer.</summary>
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

    /// <summary>Steps down for a later term, as soon as the promise allows it.</summary>
    public void LearnTerm(long term)
    {
        _laterTerm = Math.Max(_laterTerm, term);
        if (MayYield)
        {
            _roles.Follow(_laterTerm, leader: 0);
        }
    }

    /// <summary>Takes a read of this member.</summary>
    public void Read(long token, bool mayUseLease)
    {
        // The term's first entry commits those of earlier terms, so no read may run before it is applied.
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

    /// <summary>Takes a follower's read. The answer has an index that is already committed.</summary>
    public void Read(ReadIndexRequest request)
    {
        if (IsEstablished)
        {
            // The follower needs the committed entries and the commit index without delay.
            _replication.Find(request.From)?.IsWaitedFor = true;
            _heartbeats.Reads.Add(request.From, request.Number, _heartbeats.NextRound, _state.Commit);
        }
        else
        {
            _state.Outbox.Send(new ReadIndexReply(_state.Id, request.From, _state.Term, request.Number, IsConfirmed: false, Index: 0));
        }
    }

    /// <summary>Sends the log to all members at once, and its commit too, because a client waits until all have executed it.</summary>
    public void HastenAll()
    {
        _replication.Others.ForEach(static progress => progress.IsWaitedFor = true);
        _awaited = _state.Log.Last.Index;
    }

    /// <summary>Handles the timers that are due.</summary>
    public void Tick()
    {
        if (_laterTerm != 0 && MayYield)
        {
            _roles.Follow(_laterTerm, leader: 0);
            return;
        }

        if (_state.Now - _majority.Contact() >= _state.Settings.ElectionTimeoutMaximum)
        {
            // Others may have elected another leader, and clients should ask elsewhere (check-quorum, Raft thesis 6.2).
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

    /// <summary>Sends the messages for all inputs since the last call.</summary>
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

            // An idle group sends no acknowledgements, so a learner whose last round was slow would never be promoted.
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

    /// <summary>Gives up a snapshot that cannot be read. The member's next answer decides what is sent instead.</summary>
    public void SnapshotUnavailable(ulong to)
    {
        if (_replication.Find(to) is { Mode: ProgressMode.Snapshot } progress)
        {
            progress.ProbeLater(_state.Now);
        }
    }

    /// <summary>Messages to this member were lost.</summary>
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
            // The commit of the removal ends the lead, so it waits for the end of the promise.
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

    /// <summary>Whether a member can answer for this index. An answer for more than was sent is broken, and is ignored.</summary>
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
    /// Steps down once this member's removal is committed (Raft thesis 4.2.2). The others learn of the commit, and the member with the
    /// longest log is asked to lead.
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
    /// Hands over when this member's disk has stalled for the longest election timeout while the others commit without it. Unwritten
    /// entries would otherwise fill its memory.
    /// </summary>
    private void LeaveToWhoCanWrite()
    {
        if (_state.Commit > _state.Outbox.PersistedIndex && _first.OwnDiskTime >= _state.Settings.ElectionTimeoutMaximum
            && Furthest() is { } best)
        {
            Transfer(best.Id);
        }
    }

    /// <summary>Returns the other voter with the longest log, or null.</summary>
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
