namespace RaftNode.Raft.Host.Retries;

/// <summary>The known outcome of a numbered request.</summary>
internal enum RetryOutcome
{
    /// <summary>The request hasn't run, and may run now.</summary>
    New,

    /// <summary>The request has run, and its reply is recorded.</summary>
    Executed,

    /// <summary>The client has already acknowledged the reply.</summary>
    Acknowledged,

    /// <summary>The request may have run, but its session was evicted.</summary>
    Evicted,

    /// <summary>The session has too many bytes of unacknowledged replies.</summary>
    TooManyBytes,

    /// <summary>The user has opened too many sessions within the retry window.</summary>
    TooManySessions,
}
