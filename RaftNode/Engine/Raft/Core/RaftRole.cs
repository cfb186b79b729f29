namespace RaftNode.Raft.Core;

/// <summary>The current role of a member.</summary>
internal enum RaftRole
{
    /// <summary>The member follows a leader, or waits until there is one.</summary>
    Follower,

    /// <summary>The member asks whether it would be elected (Raft thesis 9.6).</summary>
    PreCandidate,

    /// <summary>The member asks for votes.</summary>
    Candidate,

    /// <summary>The member was elected in its term.</summary>
    Leader,
}
