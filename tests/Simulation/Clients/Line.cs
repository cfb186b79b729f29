using Simulation.Nodes;
using Simulation.World;

namespace Simulation.Clients;

/// <summary>The client side of a simulated TCP connection. Bytes are delivered in order after a random delay.</summary>
internal sealed class Line
{
    private readonly SimulatedNode _node;
    private readonly SimulatedSocket _socket;
    private readonly LineWay _there;
    private readonly LineWay _back;
    private readonly Action<byte[]?> _received;
    private bool _isOver;

    /// <summary>Opens a connection to a server.</summary>
    /// <param name="life">The simulation.</param>
    /// <param name="node">The server to connect to.</param>
    /// <param name="name">The client's address.</param>
    /// <param name="received">
    /// The callback that receives data from the server. An empty array signals that the connection is established, and
    /// <see langword="null"/> signals that it is closed.
    /// </param>
    /// <param name="isCut">
    /// Returns whether the link is currently partitioned. As with TCP, data in flight is delayed until the partition heals.
    /// </param>
    public Line(Life life, SimulatedNode node, string name, Action<byte[]?> received, Func<bool>? isCut = null)
    {
        _node = node;
        _received = received;
        _there = new LineWay(life, isCut);
        _back = new LineWay(life, isCut);
        _socket = new SimulatedSocket(name, bytes => _back.Carry(() => Take(bytes)));
        _there.Carry(() =>
        {
            IsConnected = !_isOver && node.TryAdmit(_socket);
            _back.Carry(() => Take(IsConnected ? [] : null));
        });
    }

    /// <summary>Gets a value indicating whether the server accepted the connection.</summary>
    public bool IsConnected { get; private set; }

    /// <summary>Sends bytes to the server.</summary>
    public void Send(byte[] bytes) => _there.Carry(() =>
    {
        _socket.Give(bytes);
        _node.Wake();
    });

    /// <summary>Closes the connection from the client side.</summary>
    public void Close()
    {
        _isOver = true;
        _there.Carry(() =>
        {
            _socket.End();
            _node.Wake();
        });
    }

    /// <summary>
    /// Simulates the server going down. The client is notified only if <paramref name="tells"/> is <see langword="true"/>, because a power
    /// failure doesn't close connections.
    /// </summary>
    public void ServerIsGone(bool tells)
    {
        if (tells)
        {
            _back.Carry(() => Take(null));
        }
    }

    private void Take(byte[]? bytes)
    {
        if (!_isOver)
        {
            _isOver = bytes is null;
            _received(bytes);
        }
    }
}
