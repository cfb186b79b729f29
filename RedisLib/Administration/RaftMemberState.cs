namespace RedisLib.Administration;

/// <summary>A member of a Raft group as it describes itself (RAFT.INFO).</summary>
/// <param name="Id">The node's id in the group; 0 while it is a member of none.</param>
/// <param name="State"><c>uninitialized</c>, <c>joining</c>, <c>loading</c> or <c>up</c>.</param>
/// <param name="Role"><c>leader</c>, <c>follower</c>, <c>pre-candidate</c>, <c>candidate</c>, or <c>(none)</c>.</param>
/// <param name="IsVoting">Whether it counts for majorities; a new member does once it has caught up.</param>
/// <param name="Term">The highest term that it knows; each election begins another.</param>
/// <param name="CommitIndex">The last log entry of which it knows that a majority has it.</param>
/// <param name="AppliedIndex">The last entry that it has executed.</param>
/// <param name="Lag">
/// The number of entries that the leader has committed and this member has not executed; null while no leader answers.
/// </param>
public sealed record RaftMemberState(
    long Id, string State, string Role, bool IsVoting, long Term, long CommitIndex, long AppliedIndex, long? Lag);
