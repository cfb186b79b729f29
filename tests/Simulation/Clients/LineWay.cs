namespace Simulation.Clients;

/// <summary>One direction of a simulated TCP connection.</summary>
/// <param name="life">The simulation.</param>
/// <param name="isCut">Returns whether delivery is currently blocked.</param>
internal sealed class LineWay(Life life, Func<bool>? isCut)
{
    /// <summary>The simulated TCP retransmission timeout.</summary>
    private static readonly TimeSpan Repetition = TimeSpan.FromMilliseconds(50);

    private readonly Queue<Action> _underWay = new();
    private TimeSpan _last;

    /// <summary>Schedules a delivery after a random delay, preserving the order of earlier deliveries.</summary>
    public void Carry(Action arrives)
    {
        _underWay.Enqueue(arrives);
        var at = life.Agenda.Now + life.ClientDelay();
        _last = at > _last ? at : _last;
        life.Agenda.In(_last - life.Agenda.Now, Arrive);
    }

    private void Arrive()
    {
        if (isCut?.Invoke() == true)
        {
            life.Agenda.In(Repetition, Arrive);
        }
        else
        {
            _underWay.Dequeue()();
        }
    }
}
