namespace RaftNode.Raft.Core.Messages;

/// <summary>A follower asks how far its state has to be so that a read of it is linearizable (Raft thesis 6.4).</summary>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver, the leader.</param>
/// <param name="Term">The sender's term.</param>
/// <param name="Number">The sender's number for it.</param>
internal sealed record ReadIndexRequest(ulong From, ulong To, long Term, long Number) : RaftMessage(From, To, Term);

/// <summary>Answers a <see cref="ReadIndexRequest"/>, once a round of heartbeats that began after it has confirmed the leader.</summary>
/// <param name="From">The sender, the leader.</param>
/// <param name="To">The receiver.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="Number">The number of the request.</param>
/// <param name="IsConfirmed">Whether the read is confirmed. If not, the receiver asks the current leader again.</param>
/// <param name="Index">The index that has to be applied before the read; it is committed.</param>
internal sealed record ReadIndexReply(ulong From, ulong To, long Term, long Number, bool IsConfirmed, long Index)
    : RaftMessage(From, To, Term);
