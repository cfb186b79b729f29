namespace RaftNode.Raft.Core.Messages;

/// <summary>
/// Asks the leader for the index that a follower must apply before it can serve a linearizable read (ReadIndex, Raft thesis 6.4).
/// </summary>
/// <param name="From">The follower's ID.</param>
/// <param name="To">The leader's ID.</param>
/// <param name="Term">The follower's current term.</param>
/// <param name="Number">The request ID, chosen by the follower.</param>
internal sealed record ReadIndexRequest(ulong From, ulong To, long Term, long Number) : RaftMessage(From, To, Term);

/// <summary>
/// Represents the reply to a <see cref="ReadIndexRequest"/>. The leader confirms the read after a quorum acknowledges a heartbeat round
/// that started after the request arrived.
/// </summary>
/// <param name="From">The leader's ID.</param>
/// <param name="To">The follower's ID.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="Number">The request ID.</param>
/// <param name="IsConfirmed">Whether the read is confirmed. If it isn't, the follower must retry with the current leader.</param>
/// <param name="Index">The commit index that the follower must apply before it serves the read.</param>
internal sealed record ReadIndexReply(ulong From, ulong To, long Term, long Number, bool IsConfirmed, long Index)
    : RaftMessage(From, To, Term);
