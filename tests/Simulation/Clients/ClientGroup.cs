using RedisLib.Resp;
using Simulation.Clients.Caching;
using Simulation.Nodes;

namespace Simulation.Clients;

/// <summary>All clients of a life.</summary>
internal sealed class ClientGroup(Life life)
{
    private readonly List<SimulatedClient> _clients = [];
    private readonly List<Connection> _single = [];

    /// <summary>The connections on which followers ask the leader for their clients.</summary>
    public ForwardingLines Forwarding { get; } = new(life);

    public List<CachingClient> Caching { get; } = [];

    /// <summary>Whether any waits for a reply.</summary>
    public bool IsBusy => _clients.Exists(client => client.IsBusy);

    /// <summary>Has some clients ask, of whom none, some or most only read.</summary>
    public void Begin(int count, Workload workload)
    {
        var readers = 40 * life.Random.Next(3);
        _clients.AddRange(Enumerable.Range(1, count).Select(number => new SimulatedClient(life, workload, number, onlyReads: life.Random.Next(100) < readers)));
    }

    /// <summary>Adds clients with near caches. Cuts of the network spare them, so that they stay with a leader that is cut off.</summary>
    public void BeginCaching(int count, Workload workload)
    {
        life.History.Answered += new Witness(life).Repeat;
        Caching.AddRange(Enumerable.Range(_clients.Count + 1, count).Select(number => new CachingClient(life, workload, number)));
    }

    public void Stop()
    {
        _clients.ForEach(client => client.IsStopped = true);
        Caching.ForEach(client => client.Stop());
    }

    /// <summary>The network is cut in two: each client reaches the servers on one side.</summary>
    public void Split(Func<SimulatedNode, bool> isOnOneSide)
    {
        foreach (var client in _clients)
        {
            var side = life.Random.Next(2) == 0;
            client.Reach(node => isOnOneSide(node) == side);
        }
    }

    /// <summary>All clients reach all servers again.</summary>
    public void Heal() => _clients.ForEach(client => client.Reach(_ => true));

    public void NodeIsGone(SimulatedNode node)
    {
        _clients.ForEach(client => client.NodeIsGone(node));
        Caching.FindAll(client => client.Node == node).ForEach(client => client.Break());
        Forwarding.NodeIsGone(node);
        foreach (var connection in _single.Where(connection => connection.Node == node).ToArray())
        {
            connection.ServerIsGone(tells: true);
        }
    }

    /// <summary>Asks a server for one thing.</summary>
    /// <param name="node">The server.</param>
    /// <param name="request">The bytes that are sent.</param>
    /// <param name="replies">The number of replies that come; the last one counts.</param>
    /// <param name="done">Told the reply, or null when there is none.</param>
    public void Ask(SimulatedNode node, byte[] request, int replies, Action<RespValue?> done)
    {
        Connection? connection = null;
        connection = new Connection(
            life,
            node,
            "operator:1",
            reply =>
            {
                if (--replies == 0 || reply.IsError)
                {
                    End(reply);
                }
            },
            _ => End(null));
        _single.Add(connection);
        connection.Send(request);

        void End(RespValue? reply)
        {
            if (_single.Remove(connection!))
            {
                connection!.Close();
                done(reply);
            }
        }
    }
}
