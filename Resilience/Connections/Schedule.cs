namespace RedisTopologies.Resilience.Connections;

/// <summary>Schedules a repeated action with a growing interval while a condition holds. Call it once in each watchdog tick.</summary>
/// <param name="minSeconds">The first interval between two repetitions.</param>
/// <param name="maxSeconds">The longest interval.</param>
internal sealed class Schedule(double minSeconds, double maxSeconds)
{
    /// <summary>The interval of a watchdog, which limits how soon it can react.</summary>
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    /// <summary>The divisor that turns a condition's duration into an interval. For example, the interval is 1 s after a minute.</summary>
    private const int AgeToInterval = 60;

    private TimeSpan _age, _next;

    /// <summary>Returns whether the action is due in this tick.</summary>
    public bool IsDue(bool condition)
    {
        (_age, _next) = condition ? (_age + Tick, _next) : (TimeSpan.Zero, TimeSpan.Zero);
        if (!condition || _age < _next)
        {
            return false;
        }

        _next = _age + TimeSpan.FromSeconds(Math.Clamp(_age.TotalSeconds / AgeToInterval, minSeconds, maxSeconds));
        return true;
    }
}
