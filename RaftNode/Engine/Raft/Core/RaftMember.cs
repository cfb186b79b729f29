using System.Collections.Immutable;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Core.Roles;

namespace RaftNode.Raft.Core;

/// <summary>
/// A member of a Raft group as a pure state machine, without a clock, thread, file or socket. Its owner passes in events and the time,
/// takes the effects after one input or many, and carries them out. One thread uses it at a time.
/// </summary>
/// <remarks>
/// Times are those of a clock that never goes back, that goes on while the process is stopped, and best also while the machine sleeps:
/// leases depend on it.
/// </remarks>
internal sealed class RaftMember
{
    private readonly MemberState _state;
    private readonly RoleSwitch _roles;
    private readonly Voting _voting;
    private readonly Following _following;
    private readonly SnapshotReceiver _receiver;

    /// <summary>Starts a member.</summary>
    /// <param name="id">The member's id.</param>
    /// <param name="settings">Times and limits.</param>
    /// <param name="random">Spreads elections; two members, or two runs of one, must not have the same seed.</param>
    /// <param name="disk">Reads entries that have left memory.</param>
    /// <param name="recovered">The state that the member had on disk.</param>
    /// <param name="now">The time.</param>
    public RaftMember(ulong id, RaftSettings settings, Random random, ILogReader disk, RecoveredState recovered, TimeSpan now)
    {
        ArgumentOutOfRangeException.ThrowIfZero(id);
        settings.Validate();
        _state = new MemberState(id, settings, random, disk, recovered, now);
        _roles = new RoleSwitch(_state);
        _voting = new Voting(_state, _roles);
        _following = new Following(_state, _roles);
        _receiver = new SnapshotReceiver(_state, _following);
    }

    public ulong Id => _state.Id;

    public RaftRole Role => _state.Role;

    public long Term => _state.Term;

    /// <summary>The id of the leader as far as this member knows; 0 is unknown.</summary>
    public ulong Leader => _state.Leader;

    /// <summary>
    /// Whether it leads and has committed an entry of its term. Only then do its applied entries include all that were ever committed.
    /// </summary>
    public bool IsEstablishedLeader => _roles.Leadership?.IsEstablished == true;

    /// <summary>Whether the leader, this member or another one, is known to have committed an entry of its term.</summary>
    public bool HasEstablishedLeader => Leader != 0 && Has(new LogPosition(Term, Commit));

    /// <summary>
    /// Whether it leads, and no other member can have been elected up to the time of the last input. That time is past, so a read has to
    /// use <see cref="Read(long, bool, TimeSpan)"/>.
    /// </summary>
    public bool HasLease => _roles.Leadership?.HasLease == true;

    /// <summary>Whether it leads, and may not hand over yet because of a <see cref="Promise"/>.</summary>
    public bool IsBoundByPromise => _roles.Leadership is { MayYield: false };

    /// <summary>The time of the last message from a leader.</summary>
    public TimeSpan LeaderContact => _state.LeaderContact;

    /// <summary>
    /// The last time at which this member had committed as much as the leader; null if unknown since the start. It has no meaning on a
    /// leader.
    /// </summary>
    public TimeSpan? CaughtUpAt => _state.CaughtUpAt;

    /// <summary>The id of the member to which it is handing over; 0 for none.</summary>
    public ulong TransferTarget => _roles.Leadership?.TransferTarget ?? 0;

    /// <summary>The members that count now, committed or not.</summary>
    public MemberSet Members => _state.Members;

    public bool AreMembersCommitted => _state.AreMembersCommitted;

    /// <summary>The ids of former members whose removal is committed, ordered.</summary>
    public ImmutableArray<ulong> Removed => _state.Removed;

    public long Commit => _state.Commit;

    public long Applied => _state.Applied;

    /// <summary>The end of the log, on disk or not.</summary>
    public LogPosition Last => _state.Log.Last;

    /// <summary>The size of the entries of the log that are in memory, in bytes.</summary>
    public long CachedBytes => _state.Log.CachedBytes;

    /// <summary>The position before the first entry of the log.</summary>
    public LogPosition LogStart => _state.Log.Start;

    /// <summary>The content of the latest snapshot.</summary>
    public SnapshotContent Snapshot => _state.Snapshot;

    /// <summary>The position of the entry at this index, or null when the log does not have it.</summary>
    public LogPosition? PositionOf(long index) =>
        index >= _state.Log.Start.Index && index <= _state.Log.Last.Index ? _state.Log.PositionOf(index) : null;

    /// <summary>The index up to which the log is on disk.</summary>
    public long PersistedIndex => _state.Outbox.PersistedIndex;

    /// <summary>Whether damage took entries that it had acknowledged, so that it neither votes nor campaigns.</summary>
    public bool IsRepairing => _state.IsRepairing;

    /// <inheritdoc cref="MemberState.HasDiverged"/>
    public bool HasDiverged => _state.HasDiverged;

