namespace RaftNode.Raft.Core.Messages;

/// <summary>A message between members. Messages may be lost, duplicated, delayed and reordered; none depends on their order.</summary>
/// <param name="From">The id of the member that sends it.</param>
/// <param name="To">The receiver's id. A member at a former member's address must not take that member's messages.</param>
/// <param name="Term">The sender's term. The pre-vote messages define their own meaning.</param>
internal abstract record RaftMessage(ulong From, ulong To, long Term);
