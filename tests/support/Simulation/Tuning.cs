using RaftNode.Raft.Core;
using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Retries;
using RaftNode.Raft.Wal;

namespace Simulation;

/// <summary>The server settings for a simulation run, such as batch sizes, retention limits and timeouts.</summary>
internal sealed record Tuning
{
    public LogLimits Log { get; init; } = LogLimits.Default;

    public RaftSettings Core { get; init; } = new();

    /// <summary>Gets the log growth, in bytes, that triggers a snapshot. By default, snapshots are taken only on request.</summary>
    public long SnapshotLogBytes { get; init; } = long.MaxValue;

    /// <summary>Gets the maximum number of log bytes to cache in memory.</summary>
    public long CachedLogBytes { get; init; } = long.MaxValue;

    /// <inheritdoc cref="RaftNode.Raft.Host.RaftHostSettings.ElectionMilliseconds" />
    public int ElectionMilliseconds { get; init; } = 300;

    /// <inheritdoc cref="RaftNode.Raft.Host.RaftHostSettings.HasQuorumReads" />
    public bool HasQuorumReads { get; init; } = true;

    /// <inheritdoc cref="RaftNode.Raft.Host.RaftHostSettings.IsProxy" />
    public bool IsProxy { get; init; }

    /// <inheritdoc cref="RaftNode.Raft.Host.RaftHostSettings.ProxyMilliseconds" />
    public int ProxyMilliseconds { get; init; } = 10_000;

    /// <inheritdoc cref="RaftNode.Raft.Host.RaftHostSettings.LargeRequestBytes" />
    public int LongRequestBytes { get; init; } = int.MaxValue;

    /// <inheritdoc cref="RaftNode.Raft.Host.RaftHostSettings.ChunkBytes" />
    public int ChunkBytes { get; init; } = 1000;

    /// <inheritdoc cref="RaftNode.Raft.Host.RaftHostSettings.ChunksInFlightBytes" />
    public long ChunksInFlightBytes { get; init; } = long.MaxValue / 4;

    /// <summary>Gets the value of the <c>tracking-table-max-keys</c> setting. Zero means no limit.</summary>
    public int TrackedKeys { get; init; }

    public RetryLimits Retries { get; init; } = new();

    /// <inheritdoc cref="RaftNode.Raft.Host.RaftHostSettings.LeasePenalty" />
    public TimeSpan LeasePenalty { get; init; } = new RaftHostSettings().LeasePenalty;

    /// <summary>
    /// Generates random settings with small limits and short timeouts, so that even a short run hits the limits and covers many events.
    /// </summary>
    public static Tuning CreateRandom(Random random, bool hasCaches) => new()
    {
        ElectionMilliseconds = random.Next(2) == 0 ? RaftHostSettings.MinElectionMilliseconds : 300,
        HasQuorumReads = random.Next(4) > 0,
        IsProxy = random.Next(2) == 0,
        ProxyMilliseconds = random.Next(100, 3000),
        Log = new LogLimits
        {
            SegmentBytes = random.Next(500, 20_000),
            IndexSpacingBytes = random.Next(10, random.Next(2) == 0 ? 100 : 2000),
            RecoveredBytes = random.Next(4000),
        },
        Core = new RaftSettings
        {
            AppendBytes = random.Next(2) == 0 ? 1 : random.Next(1, 2000),
            WindowBytes = random.Next(1, 8000),
            WindowMessages = random.Next(1, 8),
            SnapshotChunkBytes = random.Next(50, 2000),
            SpareVoterDelay = TimeSpan.FromMilliseconds(random.Next(0, random.Next(2) == 0 ? 6 : 60)),
            CommittedDelay = TimeSpan.FromMilliseconds(random.Next(0, 60)),
            MaxReadRounds = random.Next(1, 5),
            MaxWaitingReads = random.Next(5, 100),
        },
        SnapshotLogBytes = random.Next(4) == 0 ? long.MaxValue : random.Next(500, 20_000),
        CachedLogBytes = random.Next(0, 4000),
        LongRequestBytes = random.Next(2) == 0 ? int.MaxValue : random.Next(1, 20),
        ChunkBytes = random.Next(1, 50),
        ChunksInFlightBytes = random.Next(1, 200),
        TrackedKeys = hasCaches && random.Next(4) == 0 ? random.Next(1, 5) : 0,
        Retries = random.Next(3) == 0 ? new RetryLimits { SessionsPerUser = random.Next(1, 3) } : new RetryLimits(),
        LeasePenalty = TimeSpan.FromMilliseconds(random.Next(4) == 0 ? random.Next(200) : 0),
    };
}
