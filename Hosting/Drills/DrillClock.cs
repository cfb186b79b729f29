namespace RedisTopologies.Hosting.Drills;

/// <summary>Measures the time since a drill started, in the unit of its timeline.</summary>
internal sealed class DrillClock(TimeProvider time)
{
    /// <summary>The number of decimal places of a time. A rounded number takes less space in a saved timeline.</summary>
    private const int Decimals = 4;

    private readonly long _start = time.GetTimestamp();

    public TimeProvider Time => time;

    public DateTimeOffset Start { get; } = time.GetUtcNow();

    /// <summary>Gets the seconds since the drill started.</summary>
    public double Now => GetElapsed(0);

    /// <summary>Returns the seconds since an earlier value of <see cref="Now"/>.</summary>
    public double GetElapsed(double since) => Math.Round(time.GetElapsedTime(_start).TotalSeconds - since, Decimals);
}
