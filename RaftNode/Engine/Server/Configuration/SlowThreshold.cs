using System.Diagnostics;

namespace RaftNode.Server.Configuration;

/// <summary>
/// The execution time at which a command is considered slow (<c>slowlog-log-slower-than</c>). Slow commands get a SLOWLOG entry and a trace
/// span.
/// </summary>
internal sealed class SlowThreshold
{
    public SlowThreshold() => Microseconds = 10_000;

    /// <summary>Gets or sets the threshold in microseconds. A negative value means that no command is considered slow.</summary>
    public long Microseconds
    {
        get;
        set
        {
            field = value;
            Ticks = value < 0 ? long.MaxValue : (long)Math.Min(long.MaxValue, value * (Stopwatch.Frequency / 1e6));
        }
    }

    /// <summary>Gets the threshold in stopwatch ticks, the unit in which commands are timed.</summary>
    public long Ticks { get; private set; }
}
