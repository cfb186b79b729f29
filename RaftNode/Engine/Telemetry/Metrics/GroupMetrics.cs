namespace RaftNode.Telemetry.Metrics;

/// <summary>A server as a member of a Raft group.</summary>
internal sealed record GroupMetrics
{
    public required bool IsLeader { get; init; }

    /// <summary>Whether the leader is known.</summary>
    public required bool HasLeader { get; init; }

    public required long Term { get; init; }

    /// <summary>The number of times that this server became the leader.</summary>
    public required long LeaderChanges { get; init; }

    public required long CommitIndex { get; init; }

    public required long AppliedIndex { get; init; }

    public required long LogEntries { get; init; }

    public required long LogBytes { get; init; }

    /// <summary>Rounds of replies that wait until the group has agreed.</summary>
    public required int HeldRounds { get; init; }

    /// <summary>Rounds of replies that were thrown away, since this member lost the lead before the group had agreed.</summary>
    public required long CancelledRounds { get; init; }

    /// <summary>The times that rounds of replies waited until the group had agreed.</summary>
    public required DurationMetrics Agreements { get; init; }

    public required long CacheWaits { get; init; }

    public required TimeSpan CacheWaitTime { get; init; }

    public required long CacheTimeouts { get; init; }

    public required long Syncs { get; init; }

    /// <summary>The time for which the disk was waited for, in all.</summary>
    public required TimeSpan SyncTime { get; init; }

    public required long SnapshotsTaken { get; init; }

    public required long SnapshotsReceived { get; init; }

    public required bool IsTakingSnapshot { get; init; }

    /// <summary>The other members.</summary>
    public required IReadOnlyList<PeerMetrics> Peers { get; init; }
}

/// <summary>Another member.</summary>
/// <param name="Id">The member's id.</param>
/// <param name="IsConnected">Whether messages can be sent to it.</param>
/// <param name="Lag">The number of entries that it is behind, as the leader knows; null elsewhere.</param>
/// <param name="RoundTrip">
/// The time that it took to answer the latest heartbeat that it has answered, as the leader knows; null elsewhere.
/// </param>
/// <param name="WaitingBytes">The number of bytes that wait to be sent to it.</param>
internal sealed record PeerMetrics(ulong Id, bool IsConnected, long? Lag, TimeSpan? RoundTrip, long WaitingBytes);
