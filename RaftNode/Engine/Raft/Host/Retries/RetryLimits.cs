namespace RaftNode.Raft.Host.Retries;

/// <summary>The limits of a <see cref="RetryTable"/>. Times are milliseconds of log time.</summary>
internal sealed record RetryLimits
{
    /// <summary>The maximum size of the replies of all users.</summary>
    public const long MaxBytes = 64L << 20;

    /// <summary>The maximum size of one session's unacknowledged replies.</summary>
    public const long MaxSessionBytes = 16L << 20;

    /// <summary>The idle time after which a session's replies are dropped.</summary>
    public const long IdleTime = 3_600_000;

    /// <summary>The minimum time after a session's last write in which a retry is recognized.</summary>
    public const long RetryWindow = 600_000;

    /// <summary>The maximum time after a session's last write in which a retry is recognized.</summary>
    public const long TombstoneTime = 86_400_000;

    /// <summary>The number of sessions per user whose replies are kept.</summary>
    public int SessionsPerUser { get; init; } = 10_000;

    /// <summary>The number of evicted sessions per user that are remembered. They take about 6 MB.</summary>
    public int TombstonesPerUser { get; init; } = 100_000;

    /// <summary>The number of evicted sessions per user that are remembered beyond <see cref="RetryWindow"/>.</summary>
    public int OldTombstonesPerUser => Math.Min(TombstonesPerUser, 10_000);
}
