using Simulation.Nodes;
using Simulation.World;

namespace Simulation.Clients;

/// <summary>Simulates the connections that followers use to forward client requests to the leader.</summary>
internal sealed class ForwardingLinks(Simulator simulator)
{
    private readonly List<(SimulatedNode From, SimulatedNode To, SimulatedLink Line)> _links = [];

    /// <summary>Opens a connection from one server to another.</summary>
    /// <returns>The connecting server's socket.</returns>
    /// <exception cref="IOException">The target server is down. Some operating systems report this error synchronously.</exception>
    public SimulatedSocket Connect(SimulatedNode from, SimulatedMachine machine, SimulatedNode to)
    {
        if (!to.IsUp && simulator.Random.Next(2) == 0)
        {
            throw new IOException("Connection refused");
        }

        SimulatedLink? line = null;
        var socket = new SimulatedSocket(to.ClientAddress, bytes =>
        {
            if (bytes is null)
            {
                line!.Close();
                _links.RemoveAll(one => one.Line == line);
            }
            else
            {
                line!.Send(bytes);
            }
        }) { IsConnecting = true };
        line = new SimulatedLink(
            simulator,
            to,
            $"{from.Name}:1",
            OnReceived,
            isCut: () => simulator.Network.IsCut(from.Id, to.Id) || simulator.Network.IsCut(to.Id, from.Id));
        _links.Add((from, to, line));
        return socket;

        void OnReceived(byte[]? bytes)
        {
            socket.IsConnecting = false;
            if (bytes is { Length: > 0 })
            {
                socket.Feed(bytes);
            }
            else if (bytes is null)
            {
                socket.End(isRefused: !line!.IsConnected);
            }

            machine.Wake();
        }
    }

    public void OnNodeDown(SimulatedNode node)
    {
        foreach (var (from, to, line) in _links.Where(one => one.From == node || one.To == node).ToArray())
        {
            if (to == node)
            {
                line.OnServerDown(notify: simulator.Random.Next(4) > 0);
            }

            if (from == node)
            {
                line.Close();
            }
        }

        _links.RemoveAll(one => one.From == node || one.To == node);
    }
}
