namespace RaftNode.Raft.Core.Membership;

/// <summary>Whether a member counts. The numbers stand in files and on the wire and never change.</summary>
internal enum MemberRole : byte
{
    /// <summary>Votes, may lead, and counts for commits.</summary>
    Voter = 1,

    /// <summary>Only receives the log; the leader makes it a voter once it has caught up (Raft thesis 4.2.1).</summary>
    Learner = 2,
}
