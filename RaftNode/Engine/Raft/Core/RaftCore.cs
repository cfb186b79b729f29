using System.Collections.Immutable;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Core.Roles;

namespace RaftNode.Raft.Core;

/// <summary>
/// Implements the Raft algorithm for one node as a state machine that has no clock, threads or sockets of its own. The host passes in
/// events and the current time, and then performs the resulting effects. This class isn't thread-safe.
/// </summary>
/// <remarks>
/// Leases depend on the clock that the host uses. The clock must be monotonic and must keep running while the process is paused. Ideally,
/// it also runs while the machine is suspended.
/// </remarks>
internal sealed class RaftCore
{
    private readonly RaftState _state;
    private readonly RoleManager _roles;
    private readonly VoteHandler _voting;
    private readonly FollowerHandler _follower;
    private readonly SnapshotReceiver _receiver;

    /// <summary>Initializes a node from its recovered state.</summary>
    /// <param name="id">The node ID.</param>
    /// <param name="settings">The timeouts and limits.</param>
    /// <param name="random">
    /// The source of randomness for election timeouts. The seed must be different for each node and after each restart.
    /// </param>
    /// <param name="disk">The reader for log entries that are no longer in memory.</param>
    /// <param name="recovered">The state recovered from disk.</param>
    /// <param name="now">The current time.</param>
    public RaftCore(ulong id, RaftSettings settings, Random random, ILogReader disk, RecoveredState recovered, TimeSpan now)
    {
        ArgumentOutOfRangeException.ThrowIfZero(id);
        settings.Validate();
        _state = new RaftState(id, settings, random, disk, recovered, now);
        _roles = new RoleManager(_state);
        _voting = new VoteHandler(_state, _roles);
        _follower = new FollowerHandler(_state, _roles);
        _receiver = new SnapshotReceiver(_state, _follower);
    }

    public ulong Id => _state.Id;

    public RaftRole Role => _state.Role;

    public long Term => _state.Term;

    /// <summary>Gets the ID of the current leader, or 0 if no leader is known.</summary>
    public ulong Leader => _state.Leader;

    /// <summary>
    /// Gets a value indicating whether this node is the leader and has committed an entry in its term. Before that, its commit index may
    /// not cover all entries that earlier leaders committed.
    /// </summary>
    public bool IsEstablishedLeader => _roles.Leadership?.IsEstablished == true;

    /// <summary>Gets a value indicating whether the current leader is known to have committed an entry in its term.</summary>
    public bool HasEstablishedLeader => Leader != 0 && Has(new LogPosition(Term, Commit));

    /// <summary>Gets a value indicating whether this node held a valid leader lease at the time of the last input.</summary>
    /// <remarks>The lease may have expired since then, so reads must use <see cref="Read(long, bool, TimeSpan)"/> instead.</remarks>
    public bool HasLease => _roles.Leadership?.HasLease == true;

    /// <summary>
    /// Gets a value indicating whether this node is the leader and must wait for client leases to expire before it can transfer leadership.
    /// See <see cref="GrantLease"/>.
    /// </summary>
    public bool HasClientLeases => _roles.Leadership is { CanStepDown: false };

    /// <summary>Gets the time when this node last received a message from a leader.</summary>
    public TimeSpan LeaderContact => _state.LeaderContact;

    /// <summary>
    /// Gets the last time when this follower had caught up with the leader's commit index, or null if it hasn't caught up since startup.
    /// The value has no meaning on a leader.
    /// </summary>
    public TimeSpan? CaughtUpAt => _state.CaughtUpAt;

    /// <summary>Gets the ID of the target of the current leadership transfer, or 0 if no transfer is in progress.</summary>
    public ulong TransferTarget => _roles.Leadership?.TransferTarget ?? 0;

    /// <summary>Gets the latest membership in the log. A membership takes effect before it is committed.</summary>
    public MemberSet Members => _state.Members;

    public bool AreMembersCommitted => _state.AreMembersCommitted;

    /// <summary>Gets the sorted IDs of the nodes whose removal has been committed.</summary>
    public ImmutableArray<ulong> Removed => _state.Removed;

    public long Commit => _state.Commit;

    public long Applied => _state.Applied;

    /// <summary>Gets the position of the last log entry, including entries that aren't persisted yet.</summary>
    public LogPosition Last => _state.Log.Last;

    /// <summary>Gets the total size of the log entries held in memory, in bytes.</summary>
    public long CachedBytes => _state.Log.CachedBytes;

    /// <summary>Gets the position immediately before the first entry in the log.</summary>
    public LogPosition LogStart => _state.Log.Start;

    /// <summary>Gets the metadata of the latest snapshot.</summary>
    public SnapshotMetadata Snapshot => _state.Snapshot;

    /// <summary>Returns the position of the entry at the specified index, or null if the index is outside the log.</summary>
    public LogPosition? GetPosition(long index) =>
        index >= _state.Log.Start.Index && index <= _state.Log.Last.Index ? _state.Log.GetPosition(index) : null;

