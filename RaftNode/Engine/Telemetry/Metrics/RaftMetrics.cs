namespace RaftNode.Telemetry.Metrics;

/// <summary>Holds the Raft metrics of a node.</summary>
internal sealed record RaftMetrics
{
    public required bool IsLeader { get; init; }

    /// <summary>Gets a value indicating whether this node knows the current leader.</summary>
    public required bool HasLeader { get; init; }

    public required long Term { get; init; }

    /// <summary>Gets the number of times that this node has become the leader.</summary>
    public required long LeaderChanges { get; init; }

    public required long CommitIndex { get; init; }

    public required long AppliedIndex { get; init; }

    public required long LogEntries { get; init; }

    public required long LogBytes { get; init; }

    /// <summary>Gets the number of reply batches that are waiting for a quorum.</summary>
    public required int PendingBatches { get; init; }

    /// <summary>
    /// Gets the number of reply batches that were discarded because this node lost leadership before a quorum confirmed them.
    /// </summary>
    public required long CanceledBatches { get; init; }

    /// <summary>Gets a histogram of the time that reply batches waited for a quorum.</summary>
    public required DurationMetrics QuorumWaits { get; init; }

    public required long CacheWaits { get; init; }

    public required TimeSpan CacheWaitTime { get; init; }

    public required long CacheTimeouts { get; init; }

    public required long Syncs { get; init; }

    /// <summary>Gets the total time spent syncing the Raft log to disk.</summary>
    public required TimeSpan SyncTime { get; init; }

    public required long SnapshotsTaken { get; init; }

    public required long SnapshotsReceived { get; init; }

    public required bool IsTakingSnapshot { get; init; }

    /// <summary>Gets the metrics for each of the other nodes.</summary>
    public required IReadOnlyList<PeerMetrics> Peers { get; init; }
}

/// <summary>Holds the metrics for another node in the Raft group.</summary>
/// <param name="Id">The node ID.</param>
/// <param name="IsConnected">Whether messages can be sent to the node.</param>
/// <param name="Lag">The number of entries by which the node lags behind, or null if this node isn't the leader.</param>
/// <param name="RoundTrip">
/// The round-trip time of the last acknowledged heartbeat, or null if it is unknown. Only the leader measures it.
/// </param>
/// <param name="QueuedBytes">The number of bytes queued to be sent to the node.</param>
internal sealed record PeerMetrics(ulong Id, bool IsConnected, long? Lag, TimeSpan? RoundTrip, long QueuedBytes);
