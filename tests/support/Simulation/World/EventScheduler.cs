namespace Simulation.World;

/// <summary>
/// The simulation's virtual clock and event queue. Events scheduled for the same time run in the order they were scheduled.
/// </summary>
internal sealed class EventScheduler
{
    private readonly PriorityQueue<Action, (TimeSpan Time, long Number)> _events = new();
    private long _sequence;

    public TimeSpan Now { get; private set; }

    public void Schedule(TimeSpan delay, Action action) => _events.Enqueue(action, (Now + delay, _sequence++));

    /// <summary>Runs the next event, unless it is scheduled after <paramref name="until"/>.</summary>
    /// <returns><see langword="true"/> if an event was run.</returns>
    public bool Step(TimeSpan until)
    {
        if (!_events.TryPeek(out var action, out var when) || when.Time > until)
        {
            Now = until > Now ? until : Now;
            return false;
        }

        _events.Dequeue();
        Now = when.Time;
        action();
        return true;
    }
}