    /// <summary>Gets the index of the last log entry that has been persisted to disk.</summary>
    public long PersistedIndex => _state.Outbox.PersistedIndex;

    /// <summary>
    /// Gets a value indicating whether this node has lost entries that it had acknowledged. The node doesn't vote or start elections until
    /// it has recovered them.
    /// </summary>
    public bool IsRepairing => _state.IsRepairing;

    /// <inheritdoc cref="RaftState.HasDiverged"/>
    public bool HasDiverged => _state.HasDiverged;

    /// <summary>
    /// Gets a value indicating whether a snapshot has been fully received and the host hasn't yet called <see cref="SnapshotInstalled"/> or
    /// <see cref="SnapshotFailed"/>.
    /// </summary>
    public bool IsLoading => _state.IsLoading;

    /// <summary>Gets the replication progress of the other nodes. The list is empty if this node isn't the leader.</summary>
    public IReadOnlyList<Progress> Progress => _roles.Leadership?.Others ?? [];

    /// <summary>
    /// Gets the number of messages that were dropped because they were addressed to another node or had this node's ID as the sender.
    /// </summary>
    public long MisdirectedMessages { get; private set; }

    /// <summary>Gets the time by which the host must next call <see cref="Tick"/>.</summary>
    public TimeSpan NextDeadline => _roles.Leadership?.Deadline ?? _state.ElectionDeadline;

    /// <summary>
    /// Determines whether the log contains an entry with the specified term and index, or starts immediately after that position.
    /// </summary>
    public bool Has(LogPosition position) => _state.Log.Has(position);

    /// <summary>Reads consecutive log entries from memory or disk, including uncommitted entries.</summary>
    /// <param name="first">The index of the first entry to read. The index must be in the log.</param>
    /// <param name="maxBytes">The maximum total size of the entries, in bytes. The first entry is returned even if it is larger.</param>
    /// <returns>The entries, or null if the first entry can't be read from disk.</returns>
    public LogEntry[]? Read(long first, long maxBytes) => _state.Log.Read(first, maxBytes);

    /// <summary>Returns the metadata for a snapshot whose last included entry is at the specified index.</summary>
    public SnapshotMetadata GetSnapshotMetadata(long index) => _state.GetSnapshotMetadata(index);

    /// <summary>Advances the clock and handles any expired timers.</summary>
    public void Tick(TimeSpan now)
    {
        _state.Now = ClampTime(now);
        if (_roles.Leadership is { } leadership)
        {
            leadership.Tick();
            return;
        }

        _roles.Reads.Expire();
        if (_state.Now >= _state.ElectionDeadline)
        {
            _roles.OnElectionTimeout();
        }
    }

    /// <summary>Handles a message from another node.</summary>
    /// <param name="message">The message.</param>
    /// <param name="now">
    /// The current time, measured after the message was read from the socket. An earlier time could let this node vote for a new leader
    /// before the sender's lease has expired.
    /// </param>
    public void Receive(RaftMessage message, TimeSpan now)
    {
        _state.Now = ClampTime(now);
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
            _roles.BecomeFollower(Term, leader: 0);
            _state.BeginRepair(HardState.Unreachable);
            return;
        }

