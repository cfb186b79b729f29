namespace RaftNode.Raft.Log;

/// <summary>The durable state beside the log (Raft paper, figure 2). It is on disk before a message that depends on it is sent.</summary>
/// <param name="Term">The latest term that the member has seen; it never goes back.</param>
/// <param name="Vote">The member that it voted for in that term; 0 for none.</param>
/// <param name="MustReach">
/// <see cref="LogPosition.Origin"/>, or what the member once acknowledged and lost to damage: until its log is as far again, it neither
/// votes nor campaigns, since others count on it to know what was committed.
/// </param>
internal readonly record struct HardState(long Term, ulong Vote, LogPosition MustReach);
