namespace RaftNode.Raft.Core.Membership;

/// <summary>
/// Specifies whether a node is a voter or a learner. The numeric values are stored on disk and sent over the network, so they must not
/// change.
/// </summary>
internal enum MemberRole : byte
{
    /// <summary>The node votes in elections, counts toward the quorum, and can become the leader.</summary>
    Voter = 1,

    /// <summary>
    /// The node receives log entries but doesn't vote. The leader promotes it to a voter after it has caught up (Raft thesis 4.2.1).
    /// </summary>
    Learner = 2,
}
