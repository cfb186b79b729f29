namespace RaftNode.Commands;

/// <summary>The statistics of a command, as INFO commandstats reports them. Only the thread that executes commands writes them.</summary>
internal sealed class CommandStatistics
{
    public long Calls { get; set; }

    /// <summary>The time that all calls took together.</summary>
    public long Nanoseconds { get; private set; }

    /// <summary>Refused before it ran: wrong arity, no password, no memory.</summary>
    public long Rejected { get; set; }

    /// <summary>Answered with an error.</summary>
    public long Failed { get; set; }

    /// <summary>The histogram of the times of the calls; null when there are none, or tracking is off.</summary>
    public LatencyHistogram? Latencies { get; private set; }

    /// <summary>Adds the time of a call.</summary>
    /// <param name="nanoseconds">The time that the call took.</param>
    /// <param name="tracks">Whether the time goes into the histogram (<c>latency-tracking</c>).</param>
    public void Add(long nanoseconds, bool tracks)
    {
        Nanoseconds += nanoseconds;
        if (tracks)
        {
            (Latencies ??= new LatencyHistogram()).Add(nanoseconds);
        }
    }

    public void Reset()
    {
        Calls = Nanoseconds = Rejected = Failed = 0;
        Latencies = null;
    }
}
