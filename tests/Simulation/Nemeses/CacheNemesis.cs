using Simulation.Clients.Caching;

namespace Simulation.Nemeses;

/// <summary>
/// Injects faults into caching clients by stalling them and dropping their connections. In some runs, it also triggers frequent leadership
/// transfers.
/// </summary>
internal sealed class CacheNemesis(Life life, OperatorNemesis operators)
{
    public void Begin(TimeSpan until)
    {
        foreach (var client in life.Clients.Caching)
        {
            Repeat(() => Trouble(client), life.ElectionTime * life.Random.Next(1, 5), until);
        }

        if (life.Clients.Caching.Count > 0 && life.Random.Next(3) == 0)
        {
            Repeat(Transfer, 10 * life.ElectionTime, until);
        }
    }

    private void Repeat(Action action, TimeSpan maxPause, TimeSpan until) => life.Agenda.In(maxPause * life.Random.NextDouble(), () =>
    {
        if (life.Agenda.Now < until)
        {
            action();
            Repeat(action, maxPause, until);
        }
    });

    private void Trouble(CachingClient client)
    {
        switch (life.Random.Next(6))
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
        life.Network.TransferDelay = 3 * life.ElectionTime * life.Random.Next(2);
        operators.Transfer();
    }
}
