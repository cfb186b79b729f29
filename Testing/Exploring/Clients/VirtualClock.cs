using System.Collections.Immutable;
using RedisTopologies.Testing.Exploring.Server;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Implements <see cref="ExplorerRun.TimeProvider"/>. It reads the server's clock, and the scheduler fires its timers.</summary>
/// <param name="server">The server.</param>
/// <param name="onScheduled">Tells the scheduler that a timer has started.</param>
internal sealed class VirtualClock(SteppedServer server, Action onScheduled) : TimeProvider
{
    private ImmutableList<VirtualTimer> _timers = [];
    private int _reads;

    /// <summary>Gets the pending timers, in the order in which they were started.</summary>
    public ImmutableList<VirtualTimer> Timers => Volatile.Read(ref _timers);

    /// <summary>Gets the number of times that the code under test has read the time or started a timer.</summary>
    public int Reads => Volatile.Read(ref _reads);

    public override long TimestampFrequency => TimeSpan.MillisecondsPerSecond;

    public override long GetTimestamp()
    {
        Interlocked.Increment(ref _reads);
        return server.Now;
    }

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(GetTimestamp());

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ArgumentNullException.ThrowIfNull(callback);
        var timer = new VirtualTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Determines whether an actor has a pending timer that isn't a timeout.</summary>
    public bool HasDelay(Actor actor) => Timers.Exists(timer => timer.Owner == actor && !timer.IsTimeout);

    public void Add(VirtualTimer timer)
    {
        ImmutableInterlocked.Update(ref _timers, timers => timers.Remove(timer).Add(timer));
        onScheduled();
    }

    public void Remove(VirtualTimer timer) => ImmutableInterlocked.Update(ref _timers, timers => timers.Remove(timer));
}
