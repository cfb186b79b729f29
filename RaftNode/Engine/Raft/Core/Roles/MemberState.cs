using System.Collections.Immutable;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core.Roles;

/// <summary>The state that a member has in every role: its log, its term, how far the log is committed, and the time.</summary>
internal sealed class MemberState
{
    private readonly Random _random;
    private readonly MembershipHistory _history = new();

    /// <summary>The highest commit index that any leader has sent. It may arrive before the entries.</summary>
    private long _toldCommit;

    /// <summary>The time from which a leader's messages are known to be fresh.</summary>
    private TimeSpan _hearsNewsFrom;

    public MemberState(ulong id, RaftSettings settings, Random random, ILogReader disk, RecoveredState recovered, TimeSpan now)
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

        // A leader's lease may depend on an answer that this member gave before its restart.
        LeaderContact = now;
        RestartElectionTimer();
        if (Members.VoterCount == 1 && Members.IsVoter(id))
        {
            // No other member can be elected, but a removed leader may still hold a lease. A group in its first term never had a leader.
            HastenElection();
            ElectionDeadline = Term == RecoveredState.FoundingTerm ? now : ElectionDeadline;
        }
    }

    public ulong Id { get; }

    public RaftSettings Settings { get; }

    public RaftLog Log { get; }

    public Outbox Outbox { get; } = new();

    /// <summary>The time of the current input.</summary>
    public TimeSpan Now { get; set; }

    public HardState HardState { get; private set; }

    public long Term => HardState.Term;

    public RaftRole Role { get; private set; }

    /// <summary>The id of the leader of this term as far as is known; 0 is unknown.</summary>
    public ulong Leader { get; private set; }

    /// <summary>The time of the last message from a leader.</summary>
    public TimeSpan LeaderContact { get; private set; }

    /// <summary>Whether a leader's lease may depend on this member, which then helps no other candidate.</summary>
    public bool IsLoyal => Now - LeaderContact < Settings.LoyaltyTime;

    /// <summary>The last time at which all was committed here that was on the leader; null when that is not known of this run.</summary>
    public TimeSpan? CaughtUpAt { get; private set; }

    /// <summary>The time at which to campaign.</summary>
    public TimeSpan ElectionDeadline { get; private set; }

    /// <summary>The index up to which the log is known to be committed.</summary>
    public long Commit { get; private set; }

    /// <summary>The time at which an entry was committed last.</summary>
    public TimeSpan CommittedAt { get; private set; }

    /// <summary>The index up to which it is applied.</summary>
    public long Applied { get; private set; }

    /// <summary>The index up to which the log is known to be that of this term's leader.</summary>
    public long Verified { get; private set; }

    /// <summary>The content of the latest snapshot.</summary>
    public SnapshotContent Snapshot { get; private set; }

    /// <summary>The members that count now.</summary>
    public MemberSet Members => _history.Current;

    /// <summary>Whether the members that count now are committed.</summary>
    public bool AreMembersCommitted => _history.CurrentIndex <= Commit;

    /// <summary>The ids of former members whose removal is committed, ordered.</summary>
    public ImmutableArray<ulong> Removed => _history.At(Commit).Retired;

    /// <summary>Whether a snapshot is being loaded in place of the state. This member commits nothing meanwhile.</summary>
    public bool IsLoading { get; set; }

    /// <summary>Whether this member has lost acknowledged entries to damage.</summary>
    public bool IsRepairing => HardState.MustReach != LogPosition.Origin;

    /// <summary>Whether this node has led a group of its own from an outdated disk. Its log can never be repaired.</summary>
    public bool HasDiverged => HardState.MustReach == HardState.Unreachable;

    /// <summary>The size up to which entries stay in memory after they are committed and on disk.</summary>
    public long CacheLimit { get; set; }

    /// <summary>On a leader, the index up to which no other member needs entries from memory. Other roles send no entries.</summary>
    public long Replicated { get; set; } = long.MaxValue;

    /// <summary>Stops voting and campaigning until the log reaches a position, because acknowledged entries are missing.</summary>
    public void BeginRepair(LogPosition mustReach) => Save(HardState with { MustReach = mustReach });

    /// <summary>Begins a new random election timeout.</summary>
    public void RestartElectionTimer() =>
        ElectionDeadline = Now + Between(Settings.ElectionTimeoutMinimum, Settings.ElectionTimeoutMaximum);

    /// <summary>Waits for votes. If too few come, the leader has been silent for long already, so the next try comes sooner.</summary>
    public void RestartCampaignTimer() => ElectionDeadline = Now + Between(Settings.LoyaltyTime, 2 * Settings.LoyaltyTime);

    /// <summary>Shortens the wait to the loyalty time and a random moment, when it is known that no leader will send.</summary>
    public void HastenElection()
    {
        var deadline = LeaderContact + Between(Settings.LoyaltyTime, Settings.LoyaltyTime * 1.15);
        ElectionDeadline = deadline < ElectionDeadline ? deadline : ElectionDeadline;
    }

    /// <summary>
    /// Notes a leader's message. After a silence this process may have been paused and the message may be old, so only the next heartbeat
    /// shows the age of the data.
    /// </summary>
    public void HearLeader()
    {
        _hearsNewsFrom = Now - LeaderContact > Settings.LoyaltyTime ? Now + (Settings.HeartbeatInterval / 2) : _hearsNewsFrom;
        LeaderContact = Now;
    }

    /// <summary>A number that no earlier run of this member has used.</summary>
    public long FreshNumber() => _random.NextInt64(long.MaxValue / 2);

    /// <summary>Changes term, role and leader.</summary>
    /// <param name="role">The new role.</param>
    /// <param name="term">The new term, or the same.</param>
    /// <param name="leader">The leader of that term; 0 is unknown.</param>
    public void Become(RaftRole role, long term, ulong leader)
    {
        Invariant.Holds(term >= Term, "the term never goes back");
        Outbox.Filling.HasNewRole |= (role, term, leader) != (Role, Term, Leader);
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
        Invariant.Holds(HardState.Vote == 0 || HardState.Vote == candidate, "a member votes for one candidate a term");
        Save(HardState with { Vote = candidate });
    }

    /// <summary>Takes the next entry into the log.</summary>
    public void Append(LogEntry entry)
    {
        Log.Append(entry);
        Outbox.Append(entry);
        NoteMembers(entry);
        NoteReached();
    }

    /// <summary>Drops entries that another leader has superseded.</summary>
    public void TruncateFrom(long index)
    {
        Invariant.Holds(index > Commit, "committed entries are never truncated");
        Invariant.Holds(Role != RaftRole.Leader, "a leader never truncates its log");
        Log.TruncateFrom(index);
        Outbox.TruncateFrom(index);
        Outbox.Filling.HasNewMembers |= _history.TruncateFrom(index);
    }

    /// <summary>The log was found to be the leader's up to here.</summary>
    public void Verify(long index) => Verified = Math.Max(Verified, index);

    /// <summary>The log is committed up to here.</summary>
    /// <returns>The size of the entries that were not committed before, by <see cref="LogEntry.Size"/>.</returns>
    public long AdvanceCommit(long index)
    {
        Invariant.Holds(index <= Log.Last.Index, "only entries that are there are committed");
        var bytes = 0L;
        CommittedAt = index > Commit ? Now : CommittedAt;

        // Recovered entries may be on disk only.
        Commit = Math.Max(Commit, Math.Min(index, Log.FirstCached - 1));
        for (; Commit < index; Commit++)
        {
            var entry = Log.Cached(Commit + 1);
            Outbox.Filling.Committed.Add(entry);
            bytes += entry.Size;
        }

        return bytes;
    }

    /// <summary>Follows the leader's commit index, as far as this log is known to match the leader's.</summary>
    public void AdvanceCommitAsTold(long leaderCommit)
    {
        _toldCommit = Math.Max(_toldCommit, leaderCommit);
        if (!IsLoading)
        {
            AdvanceCommit(Math.Max(Commit, Math.Min(_toldCommit, Verified)));
        }
    }

    /// <summary>The leader has committed as much.</summary>
    public void NoteLeaderCommit(long index) => CaughtUpAt = Commit >= index && Now >= _hearsNewsFrom ? Now : CaughtUpAt;

    public void NoteApplied(long index)
    {
        Invariant.Holds(index >= Applied && index <= Commit, "what is applied is committed, and never undone");
        Applied = index;
        ReleaseMemory();
    }

    /// <summary>Releases committed and persisted entries from memory. A node that is slow to apply them reads them from disk.</summary>
    /// <remarks>Entries that no node is waiting for go early, so that the garbage collector doesn't have to promote them.</remarks>
    public void ReleaseMemory()
    {
        var durable = Math.Min(Commit, Outbox.PersistedIndex);
        Log.Release(Math.Min(durable, Math.Min(Applied, Replicated)), Settings.IdleCachedBytes);
        Log.Release(durable, CacheLimit);
    }

    /// <summary>This member took a snapshot and has it on disk.</summary>
    public void NoteSnapshot(long index)
    {
        Invariant.Holds(
            index >= Snapshot.Position.Index && index <= Applied,
            "a snapshot contains what is applied, and no less than the one before");
        Snapshot = ContentAt(index);
    }

    /// <summary>Returns the content of a snapshot that is taken after the entry at an index.</summary>
    public SnapshotContent ContentAt(long index) => new(Log.PositionOf(index), _history.At(index));

    /// <summary>The log gives up entries that a snapshot has, but none that are still on their way to the disk.</summary>
    /// <returns>The index of the last dropped entry.</returns>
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

    /// <summary>A snapshot from a leader is on disk and loaded: it takes the place of all up to its position (Raft paper 7).</summary>
    public void Install(SnapshotContent content)
    {
        var position = content.Position;
        Invariant.Holds(position.Index > Commit, "a snapshot never takes back what was committed");
        if (Log.Has(position))
        {
            Log.Compact(position.Index);
            _history.ReplaceUpTo(position.Index, content.Members);
        }
        else
        {
            // Whatever follows in the log was written by leaders that did not have this entry (F1), members that it names too (F3).
            Outbox.Reset(position);
            Log.Reset(position);
            _history.Reset(position.Index, content.Members);
        }

        Outbox.SkipCommitted(position.Index);
        Outbox.Filling.HasNewMembers = true;
        Snapshot = content;
        Commit = Applied = position.Index;
        Verify(position.Index);
        NoteReached();
    }

    private TimeSpan Between(TimeSpan least, TimeSpan most) => least + ((most - least) * _random.NextDouble());

    private void Recover(RecoveredState recovered)
    {
        Log.Reset(recovered.Start);
        _history.Reset(recovered.Snapshot.Position.Index, recovered.Snapshot.Members);
        foreach (var entry in recovered.Outline)
        {
            Log.SkipTo(entry.Position);
            NoteMembers(entry);
        }

        foreach (var entry in recovered.Entries)
        {
            Log.Append(entry);
            if (entry.Index > recovered.Snapshot.Position.Index)
            {
                NoteMembers(entry);
            }
        }

        var snapshot = Snapshot.Position.Index;
        Invariant.Holds(Log.Start.Index <= snapshot && snapshot <= Log.Last.Index, "the log that is recovered reaches its snapshot");
        Outbox.Recover(Log.Last.Index);

        // Entries can reach the disk before their term does; the member cannot have voted in that term then, since votes wait for the disk.
        HardState = Log.Last.Term > recovered.HardState.Term
            ? recovered.HardState with { Term = Log.Last.Term, Vote = 0 }
            : recovered.HardState;
        NoteReached();
    }

    private void NoteMembers(LogEntry entry)
    {
        if (entry.Kind == EntryKind.Members)
        {
            _history.Append(entry.Index, MemberSetCodec.Decode(entry.Payload.Span));
            Outbox.Filling.HasNewMembers = true;
        }
    }

    /// <summary>Ends the repair once the log reaches the lost position: a leader of that term or a later one has written it.</summary>
    private void NoteReached()
    {
        if (IsRepairing && Log.Last >= HardState.MustReach)
        {
            Save(HardState with { MustReach = LogPosition.Origin });
        }
    }

    private void Save(HardState state)
    {
        HardState = state;
        Outbox.Save(state);
    }
}
