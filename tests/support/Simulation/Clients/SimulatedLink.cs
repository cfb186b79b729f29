using Simulation.Nodes;
using Simulation.World;

namespace Simulation.Clients;

/// <summary>The client side of a simulated TCP connection. Bytes are delivered in order after a random delay.</summary>
internal sealed class SimulatedLink
{
    private readonly SimulatedNode _node;
    private readonly SimulatedSocket _socket;
    private readonly DeliveryQueue _outbound;
    private readonly DeliveryQueue _inbound;
    private readonly Action<byte[]?> _received;
    private bool _isClosed;

    /// <summary>Opens a connection to a server.</summary>
    /// <param name="simulator">The simulation.</param>
    /// <param name="node">The server to connect to.</param>
    /// <param name="name">The client's address.</param>
    /// <param name="received">
    /// The callback that receives data from the server. An empty array signals that the connection is established, and
    /// <see langword="null"/> signals that it is closed.
    /// </param>
    /// <param name="isCut">
    /// Returns whether the link is currently partitioned. As with TCP, data in flight is delayed until the partition heals.
    /// </param>
    public SimulatedLink(Simulator simulator, SimulatedNode node, string name, Action<byte[]?> received, Func<bool>? isCut = null)
    {
        _node = node;
        _received = received;
        _outbound = new DeliveryQueue(simulator, isCut);
        _inbound = new DeliveryQueue(simulator, isCut);
        _socket = new SimulatedSocket(name, bytes => _inbound.Enqueue(() => OnReceived(bytes)));
        _outbound.Enqueue(() =>
        {
            IsConnected = !_isClosed && node.TryAdmit(_socket);
            _inbound.Enqueue(() => OnReceived(IsConnected ? [] : null));
        });
    }

    /// <summary>Gets a value indicating whether the server accepted the connection.</summary>
    public bool IsConnected { get; private set; }

    /// <summary>Sends bytes to the server.</summary>
    public void Send(byte[] bytes) => _outbound.Enqueue(() =>
    {
        _socket.Feed(bytes);
        _node.Wake();
    });

    /// <summary>Closes the connection from the client side.</summary>
    public void Close()
    {
        _isClosed = true;
        _outbound.Enqueue(() =>
        {
            _socket.End();
            _node.Wake();
        });
    }

    /// <summary>
    /// Simulates the server going down. The client is notified only if <paramref name="notify"/> is <see langword="true"/>, because a power
    /// failure doesn't close connections.
    /// </summary>
    public void OnServerDown(bool notify)
    {
        if (notify)
        {
            _inbound.Enqueue(() => OnReceived(null));
        }
    }

    private void OnReceived(byte[]? bytes)
    {
        if (!_isClosed)
        {
            _isClosed = bytes is null;
            _received(bytes);
        }
    }
}