    /// <summary>Whether a snapshot is complete and waits for <see cref="SnapshotInstalled"/> or <see cref="SnapshotFailed"/>.</summary>
    public bool IsLoading => _state.IsLoading;

    /// <summary>The progress of the other members as the leader knows it; empty elsewhere.</summary>
    public IReadOnlyList<Progress> Progress => _roles.Leadership?.Others ?? [];

    /// <summary>Messages for another member that came here (J11).</summary>
    public long MisdirectedMessages { get; private set; }

    /// <summary>The latest time at which <see cref="Tick"/> is to be called.</summary>
    public TimeSpan NextDeadline => _roles.Leadership?.Deadline ?? _state.ElectionDeadline;

    /// <summary>Whether the log has an entry at this very position, or begins right after it.</summary>
    public bool Has(LogPosition position) => _state.Log.Has(position);

    /// <summary>Entries of the log that follow each other, committed or not, from memory or from the disk.</summary>
    /// <param name="first">The index of the first, which the log has.</param>
    /// <param name="maxBytes">The most bytes of entries: it ends before the entry that would exceed them, but not before the first.</param>
    /// <returns>Null when the disk should have the first and does not give it.</returns>
    public LogEntry[]? Read(long first, long maxBytes) => _state.Log.Read(first, maxBytes);

    /// <summary>Returns the content of a snapshot that is taken after the entry at an index of the log.</summary>
    public SnapshotContent ContentAt(long index) => _state.ContentAt(index);

    /// <summary>Handles the timers that are due.</summary>
    public void Tick(TimeSpan now)
    {
        _state.Now = Later(now);
        if (_roles.Leadership is { } leadership)
        {
            leadership.Tick();
            return;
        }

        _roles.Reads.Expire();
        if (_state.Now >= _state.ElectionDeadline)
        {
            _roles.ElectionTimeout();
        }
    }

    /// <summary>A message came.</summary>
    /// <param name="message">The message.</param>
    /// <param name="now">
    /// The time, taken after the message was read from its socket: an earlier one would let this member help another leader before the
    /// lease of the sender has ended.
    /// </param>
    public void Receive(RaftMessage message, TimeSpan now)
    {
        _state.Now = Later(now);
        if (message.To != Id || message.From == Id)
        {
            MisdirectedMessages++;
            return;
        }

        if (!message.IsPlausible(Term) || HasDiverged)
        {
            return;
        }

        if (RevealsOutdatedDisk(message))
        {
            _roles.Follow(Term, leader: 0);
            _state.BeginRepair(HardState.Unreachable);
            return;
        }

        switch (message)
        {
            case AppendRequest request:
                _following.Receive(request);
                break;
            case HeartbeatRequest request:
                _following.Receive(request);
                break;
            case SnapshotRequest request:
                _receiver.Receive(request);
                break;
            case TransferRequest request:
                _following.Receive(request);
                break;
            case PreVoteRequest request:
                _voting.Answer(request);
                break;
            case VoteRequest request:
                _voting.Answer(request);
                break;
            case ReadIndexRequest request:
                Receive(request);
                break;
            case PreVoteReply { IsGranted: true } reply:
                _roles.Current?.Receive(reply);
                break;
            default:
                ReceiveReply(message);
                break;
        }
    }

    /// <summary>Sends the present log to all members without delay, spare voters included, so that they execute it soon.</summary>
    public void HastenAll() => _roles.Leadership?.HastenAll();

    /// <summary>Proposes an entry.</summary>
    /// <param name="payload">The bytes of the entry. The caller must not change them afterwards.</param>
    public Proposal Propose(ReadOnlyMemory<byte> payload) =>
        _roles.Leadership?.Propose(payload) ?? new Proposal(default, ProposalRefusal.NotLeader);

    /// <summary>Proposes a change of members, which is done when its entry commits. A new member is promoted automatically.</summary>
    public ChangeRefusal ChangeMembers(MembersChange change, out LogPosition position)
    {
        position = default;
        return _roles.Leadership?.Change(change, out position) ?? ChangeRefusal.NotLeader;
    }

    /// <summary>Hands the leadership over.</summary>
    public TransferRefusal TransferTo(ulong target, TimeSpan now)
    {
        _state.Now = Later(now);
        return _roles.Leadership?.Transfer(target) ?? TransferRefusal.NotLeader;
    }

    /// <summary>Begins a linearizable read. Its outcome appears in <see cref="RaftEffects.Reads"/>, at once under a lease.</summary>
    /// <param name="token">The caller's number for it.</param>
    /// <param name="mayUseLease">Whether the clocks of the group may be trusted to run about equally fast.</param>
    /// <param name="now">The time, taken after the state was read: under a lease it is the time for which the read is right.</param>
    public void Read(long token, bool mayUseLease, TimeSpan now)
    {
        _state.Now = Later(now);
        if (_roles.Leadership is { } leadership)
        {
            leadership.Read(token, mayUseLease);
        }
        else
        {
            _roles.Reads.Ask(token);
        }
    }

