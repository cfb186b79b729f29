using System.Collections.Immutable;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Holds the Raft state that is shared by all roles, including the log, the term, the commit index and the timers.</summary>
internal sealed class RaftState
{
    private readonly Random _random;
    private readonly MembershipHistory _history = new();

    /// <summary>The highest commit index received from any leader. It can be ahead of the local log.</summary>
    private long _leaderCommit;

    /// <summary>The time after which messages from the leader are considered current rather than delayed by a pause.</summary>
    private TimeSpan _messagesCurrentFrom;

    public RaftState(ulong id, RaftSettings settings, Random random, ILogReader disk, RecoveredState recovered, TimeSpan now)
    {
        Id = id;
        Settings = settings;
        _random = random;
        Now = now;
        CacheLimit = settings.CachedBytes;
        Log = new RaftLog(disk);
        Snapshot = recovered.Snapshot;
        Commit = Applied = Verified = Snapshot.Position.Index;
        Recover(recovered);

        // Start with leader stickiness active, because a leader's lease may depend on a reply that this node sent before it restarted.
        LeaderContact = now;
        RestartElectionTimer();
        if (Members.VoterCount == 1 && Members.IsVoter(id))
        {
            // The only voter can start an election early, but must wait in case a removed leader still holds a lease.
            // A newly bootstrapped group has never had a leader, so it doesn't need to wait at all.
            ShortenElectionTimeout();
            ElectionDeadline = Term == RecoveredState.BootstrapTerm ? now : ElectionDeadline;
        }
    }

    public ulong Id { get; }

    public RaftSettings Settings { get; }

    public RaftLog Log { get; }

    public Outbox Outbox { get; } = new();

    /// <summary>Gets or sets the time of the input that is being processed.</summary>
    public TimeSpan Now { get; set; }

    public HardState HardState { get; private set; }

    public long Term => HardState.Term;

    public RaftRole Role { get; private set; }

    /// <summary>Gets the ID of the leader for the current term, or 0 if no leader is known.</summary>
    public ulong Leader { get; private set; }

    /// <summary>Gets the time when this node last received a message from a leader.</summary>
    public TimeSpan LeaderContact { get; private set; }

    /// <summary>
    /// Gets a value indicating whether leader stickiness is active. While it is active, the leader's lease may depend on this node, so the
    /// node rejects vote requests from other candidates.
    /// </summary>
    public bool IsLeaderSticky => Now - LeaderContact < Settings.LeaderStickiness;

    /// <summary>
    /// Gets the last time when this node had caught up with the leader's commit index, or null if it hasn't caught up since startup.
    /// </summary>
    public TimeSpan? CaughtUpAt { get; private set; }

    /// <summary>Gets the time at which the election timer expires.</summary>
    public TimeSpan ElectionDeadline { get; private set; }

    /// <summary>Gets the commit index.</summary>
    public long Commit { get; private set; }

    /// <summary>Gets the time when the commit index last advanced.</summary>
    public TimeSpan CommittedAt { get; private set; }

    /// <summary>Gets the index of the last entry applied to the state machine.</summary>
    public long Applied { get; private set; }

    /// <summary>Gets the highest index up to which the local log is known to match the current leader's log.</summary>
    public long Verified { get; private set; }

    /// <summary>Gets the metadata of the latest snapshot.</summary>
    public SnapshotMetadata Snapshot { get; private set; }

    /// <summary>Gets the membership that is currently in effect.</summary>
    public MemberSet Members => _history.Current;

    /// <summary>Gets a value indicating whether the current membership is committed.</summary>
    public bool AreMembersCommitted => _history.CurrentIndex <= Commit;

    /// <summary>Gets the sorted IDs of the nodes whose removal has been committed.</summary>
    public ImmutableArray<ulong> Removed => _history.At(Commit).Retired;

    /// <summary>
    /// Gets or sets a value indicating whether a received snapshot is being loaded. The commit index doesn't advance during the load.
    /// </summary>
    public bool IsLoading { get; set; }

    /// <summary>Gets a value indicating whether this node has lost acknowledged entries and hasn't yet recovered them.</summary>
    public bool IsRepairing => HardState.RepairTarget != LogPosition.Origin;

    /// <summary>
    /// Gets a value indicating whether this node was restored from an outdated disk and ran as a separate single-voter group. Its log may
    /// have diverged and can't be repaired.
    /// </summary>
    public bool HasDiverged => HardState.RepairTarget == HardState.Unreachable;

    /// <summary>
    /// Gets or sets the maximum size of the in-memory log cache, in bytes. Only committed, persisted entries are evicted to meet the limit.
    /// </summary>
    public long CacheLimit { get; set; }

    /// <summary>
    /// Gets or sets the highest index that the leader no longer needs in memory for replication. The value is <see cref="long.MaxValue"/>
    /// in other roles.
    /// </summary>
    public long Replicated { get; set; } = long.MaxValue;

