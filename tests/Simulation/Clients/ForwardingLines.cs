using Simulation.Nodes;
using Simulation.World;

namespace Simulation.Clients;

/// <summary>Simulates the connections that followers use to forward client requests to the leader.</summary>
internal sealed class ForwardingLines(Life life)
{
    private readonly List<(SimulatedNode From, SimulatedNode To, Line Line)> _lines = [];

    /// <summary>Opens a connection from one server to another.</summary>
    /// <returns>The connecting server's socket.</returns>
    /// <exception cref="IOException">The target server is down. Some operating systems report this error synchronously.</exception>
    public SimulatedSocket Connect(SimulatedNode from, SimulatedMachine machine, SimulatedNode to)
    {
        if (!to.IsUp && life.Random.Next(2) == 0)
        {
            throw new IOException("Connection refused");
        }

        Line? line = null;
        var socket = new SimulatedSocket(to.ClientAddress, bytes =>
        {
            if (bytes is null)
            {
                line!.Close();
                _lines.RemoveAll(one => one.Line == line);
            }
            else
            {
                line!.Send(bytes);
            }
        }) { IsConnecting = true };
        line = new Line(life, to, $"{from.Name}:1", Take, isCut: () => life.Network.IsCut(from.Id, to.Id) || life.Network.IsCut(to.Id, from.Id));
        _lines.Add((from, to, line));
        return socket;

        void Take(byte[]? bytes)
        {
            socket.IsConnecting = false;
            if (bytes is { Length: > 0 })
            {
                socket.Give(bytes);
            }
            else if (bytes is null)
            {
                socket.End(isRefused: !line!.IsConnected);
            }

            machine.Wake();
        }
    }

    public void NodeIsGone(SimulatedNode node)
    {
        foreach (var (from, to, line) in _lines.Where(one => one.From == node || one.To == node).ToArray())
        {
            if (to == node)
            {
                line.ServerIsGone(tells: life.Random.Next(4) > 0);
            }

            if (from == node)
            {
                line.Close();
            }
        }

        _lines.RemoveAll(one => one.From == node || one.To == node);
    }
}
