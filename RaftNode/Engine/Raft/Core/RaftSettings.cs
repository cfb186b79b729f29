namespace RaftNode.Raft.Core;

/// <summary>
/// Defines the timeouts and limits of a Raft node. All nodes should use the same settings, and leases are only safe if the timeouts match.
/// </summary>
internal sealed record RaftSettings
{
    /// <summary>
    /// Gets the leader stickiness period: how long a node rejects vote requests from other candidates after it last heard from the leader.
    /// </summary>
    /// <remarks>
    /// Leases depend on this period. It spans several heartbeats, so that a node that rejoins after a network partition can't disrupt a
    /// healthy leader.
    /// </remarks>
    public TimeSpan LeaderStickiness { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>Gets the minimum time that a follower waits without hearing from the leader before it starts an election.</summary>
    /// <remarks>
    /// The value is large enough that garbage collection pauses, slow writes and CPU load don't trigger elections. A follower waits less if
    /// it knows that the leader's process has exited.
    /// </remarks>
    public TimeSpan ElectionTimeoutMinimum { get; init; } = TimeSpan.FromMilliseconds(600);

    /// <summary>
    /// Gets the upper bound of the randomized election timeout (Raft paper 5.2). A leader steps down if it doesn't hear from a quorum for
    /// this long.
    /// </summary>
    public TimeSpan ElectionTimeoutMaximum { get; init; } = TimeSpan.FromMilliseconds(1200);

    /// <summary>
    /// Gets the interval between heartbeats. It is a fraction of the minimum election timeout, so that a single lost heartbeat doesn't
    /// trigger an election.
    /// </summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(60);

    /// <summary>
    /// Gets the maximum time that the leader delays sending uncommitted entries to voters that aren't needed for a quorum.
    /// </summary>
    /// <remarks>If a voter in the quorum fails, this delay is added to the latency of a write.</remarks>
    public TimeSpan SpareVoterDelay { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary>Gets the maximum time that the leader delays sending committed entries to voters that aren't needed for a quorum.</summary>
    /// <remarks>
    /// The delay affects only how soon those voters can serve the new data. Batching is worthwhile because each message costs about as much
    /// as ten entries.
    /// </remarks>
    public TimeSpan CommittedDelay { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Gets the safety margin for clock drift. The leader lease is shorter than <see cref="LeaderStickiness"/> by this amount.
    /// </summary>
    public TimeSpan LeaseDriftMargin { get; init; } = TimeSpan.FromMilliseconds(60);

    /// <summary>Gets the maximum number of unacknowledged bytes in flight to a follower.</summary>
    public long WindowBytes { get; init; } = 8 * 1024 * 1024;

    /// <summary>Gets the maximum number of unacknowledged AppendEntries messages in flight to a follower.</summary>
    public int WindowMessages { get; init; } = 64;

    /// <summary>
    /// Gets the maximum total size of the entries in one AppendEntries message, in bytes. A larger entry is sent in its own message.
    /// </summary>
    public int AppendBytes { get; init; } = 256 * 1024;

    /// <summary>
    /// Gets the maximum total size of the uncommitted entries on a leader, in bytes. Further proposals are rejected so that a leader
    /// without a quorum doesn't run out of memory.
    /// </summary>
    public long UncommittedBytes { get; init; } = 256 * 1024 * 1024;

    /// <summary>
    /// Gets the maximum size of the in-memory log cache, in bytes. The cache keeps committed, persisted entries for followers that are
    /// slightly behind.
    /// </summary>
    public long CachedBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>Gets the size to which the in-memory log cache shrinks when no node is behind, in bytes.</summary>
    public long IdleCachedBytes { get; init; } = 512 * 1024;

    /// <summary>
    /// Gets the maximum size of a snapshot chunk, in bytes. It matches the size of an AppendEntries message so that neither kind of message
    /// blocks the other.
    /// </summary>
    public int SnapshotChunkBytes { get; init; } = 256 * 1024;

    /// <summary>
    /// Gets the maximum number of reads that can wait for confirmation. Additional follower reads are rejected, but the leader's own reads
    /// aren't.
    /// </summary>
    /// <remarks>A server requests one read per event loop iteration, so the limit is reached only when the quorum is lost.</remarks>
    public int MaxWaitingReads { get; init; } = 16 * 1024;

    /// <summary>
    /// Gets the maximum number of unconfirmed heartbeat rounds for reads. The limit allows pipelining on a slow network without flooding a
    /// fast network.
    /// </summary>
    public int MaxReadRounds { get; init; } = 4;

    /// <summary>Gets the safety rules for commits and membership changes. They can't be changed through server configuration.</summary>
    public LeaderRules Rules { get; init; } = LeaderRules.Raft;

    /// <summary>Gets the safety rules for client leases. They can't be changed through server configuration.</summary>
    public LeaseRules Leases { get; init; } = LeaseRules.Default;

    /// <summary>
    /// Gets the duration of the leader lease. After a quorum acknowledges a heartbeat round, no other leader can be elected for this long,
    /// measured from when the round was sent.
    /// </summary>
    public TimeSpan LeaseDuration => LeaderStickiness - LeaseDriftMargin;

    /// <summary>Validates the settings.</summary>
    /// <exception cref="ArgumentException">A setting is invalid or conflicts with another setting.</exception>
    public void Validate()
    {
        Require(HeartbeatInterval > TimeSpan.Zero, "The heartbeat interval must be positive.");
        Require(HeartbeatInterval * 2 <= LeaderStickiness, "The leader stickiness period must be at least two heartbeat intervals.");
        Require(
            SpareVoterDelay >= TimeSpan.Zero && SpareVoterDelay < HeartbeatInterval,
            "The batching delay for uncommitted entries must be nonnegative and shorter than the heartbeat interval.");
        Require(
            CommittedDelay >= TimeSpan.Zero && CommittedDelay < HeartbeatInterval,
            "The batching delay for committed entries must be nonnegative and shorter than the heartbeat interval.");
        Require(LeaderStickiness <= ElectionTimeoutMinimum, "The leader stickiness period must not exceed the minimum election timeout.");
        Require(ElectionTimeoutMaximum > ElectionTimeoutMinimum, "The maximum election timeout must be greater than the minimum.");
        Require(
            LeaseDriftMargin >= TimeSpan.Zero && LeaseDuration > TimeSpan.Zero,
            "The clock drift margin must be nonnegative and shorter than the leader stickiness period.");
        Require(
            WindowBytes > 0 && WindowMessages > 0 && AppendBytes > 0 && SnapshotChunkBytes > 0,
            "The flow control limits and message sizes must be positive.");
        Require(
            UncommittedBytes > 0 && CachedBytes >= 0 && MaxWaitingReads > 0 && MaxReadRounds > 0,
            "The limits on uncommitted data and pending reads must be positive, and the cache size must not be negative.");
    }

    private static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw new ArgumentException(message);
        }
    }
}
