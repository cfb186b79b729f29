using Simulation.Clients.Caching;

namespace Simulation.Nemeses;

/// <summary>
/// Injects faults into caching clients by stalling them and dropping their connections. In some runs, it also triggers frequent leadership
/// transfers.
/// </summary>
internal sealed class CacheNemesis(Simulator simulator, OperatorNemesis operators)
{
    public void Begin(TimeSpan until)
    {
        foreach (var client in simulator.Clients.Caching)
        {
            Repeat(() => InjectFault(client), simulator.ElectionTime * simulator.Random.Next(1, 5), until);
        }

        if (simulator.Clients.Caching.Count > 0 && simulator.Random.Next(3) == 0)
        {
            Repeat(Transfer, 10 * simulator.ElectionTime, until);
        }
    }

    private void Repeat(
        Action action, TimeSpan maxPause, TimeSpan until) => simulator.Scheduler.Schedule(maxPause * simulator.Random.NextDouble(), () =>
    {
        if (simulator.Scheduler.Now < until)
        {
            action();
            Repeat(action, maxPause, until);
        }
    });

    private void InjectFault(CachingClient client)
    {
        switch (simulator.Random.Next(6))
        {
            case 0:
                client.Process.Sleep();
                break;
            case 1:
                client.Break();
                break;
            case 2 or 3:
                client.Break();
                client.Process.Stall();
                break;
            default:
                client.Process.Stall();
                break;
        }
    }

    /// <summary>
    /// Starts a leadership transfer, sometimes delaying the transfer message by three election timeouts. The leader aborts a transfer after
    /// two timeouts, so the delayed message arrives after it has resumed serving.
    /// </summary>
    private void Transfer()
    {
        simulator.Network.TransferDelay = 3 * simulator.ElectionTime * simulator.Random.Next(2);
        operators.Transfer();
    }
}
