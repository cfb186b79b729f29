using RaftNode.Raft.Core;
using RaftNode.Raft.Host.Retries;

namespace RaftNode.Raft.Host;

/// <summary>The <c>raft.</c> settings. Names, and defaults where they make sense, are those of RedisRaft.</summary>
internal sealed class GroupSettings
{
    /// <summary>Below this a garbage collection or a slow disk would be taken for a dead leader.</summary>
    public const int LeastElectionMilliseconds = 100;

    private const long MaxInFlightBytes = 256L << 20;

    /// <summary><c>raft.enabled</c>: the data is kept in the group's log, not in RDB or AOF files.</summary>
    public bool IsOn { get; set; }

    /// <summary>The id of this member (<c>raft.id</c>); 0 lets the group choose. It does not change once the server is a member.</summary>
    public long Id { get; set; }

    /// <summary><c>raft.addr</c>: <c>host:port</c> for other members; empty for the first bound address and <see cref="Port"/>.</summary>
    public string Address { get; set; } = "";

    /// <summary><c>raft.client-addr</c>: <c>host:port</c> for clients; empty for the host above and <c>port</c>.</summary>
    public string ClientAddress { get; set; } = "";

    /// <summary><c>raft.port</c>: the port for other members; 0 for <c>port</c> plus 10000, as in Redis Cluster.</summary>
    public int Port { get; set; }

    /// <summary><c>raft.secret</c>: members prove that they know it. If it is empty, any process can pose as a member.</summary>
    public string Secret { get; set; } = "";

    /// <summary>
    /// <c>cluster-service-name</c>: the name under which SENTINEL MASTERS lists the leader besides <c>mymaster</c>. An AppHost sets it for
    /// any image, so it has the <c>cluster-</c> prefix that older versions ignore. They fail to start on an unknown <c>raft.</c> setting.
    /// </summary>
    public string ServiceName { get; set; } = "";

    /// <summary>The folder of log and snapshots, in the server's own (<c>raft.folder</c>).</summary>
    public string FolderName { get; set; } = "raft";

    /// <summary><c>raft.election-timeout</c>: a silent leader is replaced after one to two of these, a dead one after half.</summary>
    public int ElectionMilliseconds { get; set; } = 600;

    /// <summary>The longest wait for a leader. An election takes up to two timeouts, and the first may fail.</summary>
    public int LeaderlessMilliseconds => 4 * ElectionMilliseconds;

    /// <summary><c>raft.request-timeout</c>, as RedisRaft calls the interval between heartbeats.</summary>
    public int HeartbeatMilliseconds { get; set; } = 60;

    /// <summary><c>raft.follower-proxy</c>: a follower forwards commands to the leader instead of answering MOVED.</summary>
    public bool IsProxy { get; set; }

    /// <summary>
    /// <c>raft.moving-timeout</c>: the time that clients get to move to the leader. With a handover it fits into the ten seconds after
    /// which orchestrators kill a process.
    /// </summary>
    public int MovingMilliseconds { get; set; } = 3000;

    /// <summary><c>raft.proxy-response-timeout</c>: the longest wait for the reply to a forwarded command.</summary>
    public int ProxyMilliseconds { get; set; } = 10_000;

    /// <summary>The time that joining a group may take, in milliseconds (<c>raft.join-timeout</c>).</summary>
    public int JoinMilliseconds { get; set; } = 120_000;

    /// <summary><c>raft.log-max-file-size</c>: the growth of the log that triggers a snapshot.</summary>
    public long SnapshotLogBytes { get; set; } = 128L << 20;

    /// <summary><c>raft.log-max-cache-size</c>: the part of the log that stays in memory for members that lag a little.</summary>
    public long CachedLogBytes { get; set; } = 64L << 20;

    /// <summary>The limit of each large buffer. The server derives it from its memory limit.</summary>
    public long BufferBytes { get; set; } = long.MaxValue;

    /// <summary>The effective size of the log cache.</summary>
    public long LogCacheBytes => Math.Min(CachedLogBytes, BufferBytes);

    /// <summary>The size of uncommitted or unwritten entries at which writes wait.</summary>
    public long InFlightBytes => Math.Min(MaxInFlightBytes, BufferBytes / 2);

    /// <summary>The size of all recorded replies at which sessions are evicted.</summary>
    public long RetryBytes => 2 * Math.Min(RetryLimits.MaxBytes / 2, BufferBytes);

    public RetryLimits Retries { get; set; } = new();

    /// <summary>The first pause in the leases of a cache that keeps delaying writes. Zero turns the penalty off.</summary>
    public TimeSpan LeasePenalty { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>The latest part of the log that compaction spares, for a backup that lags.</summary>
    public long KeptLogBytes { get; set; }

    /// <summary>A request of this size goes ahead in chunks. A shorter one delays others less than one more message would.</summary>
    public int LongRequestBytes { get; set; } = 1 << 20;

    /// <summary>The length of a chunk, in bytes: as long as entries usually get, which fit into one frame between members.</summary>
    public int ChunkBytes { get; set; } = 48 * 1024;

    /// <summary>The uncommitted bytes at which chunks pause. Other writes wait behind them: 50 ms at 10 MB a second.</summary>
    public long ChunksInFlightBytes { get; set; } = 512 * 1024;

    /// <summary>
    /// Whether a read waits until a majority has confirmed that this server leads still (<c>raft.quorum-reads</c>). Without that the lease
    /// of the leader has to do, which counts on clocks that run at about the same speed.
    /// </summary>
    public bool HasQuorumReads { get; set; } = true;

    /// <summary>
    /// <c>raft.cache-lease</c>: the longest wait for a near cache; 0 gives no leases. The default is the leader's own lease at the default
    /// election timeout, which no client's lease can exceed.
    /// </summary>
    public int CacheLeaseMilliseconds { get; set; } = 240;

    /// <summary>Returns the core's settings: the given limits, with the times that follow from these settings.</summary>
    public RaftSettings ForCore(RaftSettings limits)
    {
        var heartbeat = TimeSpan.FromMilliseconds(Math.Min(HeartbeatMilliseconds, ElectionMilliseconds / 4));
        TimeSpan Within(TimeSpan delay) => delay < heartbeat / 2 ? delay : heartbeat / 2;
        return limits with
        {
            LoyaltyTime = TimeSpan.FromMilliseconds(ElectionMilliseconds / 2.0),
            ElectionTimeoutMinimum = TimeSpan.FromMilliseconds(ElectionMilliseconds),
            ElectionTimeoutMaximum = TimeSpan.FromMilliseconds(2 * ElectionMilliseconds),
            HeartbeatInterval = heartbeat,
            SpareVoterDelay = Within(limits.SpareVoterDelay),
            CommittedDelay = Within(limits.CommittedDelay),
            LeaseDriftMargin = TimeSpan.FromMilliseconds(ElectionMilliseconds / 10.0),
            CachedBytes = LogCacheBytes,
            WindowBytes = Math.Min(limits.WindowBytes, InFlightBytes),

            // The limit applies before a command runs: the core must not refuse a change that was executed.
            UncommittedBytes = long.MaxValue,
        };
    }
}
