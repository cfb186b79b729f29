namespace RaftNode.Raft.Host.Retries;

/// <summary>Specifies the result of looking up a request's sequence number in the deduplication table.</summary>
internal enum RetryOutcome
{
    /// <summary>The request hasn't been executed and can run now.</summary>
    New,

    /// <summary>The request was already executed, and its reply is stored.</summary>
    Executed,

    /// <summary>The client has already acknowledged the reply.</summary>
    Acknowledged,

    /// <summary>The request may have been executed, but its session was evicted.</summary>
    Evicted,

    /// <summary>The session has exceeded the size limit for unacknowledged replies.</summary>
    TooManyBytes,

    /// <summary>The user has opened too many sessions within the retry window.</summary>
    TooManySessions,
}
