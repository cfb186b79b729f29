using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Core.Messages;

/// <summary>Replicates log entries from the leader to a follower (AppendEntries, Raft paper 5.3).</summary>
/// <param name="From">The leader's ID.</param>
/// <param name="To">The follower's ID.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="Previous">
/// The position immediately before the first entry. The follower accepts the entries only if its log contains this position.
/// </param>
/// <param name="Commit">The leader's commit index.</param>
/// <param name="Entries">The consecutive entries to append. The list can be empty if the leader is probing the follower's log.</param>
internal sealed record AppendRequest(ulong From, ulong To, long Term, LogPosition Previous, long Commit, IReadOnlyList<LogEntry> Entries)
    : RaftMessage(From, To, Term)
{
    /// <summary>
    /// Gets the index of the last entry in the request, or the previous index if the request is empty. This is the highest index that the
    /// reply can acknowledge.
    /// </summary>
    public long LastIndex => Previous.Index + Entries.Count;

    public bool Equals(AppendRequest? other) =>
        other is not null && base.Equals(other) && Previous == other.Previous && Commit == other.Commit
            && Entries.SequenceEqual(other.Entries);

    public override int GetHashCode() => HashCode.Combine(base.GetHashCode(), Previous, Commit, Entries.Count);
}

/// <summary>
/// Represents the reply to an <see cref="AppendRequest"/>. A successful reply is sent after the entries have been persisted.
/// </summary>
/// <param name="From">The follower's ID.</param>
/// <param name="To">The leader's ID.</param>
/// <param name="Term">The follower's current term.</param>
/// <param name="IsAccepted">Whether the follower's log matches the leader's log up to <paramref name="Index"/>.</param>
/// <param name="Index">The acknowledged index, or the index of <see cref="AppendRequest.Previous"/> if the request was rejected.</param>
/// <param name="Hint">For a rejected request, the highest position at which the two logs could still match.</param>
/// <param name="IsRepairing">
/// Whether the follower may have lost entries that it had acknowledged. If so, the leader can lower the follower's match index.
/// </param>
internal sealed record AppendReply(ulong From, ulong To, long Term, bool IsAccepted, long Index, LogPosition Hint, bool IsRepairing)
    : RaftMessage(From, To, Term);

/// <summary>
/// Represents a heartbeat that the leader sends to maintain and confirm its leadership (Raft paper 5.2, Raft thesis 6.4).
/// </summary>
/// <param name="From">The leader's ID.</param>
/// <param name="To">The follower's ID.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="Commit">The leader's commit index, capped at the follower's match index.</param>
/// <param name="Round">The heartbeat round number, which increases within the leader's term.</param>
internal sealed record HeartbeatRequest(ulong From, ulong To, long Term, long Commit, long Round) : RaftMessage(From, To, Term)
{
    /// <summary>
    /// Gets the leader's commit index, which can be beyond the end of the follower's log. The follower uses it to determine how stale its
    /// data is.
    /// </summary>
    public long LeaderCommit { get; init; } = Commit;
}

/// <summary>
/// Represents the reply to a <see cref="HeartbeatRequest"/>. A reply in the leader's term confirms that the follower hasn't seen a newer
/// leader.
/// </summary>
/// <param name="From">The follower's ID.</param>
/// <param name="To">The leader's ID.</param>
/// <param name="Term">The follower's current term.</param>
/// <param name="Round">The acknowledged heartbeat round. The number is valid only within this term.</param>
internal sealed record HeartbeatReply(ulong From, ulong To, long Term, long Round) : RaftMessage(From, To, Term);
