using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Core;

/// <summary>Represents the result of proposing a log entry.</summary>
/// <param name="Position">
/// The position of the new entry in the log. The proposal takes effect if the entry at this position is committed. It is lost if a
/// different entry is committed at the same index.
/// </param>
/// <param name="Error">The reason the proposal was rejected, if any.</param>
internal readonly record struct Proposal(LogPosition Position, ProposalError Error)
{
    public bool IsAccepted => Error == ProposalError.None;
}
