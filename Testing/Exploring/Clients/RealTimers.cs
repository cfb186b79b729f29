using System.Collections.Concurrent;
using System.Diagnostics;
using StackExchange.Redis;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Tracks the one-shot system timers that an actor starts. The explorer can observe them, but can't control them.</summary>
internal sealed class RealTimers
{
    /// <summary>The maximum number of timers that are tracked.</summary>
    private const int MaxTimers = 1000;

    /// <summary>The time after which an overdue timer counts as canceled. The runtime doesn't report cancellation.</summary>
    private static readonly TimeSpan MaxLateness = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<long, (long Start, TimeSpan Length, Kind Kind)> _timers = new(concurrencyLevel: 1, capacity: 3);
    private volatile bool _hasFired;
    private volatile bool _hasTimers;
    private long _markedAt;
    private int _timeouts;

    private enum Kind
    {
        Delay,
        Timeout,

        /// <summary>A timer that StackExchange.Redis or a system library uses internally.</summary>
        Internal,
    }

    /// <summary>Gets a value indicating whether any delay has elapsed.</summary>
    public bool HasWaited { get; private set; }

    /// <summary>Gets the number of timeouts that have elapsed.</summary>
    public int Timeouts => Volatile.Read(ref _timeouts);

    /// <summary>Gets a value indicating whether a timer that was pending at the last call to <see cref="Mark"/> has elapsed.</summary>
    public bool HasFired => _hasFired;

    /// <summary>Gets the lengths of the delays that may still elapse. Timeouts are excluded, because most are canceled.</summary>
    public IEnumerable<TimeSpan> Delays => _timers.Select(timer => timer.Value)
        .Where(timer => timer.Kind == Kind.Delay && Stopwatch.GetElapsedTime(timer.Start) < timer.Length + MaxLateness)
        .Select(timer => timer.Length);

    public bool HasDelayWithin(TimeSpan limit) => _hasTimers && Delays.Any(delay => delay <= limit);

    /// <summary>Determines whether all delays of a given length have elapsed.</summary>
    public bool HaveElapsed(TimeSpan length) => !_timers.Any(timer => timer.Value.Kind == Kind.Delay && timer.Value.Length == length);

    public void Mark() => (_markedAt, _hasFired) = (Stopwatch.GetTimestamp(), false);

    public void OnStarted(long id, TimeSpan length)
    {
        if (_timers.Count < MaxTimers)
        {
            _hasTimers = true;
            _timers[id] = (Stopwatch.GetTimestamp(), length, GetKind());
        }
    }

    /// <summary>Records that the current thread is about to run a timer's callback, and tracks that callback as a work item.</summary>
    public void OnFired(long id, PoolWork pool)
    {
        if (_timers.TryGetValue(id, out var timer))
        {
            pool.Enter();
            _hasFired |= timer.Start <= Volatile.Read(ref _markedAt);
            HasWaited |= timer.Kind == Kind.Delay;
            Interlocked.Add(ref _timeouts, timer.Kind == Kind.Timeout ? 1 : 0);
            _timers.TryRemove(id, out _);
        }
    }

    /// <summary>Determines the kind of a new timer from the call stack.</summary>
    private static Kind GetKind()
    {
        var creator = new StackTrace().GetFrames().Select(frame => frame.GetMethod()?.DeclaringType).OfType<Type>()
            .Where(type => type.Assembly != typeof(RealTimers).Assembly)
            .FirstOrDefault(type => type.Assembly != typeof(object).Assembly || VirtualTimer.IsTimeoutSource(type));
        return creator is null || creator.Assembly == typeof(ConnectionMultiplexer).Assembly ? Kind.Internal
            : VirtualTimer.IsTimeoutSource(creator) ? Kind.Timeout
            : creator.Namespace?.Split('.')[0] == nameof(System) ? Kind.Internal
            : Kind.Delay;
    }
}
