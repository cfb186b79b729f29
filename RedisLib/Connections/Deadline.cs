namespace RedisLib.Connections;

/// <summary>Represents the point in time by which an operation must complete, measured with a monotonic clock.</summary>
internal readonly struct Deadline(TimeProvider clock, TimeSpan timeout)
{
    private readonly long _start = clock.GetTimestamp();

    /// <summary>Gets the time remaining until the deadline, or zero if it has passed.</summary>
    public TimeSpan Remaining
    {
        get
        {
            var left = timeout - clock.GetElapsedTime(_start);
            return left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }
    }

    /// <summary>Returns a new deadline that starts now and allows the remaining time divided by <paramref name="parts"/>.</summary>
    public Deadline Divide(int parts) => new(clock, Remaining / parts);

    public bool HasPassed => Remaining == TimeSpan.Zero;
}
