using RedisLib.Resp;
using Simulation.Clients.Caching;
using Simulation.Nodes;

namespace Simulation.Clients;

/// <summary>Manages all clients in a simulation run.</summary>
internal sealed class ClientGroup(Simulator simulator)
{
    private readonly List<SimulatedClient> _clients = [];
    private readonly List<Connection> _single = [];

    /// <summary>Gets the connections that followers use to forward client requests to the leader.</summary>
    public ForwardingLinks Forwarding { get; } = new(simulator);

    public List<CachingClient> Caching { get; } = [];

    /// <summary>Gets a value indicating whether any client is waiting for a reply.</summary>
    public bool IsBusy => _clients.Exists(client => client.IsBusy);

    /// <summary>Starts the specified number of clients. A randomly chosen fraction of them is read-only.</summary>
    public void Start(int count, Workload workload)
    {
        var readers = 40 * simulator.Random.Next(3);
        _clients.AddRange(Enumerable.Range(1, count)
            .Select(number => new SimulatedClient(simulator, workload, number, onlyReads: simulator.Random.Next(100) < readers)));
    }

    /// <summary>
    /// Starts clients that use near caches. Network partitions don't affect these clients, so they can stay connected to an isolated
    /// leader.
    /// </summary>
    public void StartCaching(int count, Workload workload)
    {
        simulator.History.OnSuccess += new FollowerReadChecker(simulator).Repeat;
        Caching.AddRange(Enumerable.Range(_clients.Count + 1, count).Select(number => new CachingClient(simulator, workload, number)));
    }

    public void Stop()
    {
        _clients.ForEach(client => client.IsStopped = true);
        Caching.ForEach(client => client.Stop());
    }

    /// <summary>Assigns each client to a random side of a network partition. The client can reach only the servers on that side.</summary>
    public void Split(Func<SimulatedNode, bool> isOnOneSide)
    {
        foreach (var client in _clients)
        {
            var side = simulator.Random.Next(2) == 0;
            client.SetReachable(node => isOnOneSide(node) == side);
        }
    }

    /// <summary>Makes all servers reachable by all clients again.</summary>
    public void Heal() => _clients.ForEach(client => client.SetReachable(_ => true));

    public void OnNodeDown(SimulatedNode node)
    {
        _clients.ForEach(client => client.OnNodeDown(node));
        Caching.FindAll(client => client.Node == node).ForEach(client => client.Break());
        Forwarding.OnNodeDown(node);
        foreach (var connection in _single.Where(connection => connection.Node == node).ToArray())
        {
            connection.OnServerDown(notify: true);
        }
    }

    /// <summary>Sends a one-off request to a server on a new connection.</summary>
    /// <param name="node">The server.</param>
    /// <param name="request">The encoded request.</param>
    /// <param name="replies">The number of replies to expect. Only the last reply or the first error is reported.</param>
    /// <param name="done">The callback that receives the reply, or <see langword="null"/> if the connection is lost.</param>
    public void Send(SimulatedNode node, byte[] request, int replies, Action<RespValue?> done)
    {
        Connection? connection = null;
        connection = new Connection(
            simulator,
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
