using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Core.Messages;

/// <summary>Asks whether a vote would be granted, and changes nothing (Raft thesis 9.6).</summary>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver.</param>
/// <param name="Term">The term in which the sender would campaign, one above its own.</param>
/// <param name="Last">The end of the sender's log.</param>
internal sealed record PreVoteRequest(ulong From, ulong To, long Term, LogPosition Last) : RaftMessage(From, To, Term);

/// <summary>Answers a <see cref="PreVoteRequest"/>.</summary>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver.</param>
/// <param name="Term">The term that was asked for when it is granted, else the sender's own.</param>
/// <param name="IsGranted">Whether the sender would vote so.</param>
internal sealed record PreVoteReply(ulong From, ulong To, long Term, bool IsGranted) : RaftMessage(From, To, Term);

/// <summary>Asks for a vote (Raft paper 5.2, 5.4.1).</summary>
/// <param name="From">The sender, a candidate.</param>
/// <param name="To">The receiver.</param>
/// <param name="Term">The term that the sender would lead.</param>
/// <param name="Last">The end of the sender's log.</param>
/// <param name="IsTransfer">
/// Whether the leader itself asked the sender to campaign: then it does not count that there is a leader (Raft thesis 3.10).
/// </param>
internal sealed record VoteRequest(ulong From, ulong To, long Term, LogPosition Last, bool IsTransfer) : RaftMessage(From, To, Term);

/// <summary>Answers a <see cref="VoteRequest"/>, once the vote is on disk.</summary>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver.</param>
/// <param name="Term">The sender's term.</param>
/// <param name="IsGranted">Whether the sender voted so.</param>
internal sealed record VoteReply(ulong From, ulong To, long Term, bool IsGranted) : RaftMessage(From, To, Term);

/// <summary>The leader asks a member to campaign at once and to take over (TimeoutNow, Raft thesis 3.10).</summary>
/// <param name="From">The sender, the leader.</param>
/// <param name="To">The receiver, whose log is as far as the leader's.</param>
/// <param name="Term">The leader's term.</param>
internal sealed record TransferRequest(ulong From, ulong To, long Term) : RaftMessage(From, To, Term);
