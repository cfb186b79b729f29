using Simulation.Mutants;

namespace Simulation.Clients.Caching;

/// <summary>
/// Simulates the process of a caching client. Its clock runs fast or slow, and individual threads or the whole process can stall.
/// </summary>
internal sealed class ClientProcess(Simulator simulator)
{
    /// <summary>The slowest client clock rate that cache leases tolerate when the server's clock runs at its fastest rate.</summary>
    private const double SlowRate = 0.851;
    private const double FastRate = 1.1;

    private readonly double _rate = simulator.Random.Next(3) > 0 ? SlowRate : FastRate;
    private readonly TimeSpan[] _stalledUntil = new TimeSpan[Enum.GetValues<ClientThread>().Length];
    private TimeSpan _missedTime;

    public TimeSpan Now => (simulator.Scheduler.Now - _missedTime) * _rate;

    public bool Has(ClientDefect defect) => simulator.MachineContext.Mutant.ClientDefect == defect;

    public bool IsStalled(ClientThread thread) => simulator.Scheduler.Now < _stalledUntil[(int)thread];

    /// <summary>Creates a FIFO work queue that pauses while the specified thread is stalled.</summary>
    public DeliveryQueue CreateQueue(ClientThread thread) => new(simulator, () => IsStalled(thread));

    /// <summary>
    /// Stalls a random subset of the background threads, each for a random duration. The application thread keeps running.
    /// </summary>
    public void Stall()
    {
        foreach (var thread in (ClientThread[])[ClientThread.Invalidations, ClientThread.Leases, ClientThread.Replies])
        {
            if (simulator.Random.Next(3) < (thread == ClientThread.Invalidations ? 2 : 1) && !IsStalled(thread))
            {
                _stalledUntil[(int)thread] = simulator.Scheduler.Now + RandomDuration();
            }
        }
    }

    /// <summary>Suspends the whole machine for a random duration.</summary>
    public void Sleep()
    {
        var time = RandomDuration();
        Array.Fill(_stalledUntil, simulator.Scheduler.Now + time);
        _missedTime += Has(ClientDefect.ClockStopsInSleep) ? time : TimeSpan.Zero;
    }

    /// <summary>Returns a random duration of up to about three lease periods.</summary>
    public TimeSpan RandomDuration() => simulator.ElectionTime * simulator.Random.NextDouble();
}

/// <summary>Identifies a thread in a caching client. The protocol must be correct however these threads interleave.</summary>
internal enum ClientThread
{
    Application,
    Invalidations,
    Leases,
    Replies,
}
