namespace RaftNode.Raft.Core.Messages;

/// <summary>
/// The base type for messages between Raft nodes. The protocol tolerates lost, duplicated, delayed and reordered messages.
/// </summary>
/// <param name="From">The sender's ID.</param>
/// <param name="To">The receiver's ID. A node that reuses the address of a removed node must ignore messages for the removed node.</param>
/// <param name="Term">The sender's current term, except in pre-vote messages.</param>
internal abstract record RaftMessage(ulong From, ulong To, long Term);
