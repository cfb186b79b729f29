using RaftNode.Persistence.Rdb;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>The facts that a client states by REPLCONF before it asks for the data.</summary>
internal sealed class ReplicaOptions
{
    private const int FirstValkeyWithFieldExpiry = 9;

    public string? Host { get; set; }

    public long Port { get; set; }

    /// <summary>Whether it takes a new id with +CONTINUE.</summary>
    public bool KnowsSecondId { get; set; }

    /// <summary>Whether it accepts everything that this server writes: it's RaftNode, or a tool that executes nothing.</summary>
    public bool AcceptsAll { get; set; }

    /// <summary>Whether it has announced a capability that only Redis 8 and later have. Redis doesn't send its version.</summary>
    public bool IsRedis8 { get; set; }

    /// <summary>The version that Valkey 8 and later send. RaftNode sends one too.</summary>
    public Version? ValkeyVersion { get; set; }

    /// <summary>The RDB version of the newest snapshot that it has been given.</summary>
    public int SnapshotVersion { get; set; }

    /// <summary>The newest Redis RDB version whose features the replica supports according to its handshake.</summary>
    public int AnnouncedVersion =>
        AcceptsAll || WantsSnapshotOnly ? RdbFormat.NewestOfRedis
        : IsRedis8 || ValkeyVersion?.Major >= FirstValkeyWithFieldExpiry ? RdbFormat.VersionWithTimes
        : RdbFormat.Version;

    /// <summary>The same, or that of its snapshot. A replica that can't load its snapshot never reads the stream that follows.</summary>
    public int SupportedVersion =>
        SnapshotVersion < RdbFormat.FirstOfValkey ? Math.Max(AnnouncedVersion, SnapshotVersion) : AnnouncedVersion;

    /// <summary>Whether it wants the snapshot without the stream, as <c>redis-cli --rdb</c> does.</summary>
    public bool WantsSnapshotOnly { get; set; }

    /// <summary>Whether the snapshot is to have no keys, as for <c>redis-cli --functions-rdb</c> and <c>--replica</c>.</summary>
    public bool WantsFunctionsOnly { get; set; }
}
