namespace RedisLib.Connections;

/// <summary>
/// Runs the timeout checks of a link: frequently while commands are in flight, and otherwise only when a heartbeat is due. Each tick wakes
/// the thread pool, so constant ticking would be the main cost of an idle connection.
/// </summary>
/// <remarks>The link's lock serializes calls to <see cref="Wake"/> and <see cref="Sleep"/>.</remarks>
internal sealed class LinkTimer : IDisposable
{
    /// <summary>The interval between timeout checks. A timeout can be detected up to this much later than it is due.</summary>
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>The longest sleep. A heartbeat interval can be longer than a timer supports.</summary>
    private static readonly TimeSpan MaxSleep = TimeSpan.FromHours(1);

    private readonly ITimer _timer;
    private bool _isTicking;

    public LinkTimer(TimeProvider clock, Action tick)
    {
        using (ExecutionContext.SuppressFlow())
        {
            _timer = clock.CreateTimer(_ => tick(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Starts the frequent ticks, unless they are already running.</summary>
    public void Wake()
    {
        if (!_isTicking)
        {
            _isTicking = true;
            _ = _timer.Change(TickInterval, TickInterval);
        }
    }

    /// <summary>Suspends the ticks for the specified time, or until <see cref="Wake"/> is called.</summary>
    public void Sleep(TimeSpan time)
    {
        _isTicking = false;
        _ = _timer.Change(TimeSpan.FromTicks(Math.Clamp(time.Ticks, TickInterval.Ticks, MaxSleep.Ticks)), TickInterval);
    }

    public void Dispose() => _timer.Dispose();
}
