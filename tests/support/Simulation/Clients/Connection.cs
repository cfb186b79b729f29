using RedisLib.Resp;
using Simulation.Nodes;

namespace Simulation.Clients;

/// <summary>A simulated client connection that sends requests to a server and parses its RESP replies.</summary>
internal sealed class Connection
{
    private readonly Action<RespValue> _received;
    private readonly Action<bool> _broken;
    private readonly RespReader _reader = new();
    private readonly SimulatedLink _line;
    private bool _isClosed;

    /// <summary>Opens a connection to a server.</summary>
    /// <param name="simulator">The simulation.</param>
    /// <param name="node">The server to connect to.</param>
    /// <param name="name">The client's address.</param>
    /// <param name="received">The callback that receives each reply.</param>
    /// <param name="broken">
    /// The callback that is invoked once when the connection is lost. Its argument indicates whether the connection had been established.
    /// </param>
    public Connection(Simulator simulator, SimulatedNode node, string name, Action<RespValue> received, Action<bool> broken)
    {
        Node = node;
        _received = received;
        _broken = broken;
        _line = new SimulatedLink(simulator, node, name, OnReceived);
    }

    public SimulatedNode Node { get; }

    /// <inheritdoc cref="SimulatedLink.Send"/>
    public void Send(byte[] bytes) => _line.Send(bytes);

    /// <summary>Closes the connection from the client side.</summary>
    public void Close()
    {
        _isClosed = true;
        _line.Close();
    }

    /// <inheritdoc cref="SimulatedLink.OnServerDown"/>
    public void OnServerDown(bool notify) => _line.OnServerDown(notify);

    private void OnReceived(byte[]? bytes)
    {
        if (bytes is null)
        {
            _isClosed = true;
            _broken(_line.IsConnected);
            return;
        }

        ReadOnlySpan<byte> unread = bytes;
        while (!_isClosed && _reader.TryRead(ref unread, out var value))
        {
            _received(value);
        }
    }
}
