namespace RaftNode.Raft.Wal;

/// <summary>Defines the size limits of the WAL.</summary>
internal sealed record LogLimits
{
    public static LogLimits Default { get; } = new();

    /// <summary>Gets the size at which a WAL segment is considered full, in bytes.</summary>
    /// <remarks>
    /// Compaction deletes only whole segments, so smaller segments free disk space sooner but require more directory fsyncs.
    /// </remarks>
    public long SegmentBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>Gets the number of bytes to preallocate at the end of the active segment, or 0 to disable preallocation.</summary>
    /// <remarks>With the default value, about one in a thousand small batches has to wait for preallocation.</remarks>
    public long PreallocatedBytes { get; init; } = 1024 * 1024;

    /// <summary>Gets the spacing of the entries in the in-memory sparse index of a segment, in bytes.</summary>
    /// <remarks>
    /// Locating a log entry takes one read of at most this size. With the default value, a 1 GB log has about 16,000 index entries.
    /// </remarks>
    public int IndexSpacingBytes { get; init; } = 64 * 1024;

    /// <summary>
    /// Gets the total size of the most recent entries that recovery keeps in memory, in bytes. Older entries are read from disk on demand.
    /// </summary>
    public long RecoveredBytes { get; init; } = 1024 * 1024;
}
