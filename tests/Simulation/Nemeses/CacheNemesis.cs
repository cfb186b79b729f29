using Simulation.Clients.Caching;

namespace Simulation.Nemeses;

/// <summary>Stalls caching clients and breaks their connections. In some lives it also hands the lead over often.</summary>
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

    /// <summary>A transfer is given up after two election timeouts, so a request that takes three finds the leader serving again.</summary>
    private void Transfer()
    {
        life.Network.TransferDelay = 3 * life.ElectionTime * life.Random.Next(2);
        operators.Transfer();
    }
}
