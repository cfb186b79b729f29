namespace RaftNode.Raft.Host.Retries;

/// <summary>
/// Defines the limits of a <see cref="RetryTable"/>. Times are in milliseconds and are measured against the timestamps of log entries.
/// </summary>
internal sealed record RetryLimits
{
    /// <summary>The maximum total size of the stored replies for all users, in bytes.</summary>
    public const long MaxBytes = 64L << 20;

    /// <summary>The maximum size of one session's unacknowledged replies, in bytes.</summary>
    public const long MaxSessionBytes = 16L << 20;

    /// <summary>The idle time after which a session's stored replies are discarded.</summary>
    public const long IdleTime = 3_600_000;

    /// <summary>The minimum time after a session's last write during which a retried request is detected as a duplicate.</summary>
    public const long RetryWindow = 600_000;

    /// <summary>The maximum time after a session's last write during which a retried request is detected as a duplicate.</summary>
    public const long TombstoneTime = 86_400_000;

    /// <summary>Gets the maximum number of sessions per user for which replies are stored.</summary>
    public int SessionsPerUser { get; init; } = 10_000;

    /// <summary>Gets the maximum number of tombstones (records of evicted sessions) per user. The default uses about 6 MB.</summary>
    public int TombstonesPerUser { get; init; } = 100_000;

    /// <summary>Gets the maximum number of tombstones per user that are kept for longer than <see cref="RetryWindow"/>.</summary>
    public int OldTombstonesPerUser => Math.Min(TombstonesPerUser, 10_000);
}
