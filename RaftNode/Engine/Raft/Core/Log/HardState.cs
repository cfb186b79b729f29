namespace RaftNode.Raft.Core.Log;

/// <summary>The durable state beside the log (Raft paper, figure 2). It is on disk before a message that depends on it is sent.</summary>
/// <param name="Term">The latest term that the member has seen; it never goes back.</param>
/// <param name="Vote">The member that it voted for in that term; 0 for none.</param>
/// <param name="MustReach">
/// The last acknowledged position that was lost to damage, or <see cref="LogPosition.Origin"/>. The member neither votes nor campaigns
/// until its log reaches it again, since it may lack committed entries.
/// </param>
internal readonly record struct HardState(long Term, ulong Vote, LogPosition MustReach)
{
    /// <summary>The <see cref="MustReach"/> of a node that must never take part in its group again.</summary>
    public static LogPosition Unreachable => new(long.MaxValue, 0);
}
