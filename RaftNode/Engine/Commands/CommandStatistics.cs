using RaftNode.Telemetry.Metrics;

namespace RaftNode.Commands;

/// <summary>The per-command statistics reported by INFO commandstats. Only the command execution thread updates them.</summary>
internal sealed class CommandStatistics
{
    public long Calls { get; set; }

    /// <summary>The total execution time of all calls, in nanoseconds.</summary>
    public long Nanoseconds { get; private set; }

    /// <summary>
    /// The number of calls rejected before execution, for example because of wrong arity, missing authentication, or the memory limit.
    /// </summary>
    public long Rejected { get; set; }

    /// <summary>The number of calls that were executed and replied with an error.</summary>
    public long Failed { get; set; }

    /// <summary>The latency histogram, or null if no latency has been recorded.</summary>
    public LatencyHistogram? Latencies { get; private set; }

    /// <summary>Records the duration of a call.</summary>
    /// <param name="nanoseconds">The duration of the call.</param>
    /// <param name="trackLatency">Whether to also add the duration to the histogram (the <c>latency-tracking</c> setting).</param>
    public void Add(long nanoseconds, bool trackLatency)
    {
        Nanoseconds += nanoseconds;
        if (trackLatency)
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
