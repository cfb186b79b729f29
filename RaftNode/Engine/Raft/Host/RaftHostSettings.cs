using RaftNode.Raft.Core;
using RaftNode.Raft.Host.Retries;

namespace RaftNode.Raft.Host;

/// <summary>Holds the <c>raft.*</c> settings. The names match those of RedisRaft, and so do the defaults where appropriate.</summary>
internal sealed class RaftHostSettings
{
    /// <summary>
    /// The minimum election timeout, in milliseconds. With a shorter timeout, a GC pause or a slow disk would be mistaken for a leader
    /// failure.
    /// </summary>
    public const int MinElectionMilliseconds = 100;

    private const long MaxInFlightBytes = 256L << 20;

    /// <summary>
    /// Gets or sets a value indicating whether Raft is enabled (<c>raft.enabled</c>). If so, data is persisted in the Raft log instead of
    /// RDB or AOF files.
    /// </summary>
    public bool IsEnabled { get; set; }

    /// <summary>
    /// Gets or sets the node ID (<c>raft.id</c>), or 0 to let the Raft group assign one. The ID doesn't change after the server has joined
    /// a group.
    /// </summary>
    public long Id { get; set; }

    /// <summary>
    /// Gets or sets the <c>host:port</c> address advertised to other nodes (<c>raft.addr</c>). If empty, the first bound address and
    /// <see cref="Port"/> are used.
    /// </summary>
    public string Address { get; set; } = "";

    /// <summary>
    /// Gets or sets the <c>host:port</c> address advertised to clients (<c>raft.client-addr</c>). If empty, the host of the peer address
    /// and the <c>port</c> setting are used.
    /// </summary>
    public string ClientAddress { get; set; } = "";

    /// <summary>
    /// Gets or sets the port for connections from other nodes (<c>raft.port</c>). If 0, the client port plus 10000 is used, as in Redis
    /// Cluster.
    /// </summary>
    public int Port { get; set; }

    /// <summary>
    /// Gets or sets the shared secret that nodes use to authenticate each other (<c>raft.secret</c>). If empty, any process can impersonate
    /// a node.
    /// </summary>
    public string Secret { get; set; } = "";

    /// <summary>
    /// Gets or sets the name under which SENTINEL MASTERS lists the leader, in addition to <c>mymaster</c> (<c>cluster-service-name</c>).
    /// </summary>
    public string ServiceName { get; set; } = "";

    /// <summary>
    /// Gets or sets the directory for the Raft log and snapshots, relative to the server's data directory (<c>raft.folder</c>).
    /// </summary>
    public string DirectoryName { get; set; } = "raft";

    /// <summary>
    /// Gets or sets the election timeout, in milliseconds (<c>raft.election-timeout</c>). An unresponsive leader is replaced after one to
    /// two timeouts, and a leader whose process has exited is replaced after half a timeout.
    /// </summary>
    public int ElectionMilliseconds { get; set; } = 600;

    /// <summary>
    /// Gets the maximum time to wait for a leader, in milliseconds. The value allows for two elections of up to two election timeouts each.
    /// </summary>
    public int LeaderlessMilliseconds => 4 * ElectionMilliseconds;

    /// <summary>
    /// Gets or sets the heartbeat interval, in milliseconds (<c>raft.request-timeout</c>, as in RedisRaft). The effective interval is at
    /// most a quarter of the election timeout.
    /// </summary>
    public int HeartbeatMilliseconds { get; set; } = 60;

    /// <summary>
    /// Gets or sets a value indicating whether a follower forwards commands to the leader instead of replying with MOVED
    /// (<c>raft.follower-proxy</c>).
    /// </summary>
    public bool IsProxy { get; set; }

    /// <summary>
    /// Gets or sets the grace period for clients to move to the new leader, in milliseconds (<c>raft.moving-timeout</c>). The default plus
    /// a leadership transfer fits within the 10 seconds that Docker waits by default before killing a container.
    /// </summary>
    public int MovingMilliseconds { get; set; } = 3000;

    /// <summary>
    /// Gets or sets the maximum time to wait for the reply to a forwarded command, in milliseconds (<c>raft.proxy-response-timeout</c>).
    /// </summary>
    public int ProxyMilliseconds { get; set; } = 10_000;

    /// <summary>Gets or sets the timeout for joining a Raft group, in milliseconds (<c>raft.join-timeout</c>).</summary>
    public int JoinMilliseconds { get; set; } = 120_000;

    /// <summary>
    /// Gets or sets the number of bytes by which the log can grow before a snapshot is taken (<c>raft.log-max-file-size</c>). If the last
    /// snapshot that this node took is larger, its size is used instead.
    /// </summary>
    public long SnapshotLogBytes { get; set; } = 128L << 20;