    /// <summary>
    /// Stops this node from voting and starting elections until its log reaches the specified position. Called when acknowledged entries
    /// are missing.
    /// </summary>
    public void BeginRepair(LogPosition repairTarget) => Save(HardState with { RepairTarget = repairTarget });

    /// <summary>Restarts the election timer with a random timeout.</summary>
    public void RestartElectionTimer() =>
        ElectionDeadline = Now + RandomBetween(Settings.ElectionTimeoutMinimum, Settings.ElectionTimeoutMaximum);

    /// <summary>
    /// Restarts the election timer with a shorter timeout for an election in progress. The leader has already timed out, so a failed
    /// election can be retried sooner.
    /// </summary>
    public void RestartCampaignTimer() => ElectionDeadline = Now + RandomBetween(Settings.LeaderStickiness, 2 * Settings.LeaderStickiness);

    /// <summary>
    /// Shortens the election timeout to the leader stickiness period plus a random jitter. Called when no leader is expected to send
    /// heartbeats.
    /// </summary>
    public void ShortenElectionTimeout()
    {
        var deadline = LeaderContact + RandomBetween(Settings.LeaderStickiness, Settings.LeaderStickiness * 1.15);
        ElectionDeadline = deadline < ElectionDeadline ? deadline : ElectionDeadline;
    }

    /// <summary>Records that a message from the leader arrived.</summary>
    /// <remarks>
    /// After a long gap, this process may have been paused and the message may be old. In that case, only a later heartbeat can show that
    /// the local data is current.
    /// </remarks>
    public void RecordLeaderContact()
    {
        _messagesCurrentFrom = Now - LeaderContact > Settings.LeaderStickiness
            ? Now + (Settings.HeartbeatInterval / 2)
            : _messagesCurrentFrom;
        LeaderContact = Now;
    }

    /// <summary>Returns a random number that is very unlikely to have been used before this node restarted.</summary>
    public long NextRandomId() => _random.NextInt64(long.MaxValue / 2);

    /// <summary>Updates the role, the term and the known leader.</summary>
    /// <param name="role">The new role.</param>
    /// <param name="term">The new term, which must not be lower than the current term.</param>
    /// <param name="leader">The ID of the leader for that term, or 0 if it is unknown.</param>
    public void Become(RaftRole role, long term, ulong leader)
    {
        Invariant.Assert(term >= Term, "the term must not decrease");
        Outbox.Pending.HasNewRole |= (role, term, leader) != (Role, Term, Leader);
        if (term > Term)
        {
            Verified = Commit;
            Save(HardState with { Term = term, Vote = 0 });
        }

        Role = role;
        Leader = leader;
    }

    public void VoteFor(ulong candidate)
    {
        Invariant.Assert(HardState.Vote == 0 || HardState.Vote == candidate, "a node must not vote for two candidates in one term");
        Save(HardState with { Vote = candidate });
    }

    /// <summary>Appends an entry to the log and queues it to be persisted.</summary>
    public void Append(LogEntry entry)
    {
        Log.Append(entry);
        Outbox.Append(entry);
        RecordMembership(entry);
        CheckRepairComplete();
    }

    /// <summary>Removes uncommitted entries that conflict with the leader's log, starting at the specified index.</summary>
    public void TruncateFrom(long index)
    {
        Invariant.Assert(index > Commit, "committed entries must not be truncated");
        Invariant.Assert(Role != RaftRole.Leader, "a leader must not truncate its log");
        Log.TruncateFrom(index);
        Outbox.TruncateFrom(index);
        Outbox.Pending.HasNewMembers |= _history.TruncateFrom(index);
    }

    /// <summary>Records that the local log matches the leader's log up to the specified index.</summary>
    public void Verify(long index) => Verified = Math.Max(Verified, index);

    /// <summary>Advances the commit index and queues the newly committed entries to be applied.</summary>
    /// <returns>The total <see cref="LogEntry.Size"/> of the newly committed entries that are in memory.</returns>
    public long AdvanceCommit(long index)
    {
        Invariant.Assert(index <= Log.Last.Index, "the commit index must not exceed the last log index");
        var bytes = 0L;
        CommittedAt = index > Commit ? Now : CommittedAt;

        // Skip recovered entries that are only on disk, because they can't be returned from the cache.
        Commit = Math.Max(Commit, Math.Min(index, Log.FirstCached - 1));
        for (; Commit < index; Commit++)
        {
            var entry = Log.GetCached(Commit + 1);
            Outbox.Pending.Committed.Add(entry);
            bytes += entry.Size;
        }

        return bytes;
    }

    /// <summary>
    /// Advances the commit index toward the leader's commit index, but only as far as the local log is known to match the leader's log.
    /// </summary>
    public void FollowLeaderCommit(long leaderCommit)
    {
        _leaderCommit = Math.Max(_leaderCommit, leaderCommit);
        if (!IsLoading)
        {
            AdvanceCommit(Math.Max(Commit, Math.Min(_leaderCommit, Verified)));
        }
    }

