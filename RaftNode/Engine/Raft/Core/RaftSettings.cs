namespace RaftNode.Raft.Core;

/// <summary>The times and limits of a member. They should be the same on all members; leases require equal times.</summary>
internal sealed record RaftSettings
{
    /// <summary>
    /// The time after a leader's last message in which a member helps no other candidate, whatever it receives. Leases depend on it. It
    /// spans several heartbeats, so that a member that returns from a partition gets no votes (B2).
    /// </summary>
    public TimeSpan LoyaltyTime { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// The time after a leader's last message in which no follower campaigns, unless the leader's process is known to have ended. Silence
    /// proves little, so it is much longer than a garbage collection, a slow write and a busy machine take together.
    /// </summary>
    public TimeSpan ElectionTimeoutMinimum { get; init; } = TimeSpan.FromMilliseconds(600);

    /// <summary>
    /// The upper bound of the random election timeout (Raft paper 5.2). A leader without contact to a quorum for this long steps down.
    /// </summary>
    public TimeSpan ElectionTimeoutMaximum { get; init; } = TimeSpan.FromMilliseconds(1200);

    /// <summary>Several fit into the shortest election timeout, so that one lost heartbeat is no reason for an election.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(60);

    /// <summary>
    /// The longest delay of uncommitted entries for voters that a majority does not need: many rounds of a fast disk. When a needed voter
    /// fails, a write takes this much longer, since the spare voters get it only then.
    /// </summary>
    public TimeSpan SpareVoterDelay { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary>
    /// The same delay for entries that are already committed, which affects only immediate reads at a spare voter. It saves messages: each
    /// costs a member, and a shared disk, as much as ten entries.
    /// </summary>
    public TimeSpan CommittedDelay { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>The time by which a lease is shorter than <see cref="LoyaltyTime"/>, to allow for clock drift (B5).</summary>
    public TimeSpan LeaseDriftMargin { get; init; } = TimeSpan.FromMilliseconds(60);

    /// <summary>The most bytes under way to a member that has not acknowledged them: enough for a fast network's delay.</summary>
    public long WindowBytes { get; init; } = 8 * 1024 * 1024;

    /// <summary>The most messages with entries that are under way to a member.</summary>
    public int WindowMessages { get; init; } = 64;

    /// <summary>The bytes of entries in a message; a larger entry goes alone.</summary>
    public int AppendBytes { get; init; } = 256 * 1024;

    /// <summary>The most uncommitted bytes on a leader. It refuses more, so that a lost quorum does not fill its memory (B21).</summary>
    public long UncommittedBytes { get; init; } = 256 * 1024 * 1024;

    /// <summary>Entries that are committed and on disk are kept in memory up to this, for members that lag a little.</summary>
    public long CachedBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>The part of <see cref="CachedBytes"/> that is used while no member lags.</summary>
    public long IdleCachedBytes { get; init; } = 512 * 1024;

    /// <summary>The bytes of a snapshot in a message: as many as an append's, so that neither holds up the other.</summary>
    public int SnapshotPartBytes { get; init; } = 256 * 1024;

    /// <summary>
    /// Reads that wait to be confirmed; more are refused. A server asks once a round of its loop, so that only a lost quorum fills it.
    /// </summary>
    public int MaxWaitingReads { get; init; } = 16 * 1024;

    /// <summary>The most heartbeat rounds in flight for reads: enough for a slow network, and few messages on a fast one.</summary>
    public int MaxReadRounds { get; init; } = 4;

    /// <summary>The rules for the decisions of a leader. No setting of a server changes them.</summary>
    public LeaderRules Rules { get; init; } = LeaderRules.Raft;

    /// <summary>The rules for the leases of clients. No setting of a server changes them.</summary>
    public LeaseRules Leases { get; init; } = LeaseRules.Exact;

    /// <summary>
    /// The length of a lease. Once a quorum has answered a round of heartbeats, no other leader can be elected for this long after the
    /// round was sent.
    /// </summary>
    public TimeSpan LeaseDuration => LoyaltyTime - LeaseDriftMargin;

    /// <summary>Checks that the settings make sense together.</summary>
    /// <exception cref="ArgumentException">A setting is invalid or contradicts another; the message says which.</exception>
    public void Validate()
    {
        Require(HeartbeatInterval > TimeSpan.Zero, "heartbeats have no interval");
        Require(HeartbeatInterval * 2 <= LoyaltyTime, "two heartbeats do not fit into the time of loyalty");
        Require(
            SpareVoterDelay >= TimeSpan.Zero && SpareVoterDelay < HeartbeatInterval,
            "spare voters are kept waiting for longer than a heartbeat");
        Require(
            CommittedDelay >= TimeSpan.Zero && CommittedDelay < HeartbeatInterval,
            "committed entries are kept back for longer than a heartbeat");
        Require(LoyaltyTime <= ElectionTimeoutMinimum, "a follower would campaign before others may help it");
        Require(ElectionTimeoutMaximum > ElectionTimeoutMinimum, "the longest election timeout is not longer than the shortest");
        Require(LeaseDriftMargin >= TimeSpan.Zero && LeaseDuration > TimeSpan.Zero, "the margin for drifting clocks leaves no lease");
        Require(WindowBytes > 0 && WindowMessages > 0 && AppendBytes > 0 && SnapshotPartBytes > 0, "a window or a part is empty");
        Require(UncommittedBytes > 0 && CachedBytes >= 0 && MaxWaitingReads > 0 && MaxReadRounds > 0, "a limit of memory is empty");
    }

    private static void Require(bool holds, string problem)
    {
        if (!holds)
        {
            throw new ArgumentException(problem);
        }
    }
}
