using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Core.Messages;

/// <summary>The leader sends entries of its log (AppendEntries, Raft paper 5.3).</summary>
/// <param name="From">The sender, the leader.</param>
/// <param name="To">The receiver.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="Previous">The position before the first entry: the receiver takes them only if it has an entry there.</param>
/// <param name="Commit">The index up to which the leader knows the log to be committed.</param>
/// <param name="Entries">Entries that follow each other; none when the leader only asks how far the receiver is.</param>
internal sealed record AppendRequest(ulong From, ulong To, long Term, LogPosition Previous, long Commit, IReadOnlyList<LogEntry> Entries)
    : RaftMessage(From, To, Term)
{
    /// <summary>The index of the last entry that it carries or builds upon: no more than this may be acknowledged for it.</summary>
    public long LastIndex => Previous.Index + Entries.Count;

    public bool Equals(AppendRequest? other) =>
        other is not null && base.Equals(other) && Previous == other.Previous && Commit == other.Commit
            && Entries.SequenceEqual(other.Entries);

    public override int GetHashCode() => HashCode.Combine(base.GetHashCode(), Previous, Commit, Entries.Count);
}

/// <summary>Answers an <see cref="AppendRequest"/>; an acknowledgement leaves once the entries are on disk.</summary>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver, the leader.</param>
/// <param name="Term">The sender's term.</param>
/// <param name="IsAccepted">Whether the sender's log is the leader's up to <paramref name="Index"/>.</param>
/// <param name="Index">The index that is acknowledged, or that of the refused <see cref="AppendRequest.Previous"/>.</param>
/// <param name="Hint">The highest position at which the sender's log could still be the leader's, when refused.</param>
/// <param name="IsRepairing">
/// Whether the sender has lost acknowledged entries to damage. Only then may the leader lower its match index.
/// </param>
internal sealed record AppendReply(ulong From, ulong To, long Term, bool IsAccepted, long Index, LogPosition Hint, bool IsRepairing)
    : RaftMessage(From, To, Term);

/// <summary>The leader's heartbeat, which asks members to confirm its lead (Raft paper 5.2; rounds: Raft thesis 6.4).</summary>
/// <param name="From">The sender, the leader.</param>
/// <param name="To">The receiver.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="Commit">The index up to which the log is committed, as far as the receiver has acknowledged it in this term.</param>
/// <param name="Round">The number of the round, which grows within the leader's term.</param>
internal sealed record HeartbeatRequest(ulong From, ulong To, long Term, long Commit, long Round) : RaftMessage(From, To, Term)
{
    /// <summary>The leader's commit index, even if the receiver lacks that entry. It shows the receiver how old its data is.</summary>
    public long LeaderCommit { get; init; } = Commit;
}

/// <summary>Answers a <see cref="HeartbeatRequest"/>: the sender knew of no later leader when it came.</summary>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver, the leader.</param>
/// <param name="Term">The sender's term.</param>
/// <param name="Round">The number of the round that it answers; it counts for no other term (E10).</param>
internal sealed record HeartbeatReply(ulong From, ulong To, long Term, long Round) : RaftMessage(From, To, Term);
