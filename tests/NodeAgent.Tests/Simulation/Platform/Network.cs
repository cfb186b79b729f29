using NodeAgent.Tests.Simulation.Runtime;

namespace NodeAgent.Tests.Simulation.Platform;

/// <summary>Specifies which IP address a container gets when it starts.</summary>
internal enum Addressing
{
    Fixed,

    /// <summary>The lowest free address, as in Docker. Another node may have had it before.</summary>
    LowestFree,

    /// <summary>An address that no node has had, as is usual in Kubernetes.</summary>
    Fresh,
}

/// <summary>Models the addresses of the nodes and the links between them.</summary>
internal sealed class Network(Scheduler scheduler, Addressing addressing, int maxLatency)
{
    /// <summary>The delay that a lost packet causes, which is TCP's minimum retransmission timeout.</summary>
    private const int RetransmissionDelay = 200;

    private readonly Dictionary<string, SimulatedNode> _hosts = [];
    private readonly List<(SimulatedNode From, SimulatedNode To)> _cuts = [];
    private readonly List<Socket> _stalled = [];
    private int _lastAddress;

    public Scheduler Scheduler => scheduler;

    public string Attach(SimulatedNode node)
    {
        var address = addressing switch
        {
            Addressing.Fixed when node.Address.Length > 0 => node.Address,
            Addressing.LowestFree => Enumerable.Range(1, _lastAddress + 1).Select(Format).First(free => !_hosts.ContainsKey(free)),
            _ => Format(_lastAddress + 1),
        };
        _lastAddress++;
        _hosts[address] = _hosts[node.Name] = node;
        return address;

        static string Format(int number) => $"10.0.{number / 250}.{(number % 250) + 1}";
    }

    public void Detach(SimulatedNode node)
    {
        _hosts.Remove(node.Address);
        _hosts.Remove(node.Name);
    }

    /// <summary>Returns the running node that has an address or a name, if it can exchange packets with the caller.</summary>
    public SimulatedNode? Reach(SimulatedNode from, string host) =>
        _hosts.TryGetValue(host, out var to) && AreConnected(from, to) ? to : null;

    public bool AreConnected(SimulatedNode first, SimulatedNode second) => !IsCut(first, second) && !IsCut(second, first);

    public bool IsCut(SimulatedNode from, SimulatedNode to) => _cuts.Count > 0 && _cuts.Contains((from, to));

    public void Cut(SimulatedNode from, SimulatedNode to) => _cuts.Add((from, to));

    public void Heal(SimulatedNode from, SimulatedNode to)
    {
        _cuts.Remove((from, to));
        foreach (var socket in _stalled.Where(socket => socket.Node == from && !IsCut(from, socket.Peer.Node)).ToList())
        {
            _stalled.Remove(socket);
            scheduler.After(scheduler.Between(1, 2 * RetransmissionDelay), socket.Retransmit);
        }
    }

    public void Stall(Socket socket) => _stalled.Add(socket);

    public int GetLatency(SimulatedNode from, SimulatedNode to)
    {
        var loss = from.PacketLoss + to.PacketLoss;
        return scheduler.Between(0, maxLatency) + (loss > 0 && scheduler.Chance(loss) ? RetransmissionDelay * scheduler.Between(1, 7) : 0);
    }
}
