namespace RaftNode.Raft.Core.Roles;

/// <summary>The ways in which entries are sent to a member.</summary>
internal enum ProgressMode
{
    /// <summary>One message at a time, while it is not known where the member's log and the leader's part.</summary>
    Probe,

    /// <summary>The member's log matches up to its match index, so many messages may be in flight.</summary>
    Replicate,

    /// <summary>The member lacks entries that the log has no more: a snapshot is being sent.</summary>
    Snapshot,
}

/// <summary>The progress of another member, as the leader knows it.</summary>
internal sealed class Progress(ulong id, long next, TimeSpan now, RaftSettings settings)
{
    private readonly AnswerTime _entries = new();
    private readonly AnswerTime _rounds = new();

    public ulong Id => id;

    public bool IsVoter { get; set; }

    public ProgressMode Mode { get; private set; } = ProgressMode.Probe;

    /// <summary>The index up to which the member has the leader's log on its disk.</summary>
    public long Match { get; private set; }

    /// <summary>The index of the entry to send next.</summary>
    public long Next { get; private set; } = next;

    public InflightWindow Inflight { get; } = new(settings.WindowBytes, settings.WindowMessages);

    /// <summary>The time at which the probe that is under way was sent; null when none is.</summary>
    public TimeSpan? ProbedAt { get; set; }

    /// <summary>The time at which the member answered last, or the leadership began.</summary>
    public TimeSpan Contact { get; set; } = now;

    /// <summary>Whether the member has acknowledged entries since the last heartbeat.</summary>
    public bool HasAcknowledged { get; set; }

    /// <summary>The latest round of heartbeats that the member has answered.</summary>
    public long Round { get; private set; }

    /// <summary>The time that the member took to answer that round; null when it answered none, or that is not known.</summary>
    public TimeSpan? RoundTrip { get; private set; }

    /// <summary>Whether the member gets entries without delay.</summary>
    public bool IsFirst { get; set; } = true;

    /// <summary>Whether a client waits for this member, so that it gets the next entries as early as the first voters.</summary>
    public bool IsWaitedFor { get; set; }

    /// <summary>The place that it has for being first among the voters, the least first.</summary>
    public TimeSpan Rank { get; set; }

    /// <summary>The time since which entries are kept back for it; null where none are.</summary>
    public TimeSpan? KeptBackSince { get; set; }

    /// <summary>The snapshot that it is being sent.</summary>
    public SnapshotSending? Snapshot { get; private set; }

    /// <summary>The progress of the member's catching up, while it is a learner.</summary>
    public CatchUp CatchUp { get; } = new();

    /// <summary>Returns the recent answer time of the member, or the time of its present silence where that is longer.</summary>
    public TimeSpan AnswerTimeAt(TimeSpan time) => TimeSpan.FromTicks(Math.Max(_entries.At(time).Ticks, _rounds.At(time).Ticks));

    /// <summary>Notes that the member was sent a round of heartbeats.</summary>
    public void Asked(long round, TimeSpan time) => _rounds.Asked(round, time);

    /// <summary>Notes that the member answered a round of heartbeats.</summary>
    /// <param name="round">The number of the round.</param>
    /// <param name="elapsed">The time since the round was sent, if that is known.</param>
    /// <param name="time">The time.</param>
    public void Answered(long round, TimeSpan? elapsed, TimeSpan time)
    {
        _rounds.Answered(round, time);
        if (round > Round)
        {
            Round = round;
            RoundTrip = elapsed;
        }
    }

    /// <summary>Entries were sent.</summary>
    /// <param name="last">The index of the last one.</param>
    /// <param name="bytes">The size of the entries.</param>
    /// <param name="time">The time.</param>
    public void Sent(long last, long bytes, TimeSpan time)
    {
        _entries.Asked(last, time);
        Next = last + 1;
        Inflight.Add(last, bytes);
    }

    /// <summary>Notes that the member has everything up to an index on its disk.</summary>
    public void Acknowledged(long index, TimeSpan time)
    {
        _entries.Answered(index, time);
        HasAcknowledged = true;
        if (index > Match)
        {
            Match = index;
            Inflight.Acknowledge(index);
        }

        // Any acknowledgement shows that its log is the leader's up to the match, whichever message it answers.
        if (Mode == ProgressMode.Probe)
        {
            Mode = ProgressMode.Replicate;
            ProbedAt = null;
            Next = Match + 1;
        }

        Next = Math.Max(Next, Match + 1);
        Invariant.Holds(Next > Match, "what is sent next was not acknowledged");
    }

    /// <summary>Messages in flight may be lost.</summary>
    public void Probe() => Probe(Match + 1);

    /// <summary>Pauses sending until the member answers again, since messages to it are being lost.</summary>
    public void ProbeLater(TimeSpan now)
    {
        Probe();
        ProbedAt = now;
    }

    /// <summary>Probes at an earlier index, since the member's log diverges before the entries that were sent.</summary>
    /// <param name="next">The index from which to try again.</param>
    public void Probe(long next)
    {
        Mode = ProgressMode.Probe;
        ProbedAt = null;
        Snapshot = null;
        Inflight.Clear();
        Next = Math.Max(next, Match + 1);
    }

    /// <summary>Starts over with a member that has lost acknowledged entries.</summary>
    /// <param name="next">The index from which to try again.</param>
    public void StartOver(long next)
    {
        Match = 0;
        Probe(next);
    }

    public void Send(SnapshotSending snapshot)
    {
        Mode = ProgressMode.Snapshot;
        ProbedAt = null;
        Inflight.Clear();
        Snapshot = snapshot;
    }
}
