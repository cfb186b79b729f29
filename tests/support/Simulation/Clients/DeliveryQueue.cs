namespace Simulation.Clients;

/// <summary>One direction of a simulated TCP connection.</summary>
/// <param name="simulator">The simulation.</param>
/// <param name="isCut">Returns whether delivery is currently blocked.</param>
internal sealed class DeliveryQueue(Simulator simulator, Func<bool>? isCut)
{
    /// <summary>The simulated TCP retransmission timeout.</summary>
    private static readonly TimeSpan RetransmitDelay = TimeSpan.FromMilliseconds(50);

    private readonly Queue<Action> _inFlight = new();
    private TimeSpan _last;

    /// <summary>Schedules a delivery after a random delay, preserving the order of earlier deliveries.</summary>
    public void Enqueue(Action deliver)
    {
        _inFlight.Enqueue(deliver);
        var at = simulator.Scheduler.Now + simulator.ClientDelay();
        _last = at > _last ? at : _last;
        simulator.Scheduler.Schedule(_last - simulator.Scheduler.Now, Deliver);
    }

    private void Deliver()
    {
        if (isCut?.Invoke() == true)
        {
            simulator.Scheduler.Schedule(RetransmitDelay, Deliver);
        }
        else
        {
            _inFlight.Dequeue()();
        }
    }
}
