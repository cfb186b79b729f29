using Simulation.Mutants;

namespace Simulation.Clients.Caching;

/// <summary>The process of a caching client: its clock runs fast or slow, and it hangs as a whole or in some of its threads.</summary>
internal sealed class ClientProcess(Life life)
{
    /// <summary>The slowest clock that leases allow beside the fastest one of a server.</summary>
    private const double SlowRate = 0.851;
    private const double FastRate = 1.1;

    private readonly double _rate = life.Random.Next(3) > 0 ? SlowRate : FastRate;
    private readonly TimeSpan[] _stalledUntil = new TimeSpan[Enum.GetValues<ClientThread>().Length];
    private TimeSpan _missedTime;

    public TimeSpan Now => (life.Agenda.Now - _missedTime) * _rate;

    public bool Has(ClientDefect defect) => life.Machinery.Mutant.ClientDefect == defect;

    public bool IsStalled(ClientThread thread) => life.Agenda.Now < _stalledUntil[(int)thread];

    /// <summary>Returns a queue whose work a thread does in order.</summary>
    public LineWay QueueOf(ClientThread thread) => new(life, () => IsStalled(thread));

    /// <summary>Stalls some threads, each for a time of its own. The application goes on.</summary>
    public void Stall()
    {
        foreach (var thread in (ClientThread[])[ClientThread.Invalidations, ClientThread.Leases, ClientThread.Replies])
        {
            if (life.Random.Next(3) < (thread == ClientThread.Invalidations ? 2 : 1) && !IsStalled(thread))
            {
                _stalledUntil[(int)thread] = life.Agenda.Now + SomeTime();
            }
        }
    }

    /// <summary>Suspends the machine for a while.</summary>
    public void Sleep()
    {
        var time = SomeTime();
        Array.Fill(_stalledUntil, life.Agenda.Now + time);
        _missedTime += Has(ClientDefect.ClockStopsInSleep) ? time : TimeSpan.Zero;
    }

    /// <summary>Returns a time of up to about three leases.</summary>
    public TimeSpan SomeTime() => life.ElectionTime * life.Random.NextDouble();
}

/// <summary>The threads of a caching client. The protocol lets them overtake each other.</summary>
internal enum ClientThread
{
    Application,
    Invalidations,
    Leases,
    Replies,
}
