namespace RaftNode.Raft.Core.Roles;

/// <summary>Specifies how the leader replicates entries to a follower.</summary>
internal enum ProgressMode
{
    /// <summary>The leader sends one message at a time until it finds the index where the follower's log matches its own.</summary>
    Probe,

    /// <summary>The follower's log is known to match, so the leader pipelines multiple messages.</summary>
    Replicate,

    /// <summary>The leader is sending a snapshot because the follower needs entries that are no longer in the log.</summary>
    Snapshot,
}

/// <summary>Tracks the replication progress of one follower on the leader.</summary>
internal sealed class Progress(ulong id, long next, TimeSpan now, RaftSettings settings)
{
    private readonly LatencyTracker _entries = new();
    private readonly LatencyTracker _rounds = new();

    public ulong Id => id;

    public bool IsVoter { get; set; }

    public ProgressMode Mode { get; private set; } = ProgressMode.Probe;

    /// <summary>Gets the match index, which is the highest index that the follower is known to have persisted.</summary>
    public long Match { get; private set; }

    /// <summary>Gets the index of the next entry to send to the follower.</summary>
    public long Next { get; private set; } = next;

    public InflightWindow Inflight { get; } = new(settings.WindowBytes, settings.WindowMessages);

    /// <summary>Gets or sets the time when the outstanding probe was sent, or null if no probe is outstanding.</summary>
    public TimeSpan? ProbedAt { get; set; }

    /// <summary>
    /// Gets or sets the time of the follower's last reply. The initial value is the time when the leader started tracking the follower.
    /// </summary>
    public TimeSpan Contact { get; set; } = now;

    /// <summary>Gets or sets a value indicating whether the follower has acknowledged any entries since the last heartbeat.</summary>
    public bool HasAcknowledged { get; set; }

    /// <summary>Gets the latest heartbeat round that the follower has acknowledged.</summary>
    public long Round { get; private set; }

    /// <summary>Gets the round-trip time of the last acknowledged heartbeat, or null if it is unknown.</summary>
    public TimeSpan? RoundTrip { get; private set; }

    /// <summary>
    /// Gets or sets a value indicating whether the follower receives new entries immediately instead of in delayed batches.
    /// </summary>
    public bool IsPreferred { get; set; } = true;

    /// <summary>
    /// Gets or sets a value indicating whether a client is waiting for this follower. If so, the follower receives the next entries without
    /// the batching delay.
    /// </summary>
    public bool IsAwaited { get; set; }

    /// <summary>Gets or sets the adjusted latency that is used to select the fastest voters. Lower values are preferred.</summary>
    public TimeSpan Rank { get; set; }

    /// <summary>
    /// Gets or sets the time when the leader started delaying entries for this follower, or null if no entries are delayed.
    /// </summary>
    public TimeSpan? DelayedSince { get; set; }

    /// <summary>Gets the snapshot transfer to this follower, or null if none is in progress.</summary>
    public OutgoingSnapshot? Snapshot { get; private set; }

    /// <summary>Gets the catch-up state that determines when a learner can be promoted.</summary>
    public CatchUpTracker CatchUp { get; } = new();

    /// <summary>Returns the follower's average reply latency or the age of its outstanding request, whichever is greater.</summary>
    public TimeSpan GetLatency(TimeSpan time) =>
        TimeSpan.FromTicks(Math.Max(_entries.GetLatency(time).Ticks, _rounds.GetLatency(time).Ticks));

    /// <summary>Records that a heartbeat was sent to the follower.</summary>
    public void RecordHeartbeatSent(long round, TimeSpan time) => _rounds.RecordSent(round, time);

    /// <summary>Records that the follower acknowledged a heartbeat.</summary>
    /// <param name="round">The heartbeat round number.</param>
    /// <param name="elapsed">The time since the heartbeat was sent, or null if it is unknown.</param>
    /// <param name="time">The current time.</param>
    public void RecordHeartbeatReply(long round, TimeSpan? elapsed, TimeSpan time)
    {
        _rounds.RecordReply(round, time);
        if (round > Round)
        {
            Round = round;
            RoundTrip = elapsed;
        }
    }

    /// <summary>Records that entries were sent to the follower.</summary>
    /// <param name="last">The index of the last entry sent.</param>
    /// <param name="bytes">The total size of the entries, in bytes.</param>
    /// <param name="time">The current time.</param>
    public void RecordSent(long last, long bytes, TimeSpan time)
    {
        _entries.RecordSent(last, time);
        Next = last + 1;
        Inflight.Add(last, bytes);
    }

    /// <summary>Records that the follower has persisted all entries up to the specified index.</summary>
    public void RecordAcknowledged(long index, TimeSpan time)
    {
        _entries.RecordReply(index, time);
        HasAcknowledged = true;
        if (index > Match)
        {
            Match = index;
            Inflight.Acknowledge(index);
        }

        // Any acknowledgment, even a delayed one, proves that the logs match up to the match index. Stop probing.
        if (Mode == ProgressMode.Probe)
        {
            Mode = ProgressMode.Replicate;
            ProbedAt = null;
            Next = Match + 1;
        }

        Next = Math.Max(Next, Match + 1);
        Invariant.Assert(Next > Match, "the next index must be greater than the match index");
    }

    /// <summary>Switches to probe mode starting after the match index, because in-flight messages may have been lost.</summary>
    public void Probe() => Probe(Match + 1);

    /// <summary>Switches to probe mode and pauses sending until the follower replies again.</summary>
    public void ProbeLater(TimeSpan now)
    {
        Probe();
        ProbedAt = now;
    }

    /// <summary>Switches to probe mode and discards the in-flight state.</summary>
    /// <param name="next">The index to probe next. It is raised if necessary to stay above the match index.</param>
    public void Probe(long next)
    {
        Mode = ProgressMode.Probe;
        ProbedAt = null;
        Snapshot = null;
        Inflight.Clear();
        Next = Math.Max(next, Match + 1);
    }

    /// <summary>Resets the match index and switches to probe mode for a follower that has lost acknowledged entries.</summary>
    /// <param name="next">The index to probe next.</param>
    public void ResetMatch(long next)
    {
        Match = 0;
        Probe(next);
    }

    public void BecomeSnapshot(OutgoingSnapshot snapshot)
    {
        Mode = ProgressMode.Snapshot;
        ProbedAt = null;
        Inflight.Clear();
        Snapshot = snapshot;
    }
}