    /// <summary>Records the current time if this node has caught up with the leader's commit index.</summary>
    public void UpdateCaughtUpTime(long index) => CaughtUpAt = Commit >= index && Now >= _messagesCurrentFrom ? Now : CaughtUpAt;

    public void RecordApplied(long index)
    {
        Invariant.Assert(index >= Applied && index <= Commit, "the applied index must not decrease or exceed the commit index");
        Applied = index;
        ReleaseMemory();
    }

    /// <summary>
    /// Evicts committed, persisted entries from memory. A node that falls behind in applying entries reads them back from disk.
    /// </summary>
    /// <remarks>
    /// Entries that no node needs anymore are evicted early, so that the garbage collector doesn't promote them to an older generation.
    /// </remarks>
    public void ReleaseMemory()
    {
        var durable = Math.Min(Commit, Outbox.PersistedIndex);
        Log.Release(Math.Min(durable, Math.Min(Applied, Replicated)), Settings.IdleCachedBytes);
        Log.Release(durable, CacheLimit);
    }

    /// <summary>Records that this node has persisted a snapshot up to the specified index.</summary>
    public void RecordSnapshot(long index)
    {
        Invariant.Assert(
            index >= Snapshot.Position.Index && index <= Applied,
            "a snapshot's index must be between the previous snapshot's index and the applied index");
        Snapshot = GetSnapshotMetadata(index);
    }

    /// <summary>Returns the metadata for a snapshot whose last included entry is at the specified index.</summary>
    public SnapshotMetadata GetSnapshotMetadata(long index) => new(Log.GetPosition(index), _history.At(index));

    /// <summary>Compacts the log up to the specified index. Entries that aren't yet persisted or covered by a snapshot are kept.</summary>
    /// <returns>The index of the last discarded entry.</returns>
    public long Compact(long index)
    {
        index = Math.Min(index, Math.Min(Snapshot.Position.Index, Outbox.PersistedIndex));
        if (index > Log.Start.Index)
        {
            Log.Compact(index);
            _history.Compact(index);
        }

        return Log.Start.Index;
    }

    /// <summary>
    /// Replaces the log up to the snapshot position after a snapshot from the leader has been persisted and loaded (Raft paper 7).
    /// </summary>
    public void Install(SnapshotMetadata content)
    {
        var position = content.Position;
        Invariant.Assert(position.Index > Commit, "an installed snapshot must be ahead of the commit index");
        if (Log.Has(position))
        {
            Log.Compact(position.Index);
            _history.ReplaceUpTo(position.Index, content.Members);
        }
        else
        {
            // The log doesn't contain the snapshot's last entry, so any later entries conflict with it. Discard the log and its
            // memberships.
            Outbox.Reset(position);
            Log.Reset(position);
            _history.Reset(position.Index, content.Members);
        }

        Outbox.SkipCommitted(position.Index);
        Outbox.Pending.HasNewMembers = true;
        Snapshot = content;
        Commit = Applied = position.Index;
        Verify(position.Index);
        CheckRepairComplete();
    }

    private TimeSpan RandomBetween(TimeSpan min, TimeSpan max) => min + ((max - min) * _random.NextDouble());

    private void Recover(RecoveredState recovered)
    {
        Log.Reset(recovered.Start);
        _history.Reset(recovered.Snapshot.Position.Index, recovered.Snapshot.Members);
        foreach (var entry in recovered.Outline)
        {
            Log.SkipTo(entry.Position);
            RecordMembership(entry);
        }

        foreach (var entry in recovered.Entries)
        {
            Log.Append(entry);
            if (entry.Index > recovered.Snapshot.Position.Index)
            {
                RecordMembership(entry);
            }
        }

        var snapshot = Snapshot.Position.Index;
        Invariant.Assert(Log.Start.Index <= snapshot && snapshot <= Log.Last.Index, "the snapshot index must be within the recovered log");
        Outbox.Recover(Log.Last.Index);

        // Entries can be persisted before the hard state for their term. In that case, the node can't have voted in that term,
        // because a vote is persisted before it is sent.
        HardState = Log.Last.Term > recovered.HardState.Term
            ? recovered.HardState with { Term = Log.Last.Term, Vote = 0 }
            : recovered.HardState;
        CheckRepairComplete();
    }

    private void RecordMembership(LogEntry entry)
    {
        if (entry.Kind == EntryKind.Members)
        {
            _history.Append(entry.Index, MemberSetCodec.Decode(entry.Payload.Span));
            Outbox.Pending.HasNewMembers = true;
        }
    }

    /// <summary>
    /// Ends the repair once the log has reached the position that was lost. The last entry then comes from a leader of the same or a later
    /// term.
    /// </summary>
    private void CheckRepairComplete()
    {
        if (IsRepairing && Log.Last >= HardState.RepairTarget)
        {
            Save(HardState with { RepairTarget = LogPosition.Origin });
        }
    }

    private void Save(HardState state)
    {
        HardState = state;
        Outbox.Save(state);
    }
}