    /// <summary>
    /// Gets or sets the maximum size of the recent log entries kept in memory for lagging followers, in bytes
    /// (<c>raft.log-max-cache-size</c>).
    /// </summary>
    public long CachedLogBytes { get; set; } = 64L << 20;

    /// <summary>
    /// Gets or sets the maximum size of each large buffer, in bytes. The server derives this value from its memory limit.
    /// </summary>
    public long BufferBytes { get; set; } = long.MaxValue;

    /// <summary>Gets the effective size limit of the log cache, in bytes.</summary>
    public long LogCacheBytes => Math.Min(CachedLogBytes, BufferBytes);

    /// <summary>
    /// Gets the size limit for uncommitted or unpersisted entries, in bytes. Write commands wait while the limit is reached.
    /// </summary>
    public long InFlightBytes => Math.Min(MaxInFlightBytes, BufferBytes / 2);

    /// <summary>
    /// Gets the size limit for the replies stored for deduplication, in bytes. Sessions are evicted when the limit is exceeded.
    /// </summary>
    public long RetryBytes => 2 * Math.Min(RetryLimits.MaxBytes / 2, BufferBytes);

    public RetryLimits Retries { get; set; } = new();

    /// <summary>
    /// Gets or sets the initial time for which a near cache is denied leases after it repeatedly delays writes. Zero disables the penalty.
    /// </summary>
    public TimeSpan LeasePenalty { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets or sets the number of bytes of recent log entries that compaction retains, so that a lagging backup can catch up.
    /// </summary>
    public long RetainedLogBytes { get; set; }

    /// <summary>
    /// Gets or sets the minimum size of a request that is replicated in chunks before it runs, in bytes. For smaller requests, the extra
    /// message would cost more time than chunking saves.
    /// </summary>
    public int LargeRequestBytes { get; set; } = 1 << 20;

    /// <summary>
    /// Gets or sets the size of a chunk, in bytes. The default is the usual maximum size of a log entry, which fits in one transport frame.
    /// </summary>
    public int ChunkBytes { get; set; } = 48 * 1024;

    /// <summary>
    /// Gets or sets the number of uncommitted bytes at which the leader stops proposing chunks. Other writes queue behind the chunks, for
    /// about 50 ms at 10 MB/s with the default value.
    /// </summary>
    public long ChunksInFlightBytes { get; set; } = 512 * 1024;

    /// <summary>
    /// Gets or sets a value indicating whether reads wait for a quorum to confirm that this node is still the leader
    /// (<c>raft.quorum-reads</c>). If false, reads rely on the leader lease, which assumes that all clocks run at about the same rate.
    /// </summary>
    public bool HasQuorumReads { get; set; } = true;

    /// <summary>
    /// Gets or sets the maximum duration of a near cache lease, in milliseconds, or 0 to disable leases (<c>raft.cache-lease</c>).
    /// </summary>
    /// <remarks>
    /// This is also the longest time that a write waits for a near cache. A client lease can't outlast the leader lease, so the default
    /// equals the leader lease at the default election timeout.
    /// </remarks>
    public int CacheLeaseMilliseconds { get; set; } = 240;

    /// <summary>
    /// Returns the settings for the Raft core by combining the specified limits with the timeouts derived from these settings.
    /// </summary>
    public RaftSettings ToCoreSettings(RaftSettings limits)
    {
        var heartbeat = TimeSpan.FromMilliseconds(Math.Min(HeartbeatMilliseconds, ElectionMilliseconds / 4));
        TimeSpan Cap(TimeSpan delay) => delay < heartbeat / 2 ? delay : heartbeat / 2;
        return limits with
        {
            LeaderStickiness = TimeSpan.FromMilliseconds(ElectionMilliseconds / 2.0),
            ElectionTimeoutMinimum = TimeSpan.FromMilliseconds(ElectionMilliseconds),
            ElectionTimeoutMaximum = TimeSpan.FromMilliseconds(2 * ElectionMilliseconds),
            HeartbeatInterval = heartbeat,
            SpareVoterDelay = Cap(limits.SpareVoterDelay),
            CommittedDelay = Cap(limits.CommittedDelay),
            LeaseDriftMargin = TimeSpan.FromMilliseconds(ElectionMilliseconds / 10.0),
            CachedBytes = LogCacheBytes,
            WindowBytes = Math.Min(limits.WindowBytes, InFlightBytes),

            // The host enforces this limit before a command runs. The core must not reject a change that has already been executed.
            UncommittedBytes = long.MaxValue,
        };
    }
}
