using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Rdb;
using RaftNode.Raft.Host;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging.Writers;

namespace RaftNode.Server.Configuration;

/// <summary>Holds all settings of a server, grouped by the component that uses them.</summary>
internal sealed record ServerConfiguration(
    ServerSettings Server, StoreSettings Store, RdbSettings Rdb, SnapshotSettings Snapshots, AofSettings Aof)
{
    public ServerConfiguration()
        : this(new ServerSettings(), new StoreSettings(), new RdbSettings(), new SnapshotSettings(), new AofSettings())
    {
    }

    public LatencySettings Latency { get; } = new();

    public SlowThreshold Slow { get; } = new();

    public LogSettings Logs { get; } = new();

    public HttpSettings Http { get; } = new();

    public SpanSettings Spans { get; } = new();

    public UserSettings Users { get; } = new();

    public RaftHostSettings Raft { get; } = new();

    /// <summary>Gets the path of the redis.conf file that the server was started with, or null if there is none.</summary>
    public string? Path { get; init; }
}
