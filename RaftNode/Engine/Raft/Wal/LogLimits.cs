namespace RaftNode.Raft.Wal;

/// <summary>The limits of the log.</summary>
internal sealed record LogLimits
{
    public static LogLimits Default { get; } = new();

    /// <summary>
    /// The length at which a segment is full, in bytes. Compaction removes whole segments, so at most this much of a snapshot's entries
    /// stays. Smaller segments would need more folder syncs.
    /// </summary>
    public long SegmentBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>
    /// The bytes of the last segment that are preallocated; 0 for none. At most one in a thousand small batches waits for that, and no
    /// member wastes more disk space than this.
    /// </summary>
    public long PreparedBytes { get; init; } = 1024 * 1024;

    /// <summary>
    /// The bytes of a segment between two places that are kept in memory. Finding an entry takes one read of at most this size, and a log
    /// of 1 GB has 16,000 places.
    /// </summary>
    public int PlaceBytes { get; init; } = 64 * 1024;

    /// <summary>The size of the latest entries that stay in memory after recovery. Earlier ones are read again when needed.</summary>
    public long RecoveredBytes { get; init; } = 1024 * 1024;
}
