namespace Simulation.World;

/// <summary>Simulates a machine's clocks: a monotonic clock that runs slightly fast or slow, and an adjustable wall clock.</summary>
internal sealed class SimulatedClock(EventScheduler scheduler) : TimeProvider
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private TimeSpan _setAt;
    private TimeSpan _wall;
    private double _wallRate = 1;

    /// <summary>Gets the rate of the monotonic clock. The rate is fixed because changing it would make the clock jump.</summary>
    public double Rate { get; init; } = 1;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>Gets the current time of the monotonic clock.</summary>
    public TimeSpan Monotonic => scheduler.Now * Rate;

    private TimeSpan Wall => _wall + ((scheduler.Now - _setAt) * _wallRate);

    public override long GetTimestamp() => Monotonic.Ticks;

    public override DateTimeOffset GetUtcNow() => Start + Wall;

    /// <summary>Moves the wall clock forward or backward by the specified amount.</summary>
    public void Step(TimeSpan by) => Set(Wall + by, _wallRate);

    /// <summary>Sets the rate at which the wall clock advances.</summary>
    public void Drift(double rate) => Set(Wall, rate);

    /// <summary>Resets the wall clock to the correct time and rate.</summary>
    public void Correct() => Set(scheduler.Now, 1);

    private void Set(TimeSpan wall, double rate)
    {
        _wall = wall;
        _wallRate = rate;
        _setAt = scheduler.Now;
    }
}
