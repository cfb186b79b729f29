using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Core;

/// <summary>The outcome of a proposal.</summary>
/// <param name="Position">
/// The proposal's position in the log. It took effect if an entry at this position is committed, and did not if another entry is committed
/// at its index.
/// </param>
/// <param name="Refusal">The reason why it is not in the log.</param>
internal readonly record struct Proposal(LogPosition Position, ProposalRefusal Refusal)
{
    public bool IsAccepted => Refusal == ProposalRefusal.None;
}
