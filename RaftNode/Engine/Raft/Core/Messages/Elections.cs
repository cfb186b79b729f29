using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Core.Messages;

/// <summary>
/// Asks whether the receiver would vote for the sender, without changing the receiver's term or vote (PreVote, Raft thesis 9.6).
/// </summary>
/// <param name="From">The sender's ID.</param>
/// <param name="To">The receiver's ID.</param>
/// <param name="Term">The term of the proposed election, which is the sender's current term plus one.</param>
/// <param name="Last">The position of the sender's last log entry.</param>
internal sealed record PreVoteRequest(ulong From, ulong To, long Term, LogPosition Last) : RaftMessage(From, To, Term);

/// <summary>Represents the reply to a <see cref="PreVoteRequest"/>.</summary>
/// <param name="From">The sender's ID.</param>
/// <param name="To">The receiver's ID.</param>
/// <param name="Term">The term from the request if the pre-vote is granted. Otherwise, the sender's current term.</param>
/// <param name="IsGranted">Whether the sender would grant its vote.</param>
internal sealed record PreVoteReply(ulong From, ulong To, long Term, bool IsGranted) : RaftMessage(From, To, Term);

/// <summary>Represents a candidate's request for a vote (RequestVote, Raft paper 5.2 and 5.4.1).</summary>
/// <param name="From">The candidate's ID.</param>
/// <param name="To">The receiver's ID.</param>
/// <param name="Term">The candidate's term.</param>
/// <param name="Last">The position of the candidate's last log entry.</param>
/// <param name="IsTransfer">
/// Whether the election is part of a leadership transfer. If so, the receiver can vote even though it has a current leader (Raft thesis
/// 3.10).
/// </param>
internal sealed record VoteRequest(ulong From, ulong To, long Term, LogPosition Last, bool IsTransfer) : RaftMessage(From, To, Term);

/// <summary>Represents the reply to a <see cref="VoteRequest"/>. The reply is sent after the vote has been persisted.</summary>
/// <param name="From">The sender's ID.</param>
/// <param name="To">The candidate's ID.</param>
/// <param name="Term">The sender's current term.</param>
/// <param name="IsGranted">Whether the sender granted its vote.</param>
internal sealed record VoteReply(ulong From, ulong To, long Term, bool IsGranted) : RaftMessage(From, To, Term);

/// <summary>Tells the target of a leadership transfer to start an election immediately (TimeoutNow, Raft thesis 3.10).</summary>
/// <param name="From">The leader's ID.</param>
/// <param name="To">The ID of the transfer target.</param>
/// <param name="Term">The leader's term.</param>
internal sealed record TransferRequest(ulong From, ulong To, long Term) : RaftMessage(From, To, Term);
