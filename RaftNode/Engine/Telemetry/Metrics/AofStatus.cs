namespace RaftNode.Telemetry.Metrics;

/// <summary>Holds the status of the append-only file (AOF), as reported by INFO persistence.</summary>
internal sealed record AofStatus
{
    /// <summary>
    /// Gets a value indicating whether the AOF is enabled (<c>aof_enabled</c>). <see cref="CurrentBytes"/> and the properties after it are
    /// reported only if the AOF is enabled.
    /// </summary>
    public required bool IsEnabled { get; init; }

    /// <summary>Gets the number of commands and transactions appended since the server started.</summary>
    public long Appended { get; init; }

    /// <summary>
    /// Gets how many of the <see cref="Appended"/> commands and transactions have been fsynced. The value is null if the AOF is disabled,
    /// has no base file, or failed to fsync.
    /// </summary>
    public long? Synced { get; init; }

    /// <summary>Gets a value indicating whether an AOF rewrite is in progress (<c>aof_rewrite_in_progress</c>).</summary>
    public required bool IsRewriting { get; init; }

    /// <summary>Gets a value indicating whether an AOF rewrite is scheduled (<c>aof_rewrite_scheduled</c>).</summary>
    public required bool IsRewriteScheduled { get; init; }

    /// <summary>
    /// Gets the duration of the last AOF rewrite in seconds, or -1 if there hasn't been one (<c>aof_last_rewrite_time_sec</c>).
    /// </summary>
    public required long LastRewriteSeconds { get; init; }

    /// <summary>
    /// Gets the elapsed time of the current AOF rewrite in seconds, or -1 if none is running (<c>aof_current_rewrite_time_sec</c>).
    /// </summary>
    public required long CurrentRewriteSeconds { get; init; }

    /// <summary>Gets a value indicating whether the last AOF rewrite succeeded (<c>aof_last_bgrewrite_status</c>).</summary>
    public required bool IsLastRewriteOk { get; init; }

    /// <summary>Gets the number of AOF rewrites that have been started (<c>aof_rewrites</c>).</summary>
    public required long Rewrites { get; init; }

    /// <summary>Gets the number of consecutive failed AOF rewrites (<c>aof_rewrites_consecutive_failures</c>).</summary>
    public required int RewriteFailures { get; init; }

    /// <summary>Gets a value indicating whether the last write to the AOF succeeded (<c>aof_last_write_status</c>).</summary>
    public required bool IsLastWriteOk { get; init; }

    /// <summary>Gets the current size of the AOF, in bytes (<c>aof_current_size</c>).</summary>
    public required long CurrentBytes { get; init; }

    /// <summary>
    /// Gets the size of the AOF after the last rewrite, or the size of its base file at startup, in bytes (<c>aof_base_size</c>).
    /// </summary>
    public required long BaseBytes { get; init; }

    /// <summary>Gets the number of buffered bytes that haven't been written to the AOF yet (<c>aof_buffer_length</c>).</summary>
    public required long PendingBytes { get; init; }

    /// <summary>Gets a value indicating whether a background fsync is pending (<c>aof_pending_bio_fsync</c>).</summary>
    public required bool IsSyncing { get; init; }

    /// <summary>Gets the number of times that a slow fsync delayed a write to the AOF (<c>aof_delayed_fsync</c>).</summary>
    public required long DelayedSyncs { get; init; }
}
