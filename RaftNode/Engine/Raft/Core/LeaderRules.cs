using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core;

/// <summary>The conditions for a leader's decisions. Each keeps two majorities from deciding different things.</summary>
/// <remarks>Production has one set of rules. The simulation plants wrong ones, to check that it finds them.</remarks>
internal class LeaderRules
{
    /// <summary>The rules of Raft.</summary>
    public static LeaderRules Raft { get; } = new();

    /// <summary>
    /// Whether an entry that a majority has is committed. An entry of an earlier term is not: a member without it may still be elected and
    /// replace it (Raft paper 5.4.2).
    /// </summary>
    /// <param name="entryTerm">The term of the entry.</param>
    /// <param name="term">The term of the leader.</param>
    public virtual bool IsCommittedByCount(long entryTerm, long term) => entryTerm == term;

    /// <summary>
    /// Whether the members may change now: one change after the other, and none before an entry of the leader's term is committed. Else two
    /// changes could each be decided, by majorities that do not overlap (B1).
    /// </summary>
    /// <param name="isEstablished">Whether an entry of the leader's term is committed.</param>
    /// <param name="areMembersCommitted">Whether the last change is.</param>
    public virtual ChangeRefusal JudgeChange(bool isEstablished, bool areMembersCommitted) =>
        !isEstablished ? ChangeRefusal.NotReady
        : !areMembersCommitted ? ChangeRefusal.InProgress
        : ChangeRefusal.None;
}
