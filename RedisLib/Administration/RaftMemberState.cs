namespace RedisLib.Administration;

/// <summary>Represents the state of a Raft node, as reported by <c>RAFT.INFO</c>.</summary>
/// <param name="Id">The node's ID in the Raft group, or 0 if it doesn't belong to a group.</param>
/// <param name="State">The node's state: <c>uninitialized</c>, <c>joining</c>, <c>loading</c>, or <c>up</c>.</param>
/// <param name="Role">The node's role: <c>leader</c>, <c>follower</c>, <c>pre-candidate</c>, <c>candidate</c>, or <c>(none)</c>.</param>
/// <param name="IsVoting">Whether the node is a voter. A new node becomes a voter after it has caught up.</param>
/// <param name="Term">The node's current term.</param>
/// <param name="CommitIndex">The index of the last log entry that the node knows to be committed.</param>
/// <param name="AppliedIndex">The index of the last log entry that the node has applied.</param>
/// <param name="Lag">
/// The number of entries that the leader has committed but this node has not applied, or <see langword="null"/> if no leader is reachable.
/// </param>
public sealed record RaftMemberState(
    long Id, string State, string Role, bool IsVoting, long Term, long CommitIndex, long AppliedIndex, long? Lag);
