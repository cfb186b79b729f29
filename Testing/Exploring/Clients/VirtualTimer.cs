namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Represents a timer of a <see cref="VirtualClock"/>.</summary>
internal sealed class VirtualTimer(VirtualClock clock, TimerCallback callback, object? state) : ITimer
{
    private readonly ExecutionContext? _context = ExecutionContext.Capture();
    private TimeSpan _period;
    private volatile bool _isDisposed;

    /// <summary>Gets the actor that started the timer, or null if other code started it.</summary>
    public Actor? Owner { get; private set; }

    public bool IsPeriodic => _period > TimeSpan.Zero;

    public TimeSpan Length { get; private set; }

    /// <summary>Gets or sets the time at which the timer elapses, in Unix milliseconds.</summary>
    public long Due { get; set; }

    /// <summary>Gets a value indicating whether the timer cancels an operation. All other timers are delays.</summary>
    public bool IsTimeout { get; } = state is not null && IsTimeoutSource(state.GetType());

    /// <summary>Determines whether a type is <see cref="CancellationTokenSource"/> or the task that <c>WaitAsync</c> returns.</summary>
    public static bool IsTimeoutSource(Type type) =>
        type.IsAssignableTo(typeof(CancellationTokenSource)) || type.Name.StartsWith("CancellationPromise", StringComparison.Ordinal);

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(dueTime, Timeout.InfiniteTimeSpan);
        ArgumentOutOfRangeException.ThrowIfLessThan(period, Timeout.InfiniteTimeSpan);
        (Owner, _period) = (Actor.Current ?? Owner, period);
        Schedule(dueTime);
        return !_isDisposed;
    }

    /// <summary>Extends a delay as if it had been repeated until shortly before a given time.</summary>
    public void RepeatUntil(long time)
    {
        var length = (long)Math.Ceiling(Length.TotalMilliseconds);
        Due += IsTimeout || length == 0 ? 0 : Math.Max(time - Due - 1, 0) / length * length;
    }

    /// <summary>Queues the callback to the thread pool, and restarts the timer if it's periodic.</summary>
    public void Fire()
    {
        Schedule(IsPeriodic ? _period : Timeout.InfiniteTimeSpan);
        ThreadPool.UnsafeQueueUserWorkItem(_ => ExecutionContext.Run(_context ?? ExecutionContext.Capture()!, Invoke, state), state: null);

        void Invoke(object? argument)
        {
            Owner?.Enter();
            callback(argument);
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        clock.Remove(this);
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return default;
    }

    private void Schedule(TimeSpan length)
    {
        if (_isDisposed || length == Timeout.InfiniteTimeSpan)
        {
            clock.Remove(this);
            return;
        }

        (Length, Due) = (length, clock.GetTimestamp() + (long)Math.Ceiling(length.TotalMilliseconds));
        clock.Add(this);
    }
}
