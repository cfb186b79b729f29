namespace RaftNode.Raft.Core;

/// <summary>Specifies the role of a Raft node.</summary>
internal enum RaftRole
{
    /// <summary>The node follows a leader or waits for a leader to be elected.</summary>
    Follower,

    /// <summary>The node is running a pre-vote to find out whether it could win an election (Raft thesis 9.6).</summary>
    PreCandidate,

    /// <summary>The node has started an election and is requesting votes.</summary>
    Candidate,

    /// <summary>The node won the election for the current term.</summary>
    Leader,
}
