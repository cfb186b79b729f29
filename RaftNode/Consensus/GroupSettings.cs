using RaftNode.Raft;

namespace RaftNode.Consensus;

/// <summary>The settings for a server's part in a Raft group. Names and, where they make sense, defaults are those that users of RedisRaft know (<c>raft.</c>).</summary>
internal sealed class GroupSettings
{
    /// <summary>Below this a garbage collection or a slow disk would be taken for a dead leader.</summary>
    public const int LeastElectionMilliseconds = 100;

    /// <summary>Whether it is a server of a group at all (<c>raft.enabled</c>). Its data is then the group's, and not in RDB or AOF files.</summary>
    public bool IsOn { get; set; }

    /// <summary>The id of this member (<c>raft.id</c>); 0 lets the group choose. It does not change once the server is a member.</summary>
    public long Id { get; set; }

    /// <summary>The address for other members, as <c>host:port</c> (<c>raft.addr</c>); empty for the first address that the server listens on, and the port below.</summary>
    public string Address { get; set; } = "";

    /// <summary>The address to which clients of this server are sent, as <c>host:port</c> (<c>raft.client-addr</c>); empty for the host above and <c>port</c>.</summary>
    public string ClientAddress { get; set; } = "";

    /// <summary>The port that other members connect to (<c>raft.port</c>); 0 for <c>port</c> and 10000 more, as Redis Cluster has it.</summary>
    public int Port { get; set; }

    /// <summary>The secret that members prove to know when they connect to each other (<c>raft.secret</c>). When it is empty, whoever reaches the port can be a member.</summary>
    public string Secret { get; set; } = "";

    /// <summary>The folder of log and snapshots, in the server's own (<c>raft.folder</c>).</summary>
    public string FolderName { get; set; } = "raft";

    /// <summary>
    /// Without a word of the leader for between one and two times as long, in milliseconds, another one is elected (<c>raft.election-timeout</c>);
    /// after half as long where its process is known to have ended.
    /// </summary>
    public int ElectionMilliseconds { get; set; } = 600;

    /// <summary>
    /// The time without a leader, in milliseconds, after which whoever waits for one gives up: an election takes as long as twice the timeout, and
    /// not each one elects somebody.
    /// </summary>
    public int LeaderlessMilliseconds => 4 * ElectionMilliseconds;

    /// <summary>The interval at which the leader says that it is there, in milliseconds (<c>raft.request-timeout</c>, the name that RedisRaft has for it).</summary>
    public int HeartbeatMilliseconds { get; set; } = 60;

    /// <summary>Whether a follower forwards what its clients ask of data to the leader, instead of naming the leader (<c>raft.follower-proxy</c>).</summary>
    public bool IsProxy { get; set; }

    /// <summary>The time that a follower waits for the leader's answer to what it has forwarded, in milliseconds (<c>raft.proxy-response-timeout</c>).</summary>
    public int ProxyMilliseconds { get; set; } = 10_000;

    /// <summary>The time that joining a group may take, in milliseconds (<c>raft.join-timeout</c>).</summary>
    public int JoinMilliseconds { get; set; } = 120_000;

    /// <summary>A log that got as long since the last snapshot, in bytes, is followed by a new one (<c>raft.log-max-file-size</c>).</summary>
    public long SnapshotLogBytes { get; set; } = 128L << 20;

    /// <summary>The part of the log that is kept in memory for members that lag a little, in bytes (<c>raft.log-max-cache-size</c>).</summary>
    public long CachedLogBytes { get; set; } = 64L << 20;

    /// <summary>
    /// A request that is as long, in bytes, is sent to the other members in chunks before it is executed. Shorter ones are agreed upon as a whole, which
    /// holds up others for less time than one more message takes.
    /// </summary>
    public int LongRequestBytes { get; set; } = 1 << 20;

    /// <summary>The length of a chunk, in bytes: as long as entries usually get, which fit into one frame between members.</summary>
    public int ChunkBytes { get; set; } = 48 * 1024;

    /// <summary>
    /// The most bytes that may wait to be agreed upon when the next chunk is proposed: what other clients change waits behind them, for 50 ms where the
    /// disks take 10 MB a second.
    /// </summary>
    public long ChunksInFlightBytes { get; set; } = 512 * 1024;

    /// <summary>
    /// Whether a read waits until a majority has confirmed that this server leads still (<c>raft.quorum-reads</c>). Without that the lease
    /// of the leader has to do, which counts on clocks that run at about the same speed.
    /// </summary>
    public bool HasQuorumReads { get; set; } = true;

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
            CachedBytes = CachedLogBytes,

            // The limit applies before a command runs: the core must not refuse a change that was executed.
            UncommittedBytes = long.MaxValue,
        };
    }
}