    /// <summary>Promises that no other member leads for a while. Transfers and this member's removal wait until that is over.</summary>
    /// <returns>The promised time: at most the wanted one, and zero if this member cannot promise anything now.</returns>
    public TimeSpan Promise(TimeSpan wanted, TimeSpan now)
    {
        _state.Now = Later(now);
        return _roles.Leadership?.Promise(wanted) ?? TimeSpan.Zero;
    }

    /// <summary>Commits no entry after an index, until the limit is raised or the term ends. Entries are replicated as ever.</summary>
    public void LimitCommit(long index) => _roles.Leadership?.LimitCommit(index);

    /// <summary>A write, <see cref="RaftEffects.Write"/>, and all before it are on disk.</summary>
    public void Persisted(long write)
    {
        _state.Outbox.Persisted(write);
        _state.ReleaseMemory();
        _roles.Current?.Count();
        _roles.Leadership?.AdvanceCommit();
    }

    /// <summary>Changes <see cref="RaftSettings.CachedBytes"/>.</summary>
    public void LimitCache(long bytes) => _state.CacheLimit = bytes;

    /// <summary>The committed entries up to this index are applied.</summary>
    public void NoteApplied(long index) => _state.NoteApplied(index);

    /// <summary>This member's own snapshot of the state after this entry is on disk.</summary>
    public void SnapshotTaken(long index) => _state.NoteSnapshot(index);

    /// <summary>Lets entries up to this one go, as far as the snapshot has them and they are on disk.</summary>
    /// <returns>The index up to which the caller may drop the log from the disk.</returns>
    public long Compact(long index) => _state.Compact(index);

    /// <summary>Sends a part of a snapshot that was wanted.</summary>
    public void SendSnapshotPart(SnapshotPart part) => _roles.Leadership?.Send(part);

    /// <summary>Reports that a wanted part cannot be read. The leader decides again what to send to that member.</summary>
    public void SnapshotUnavailable(ulong to) => _roles.Leadership?.SnapshotUnavailable(to);

    /// <summary>Reports that the received snapshot is on disk and loaded.</summary>
    public void SnapshotInstalled(LogPosition position) => _receiver.Installed(position);

    /// <summary>Reports that a received snapshot could not be stored or loaded. The state is unchanged.</summary>
    public void SnapshotFailed(LogPosition position) => _receiver.Failed(position);

    /// <summary>Messages to a member were dropped, or its connection broke.</summary>
    public void Unreachable(ulong id) => _roles.Leadership?.Unreachable(id);

    /// <summary>Reports that a member's process has ended, as its closed port shows. Followers need not wait for such a leader.</summary>
    public void Gone(ulong id)
    {
        if (Role == RaftRole.Follower && id == Leader)
        {
            _state.HastenElection();
        }
    }

    /// <summary>Returns the work that is to be done now, after any number of inputs. It is valid until the next call.</summary>
    public RaftEffects TakeEffects()
    {
        _roles.Leadership?.Flush();
        return _state.Outbox.Take(_state.Log.Last.Index);
    }

    private TimeSpan Later(TimeSpan now) => now > _state.Now ? now : _state.Now;

    /// <summary>
    /// Whether a sole voter hears from a leader that it has never known. No node can join without it, so its disk must be a copy from
    /// before the group grew, and it may have committed entries that the group doesn't have. The commit index can't rule that out, because
    /// a restart resets it.
    /// </summary>
    private bool RevealsOutdatedDisk(RaftMessage message) =>
        message is HeartbeatRequest or AppendRequest or SnapshotRequest && Members.VoterCount == 1 && Members.IsVoter(Id)
        && !Members.IsTaken(message.From) && (Role == RaftRole.Leader || (Leader == 0 && !IsRepairing));

    private void Receive(ReadIndexRequest request)
    {
        if (_roles.Leadership is { } leadership && request.Term <= Term)
        {
            leadership.Read(request);
        }
        else
        {
            _state.Outbox.Send(new ReadIndexReply(Id, request.From, Term, request.Number, IsConfirmed: false, Index: 0));
        }
    }

    private void ReceiveReply(RaftMessage reply)
    {
        if (reply.Term > Term)
        {
            // A former member's term is none of this group's (B2).
            if (Members.Contains(reply.From))
            {
                _roles.LearnTerm(reply.Term);
            }
        }
        else if (reply.Term == Term)
        {
            Dispatch(reply);
        }
    }

    private void Dispatch(RaftMessage reply)
    {
        switch (reply)
        {
            case VoteReply vote:
                _roles.Current?.Receive(vote);
                break;
            case ReadIndexReply read:
                _roles.Reads.Receive(read);
                break;
            case AppendReply append:
                _roles.Leadership?.Receive(append);
                break;
            case HeartbeatReply heartbeat:
                _roles.Leadership?.Receive(heartbeat);
                break;
            case SnapshotReply snapshot:
                _roles.Leadership?.Receive(snapshot);
                break;
            default:
                break;
        }
    }
}