        switch (message)
        {
            case AppendRequest request:
                _follower.Receive(request);
                break;
            case HeartbeatRequest request:
                _follower.Receive(request);
                break;
            case SnapshotRequest request:
                _receiver.Receive(request);
                break;
            case TransferRequest request:
                _follower.Receive(request);
                break;
            case PreVoteRequest request:
                _voting.Handle(request);
                break;
            case VoteRequest request:
                _voting.Handle(request);
                break;
            case ReadIndexRequest request:
                Receive(request);
                break;
            case PreVoteReply { IsGranted: true } reply:
                _roles.Election?.Receive(reply);
                break;
            default:
                ReceiveReply(message);
                break;
        }
    }

    /// <summary>
    /// Replicates the current log to all nodes immediately, skipping the batching delay for voters that aren't needed for a quorum.
    /// </summary>
    public void ExpediteReplication() => _roles.Leadership?.ExpediteReplication();

    /// <summary>Proposes a new log entry.</summary>
    /// <param name="payload">The contents of the entry. The caller must not modify the buffer afterward.</param>
    public Proposal Propose(ReadOnlyMemory<byte> payload) =>
        _roles.Leadership?.Propose(payload) ?? new Proposal(default, ProposalError.NotLeader);

    /// <summary>
    /// Proposes a membership change, which completes when its log entry is committed. A new node joins as a learner and is promoted
    /// automatically.
    /// </summary>
    public MembershipError ChangeMembers(MembershipChange change, out LogPosition position)
    {
        position = default;
        return _roles.Leadership?.Change(change, out position) ?? MembershipError.NotLeader;
    }

    /// <summary>Starts a leadership transfer to the specified node.</summary>
    public TransferError TransferTo(ulong target, TimeSpan now)
    {
        _state.Now = ClampTime(now);
        return _roles.Leadership?.Transfer(target) ?? TransferError.NotLeader;
    }

    /// <summary>
    /// Starts a linearizable read. The result is reported in <see cref="RaftEffects.Reads"/>, immediately if the leader lease can be used.
    /// </summary>
    /// <param name="token">The caller's identifier for the read.</param>
    /// <param name="mayUseLease">
    /// Whether the read can use the leader lease. Leases require that all clocks in the group run at about the same rate.
    /// </param>
    /// <param name="now">The current time, measured after the data was read. The lease must be valid at this time.</param>
    public void Read(long token, bool mayUseLease, TimeSpan now)
    {
        _state.Now = ClampTime(now);
        if (_roles.Leadership is { } leadership)
        {
            leadership.Read(token, mayUseLease);
        }
        else
        {
            _roles.Reads.Request(token);
        }
    }

    /// <summary>
    /// Grants a lease that guarantees that no other node becomes the leader for a period of time. Leadership transfers and the removal of
    /// this node wait until the lease expires.
    /// </summary>
    /// <returns>The granted duration, which can be shorter than requested, or zero if this node can't grant a lease now.</returns>
    public TimeSpan GrantLease(TimeSpan requested, TimeSpan now)
    {
        _state.Now = ClampTime(now);
        return _roles.Leadership?.GrantLease(requested) ?? TimeSpan.Zero;
    }

    /// <summary>
    /// Prevents the commit index from advancing past the specified index until the limit is raised or the term ends. Replication isn't
    /// affected.
    /// </summary>
    public void LimitCommit(long index) => _roles.Leadership?.LimitCommit(index);

    /// <summary>Reports that the specified <see cref="RaftEffects.Write"/> and all earlier writes have been persisted.</summary>
    public void ReportPersisted(long write)
    {
        _state.Outbox.ReportPersisted(write);
        _state.ReleaseMemory();
        _roles.Election?.CountVotes();
        _roles.Leadership?.AdvanceCommit();
    }

    /// <summary>Overrides the log cache size limit, <see cref="RaftSettings.CachedBytes"/>.</summary>
    public void LimitCache(long bytes) => _state.CacheLimit = bytes;

    /// <summary>Reports that the committed entries up to the specified index have been applied.</summary>
    public void ReportApplied(long index) => _state.RecordApplied(index);

    /// <summary>Reports that this node has persisted a snapshot that includes the entries up to the specified index.</summary>
    public void SnapshotTaken(long index) => _state.RecordSnapshot(index);

    /// <summary>Compacts the log up to the specified index. Entries that aren't yet persisted or covered by a snapshot are kept.</summary>
    /// <returns>The index up to which the caller can delete the log from disk.</returns>
    public long Compact(long index) => _state.Compact(index);

    /// <summary>Sends a snapshot chunk that the host has read in response to a request from the core.</summary>
    public void SendSnapshotChunk(SnapshotChunk chunk) => _roles.Leadership?.Send(chunk);

    /// <summary>
    /// Reports that a requested snapshot chunk can't be read. The leader probes the follower again to decide what to send.
    /// </summary>
    public void SnapshotUnavailable(ulong to) => _roles.Leadership?.SnapshotUnavailable(to);

    /// <summary>Reports that the received snapshot has been persisted and loaded.</summary>
    public void SnapshotInstalled(LogPosition position) => _receiver.OnInstalled(position);

    /// <summary>Reports that a received snapshot couldn't be stored or loaded. The node keeps its previous state.</summary>
    public void SnapshotFailed(LogPosition position) => _receiver.OnFailed(position);

    /// <summary>Reports that messages to a node were dropped or that the connection to the node was lost.</summary>
    public void ReportUnreachable(ulong id) => _roles.Leadership?.ReportUnreachable(id);

    /// <summary>
    /// Reports that a node's port is closed, which indicates that its process has exited. If the node was the leader, this follower
    /// shortens its election timeout.
    /// </summary>
    public void ReportExited(ulong id)
    {
        if (Role == RaftRole.Follower && id == Leader)
        {
            _state.ShortenElectionTimeout();
        }
    }

    /// <summary>Returns the work that has accumulated since the previous call. The result is valid until the next call.</summary>
    public RaftEffects TakeEffects()
    {
        _roles.Leadership?.Flush();
        return _state.Outbox.Take(_state.Log.Last.Index);
    }

    private TimeSpan ClampTime(TimeSpan now) => now > _state.Now ? now : _state.Now;

    /// <summary>
    /// Determines whether a message shows that this node was restored from an outdated disk. This is the case when the only voter in a
    /// group receives a message from an unknown leader.
    /// </summary>
    /// <remarks>
    /// No node can join without the only voter, so the disk must be a copy from before the group grew. This node may then have committed
    /// entries that the group doesn't have. The commit index can't rule that out, because a restart resets it.
    /// </remarks>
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
            // Ignore the higher term if the reply comes from a node that has been removed from the group.
            if (Members.Contains(reply.From))
            {
                _roles.ObserveTerm(reply.Term);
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
                _roles.Election?.Receive(vote);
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
