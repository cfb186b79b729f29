namespace Simulation.World;

/// <summary>
/// The simulation's virtual clock and event queue. Events scheduled for the same time run in the order they were scheduled.
/// </summary>
internal sealed class Agenda
{
    private readonly PriorityQueue<Action, (TimeSpan Time, long Number)> _plans = new();
    private long _planned;

    public TimeSpan Now { get; private set; }

    public void In(TimeSpan delay, Action action) => _plans.Enqueue(action, (Now + delay, _planned++));

    /// <summary>Runs the next event, unless it is scheduled after <paramref name="until"/>.</summary>
    /// <returns><see langword="true"/> if an event was run.</returns>
    public bool Step(TimeSpan until)
    {
        if (!_plans.TryPeek(out var action, out var when) || when.Time > until)
        {
            Now = until > Now ? until : Now;
            return false;
        }

        _plans.Dequeue();
        Now = when.Time;
        action();
        return true;
    }
}
