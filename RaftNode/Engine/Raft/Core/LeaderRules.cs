using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core;

/// <summary>Defines the safety rules that a leader checks before it commits an entry or changes the membership.</summary>
/// <remarks>
/// Production code uses only the standard rules. The simulation substitutes faulty rules to verify that it detects the resulting bugs.
/// </remarks>
internal class LeaderRules
{
    /// <summary>Gets the standard Raft rules.</summary>
    public static LeaderRules Raft { get; } = new();

    /// <summary>
    /// Determines whether an entry can be committed because a majority has stored it. An entry from an earlier term can't be committed this
    /// way, because a node without the entry could still be elected and overwrite it (Raft paper 5.4.2).
    /// </summary>
    /// <param name="entryTerm">The term of the entry.</param>
    /// <param name="term">The leader's current term.</param>
    public virtual bool CanCommit(long entryTerm, long term) => entryTerm == term;

    /// <summary>
    /// Checks whether a membership change can start. The previous change and an entry from the leader's term must both be committed first.
    /// Otherwise, two changes could be committed by majorities that don't overlap.
    /// </summary>
    /// <param name="isEstablished">Whether an entry from the leader's term is committed.</param>
    /// <param name="areMembersCommitted">Whether the previous membership change is committed.</param>
    public virtual MembershipError CheckChange(bool isEstablished, bool areMembersCommitted) =>
        !isEstablished ? MembershipError.NotReady
        : !areMembersCommitted ? MembershipError.InProgress
        : MembershipError.None;
}
