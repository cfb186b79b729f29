using System.Diagnostics;

namespace RaftNode.Server.Configuration;

/// <summary>The duration from which a command is slow (<c>slowlog-log-slower-than</c>) and gets a SLOWLOG entry and a span.</summary>
internal sealed class SlowThreshold
{
    public SlowThreshold() => Microseconds = 10_000;

    /// <summary>The duration from which a command is slow; a negative one makes none slow.</summary>
    public long Microseconds
    {
        get;
        set
        {
            field = value;
            Ticks = value < 0 ? long.MaxValue : (long)Math.Min(long.MaxValue, value * (Stopwatch.Frequency / 1e6));
        }
    }

    /// <summary>The same in ticks of the stopwatch, which is what commands are measured in.</summary>
    public long Ticks { get; private set; }
}
