using RaftNode.Persistence.Rdb;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Holds the options that a replica announces with REPLCONF before it sends SYNC or PSYNC.</summary>
internal sealed class ReplicaOptions
{
    private const int FirstValkeyWithFieldExpiry = 9;

    public string? Host { get; set; }

    public long Port { get; set; }

    /// <summary>Gets or sets whether the replica supports PSYNC2, which allows a new replication ID in the +CONTINUE reply.</summary>
    public bool SupportsPsync2 { get; set; }

    /// <summary>
    /// Gets or sets whether the replica supports everything that this server writes. This is true for RaftNode and for tools that don't
    /// execute the stream.
    /// </summary>
    public bool AcceptsAll { get; set; }

    /// <summary>
    /// Gets or sets whether the replica announced a capability that was added in Redis 8. Redis doesn't send its version number.
    /// </summary>
    public bool IsRedis8 { get; set; }

    /// <summary>Gets or sets the version announced by the replica. Valkey 8 and later send a version, as does RaftNode.</summary>
    public Version? ValkeyVersion { get; set; }

    /// <summary>Gets or sets the RDB version of the latest snapshot sent to the replica.</summary>
    public int SnapshotVersion { get; set; }

    /// <summary>Gets the newest Redis RDB version whose features the replica supports, based on its handshake.</summary>
    public int AnnouncedVersion =>
        AcceptsAll || WantsSnapshotOnly ? RdbFormat.LatestRedisVersion
        : IsRedis8 || ValkeyVersion?.Major >= FirstValkeyWithFieldExpiry ? RdbFormat.VersionWithFieldTtl
        : RdbFormat.Version;

    /// <summary>
    /// Gets the newest Redis RDB version that the replica supports, based on its handshake and its snapshot. A replica that can't load its
    /// snapshot never reads the stream that follows.
    /// </summary>
    public int SupportedVersion =>
        SnapshotVersion < RdbFormat.FirstValkeyVersion ? Math.Max(AnnouncedVersion, SnapshotVersion) : AnnouncedVersion;

    /// <summary>
    /// Gets or sets whether the client requested only a snapshot and no replication stream, as <c>redis-cli --rdb</c> does.
    /// </summary>
    public bool WantsSnapshotOnly { get; set; }

    /// <summary>
    /// Gets or sets whether the client requested a snapshot without keys, as <c>redis-cli --functions-rdb</c> and <c>--replica</c> do.
    /// </summary>
    public bool WantsFunctionsOnly { get; set; }
}
