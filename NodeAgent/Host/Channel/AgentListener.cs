using System.Net;
using System.Net.Sockets;
using NodeAgent.Core;
using NodeAgent.Core.Messages;
using NodeAgent.Host.Common;
using NodeAgent.Host.Network;

namespace NodeAgent.Host.Channel;

/// <summary>Accepts connections from other agents and from an operator's commands, and passes their requests to the core.</summary>
internal sealed class AgentListener(Identity identity, IAgent agent, Action<AgentConnection> onConnected) : IDisposable
{
    /// <summary>The maximum number of handshakes. The oldest is dropped first, so that idle sockets can't lock out the peers.</summary>
    private const int MaxHandshakes = 128;

    /// <summary>The maximum number of authenticated connections. It's the recommended maximum size of a Redis cluster.</summary>
    private const int MaxConnections = 1000;

    /// <summary>The maximum number of requests from one connection that the core handles at a time. Others get no reply.</summary>
    private const int MaxRequests = 64;

    /// <summary>The delay after a failure to accept a connection, such as a lack of file descriptors.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly List<Socket> _handshakes = [];
    private readonly List<AgentConnection> _connections = [];
    private Socket? _listener;

    /// <summary>Starts to listen. The address <see cref="IPAddress.IPv6Any"/> includes IPv4.</summary>
    public void Start(IPEndPoint endpoint)
    {
        _listener = new(SocketType.Stream, ProtocolType.Tcp);
        _listener.Bind(endpoint);
        _listener.Listen(MaxHandshakes);
        EventLoop.Detach(AcceptAsync(_listener));
    }

    /// <summary>Closes all connections as an exit of the process would.</summary>
    public void Dispose()
    {
        _listener?.Dispose();
        _listener = null;
        _connections.ToList().ForEach(connection => connection.Dispose());
    }

    private async Task AcceptAsync(Socket listener)
    {
        while (_listener is not null)
        {
            try
            {
                EventLoop.Detach(ServeAsync(await listener.AcceptAsync(CancellationToken.None)));

                // Accepting can complete synchronously, so let the core run during a flood of connections.
                await Task.Yield();
            }
            catch (Exception exception) when (Tcp.IsFailure(exception))
            {
                await Task.Delay(RetryDelay);
            }
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        using var owned = socket;
        if (await AuthenticateAsync(socket) is not { } connection)
        {
            return;
        }

        var isOperator = connection.Peer == Identity.Operator;
        if (!isOperator)
        {
            _connections.FindLast(older => older.Peer == connection.Peer)?.Close();
            onConnected(connection);
        }

        _connections.Add(connection);
        if (_connections.Count > MaxConnections)
        {
            connection.Close();
        }

        var running = 0;
        var hasExited = await connection.ReceiveAsync(frame => EventLoop.Detach(HandleAsync(frame)));
        _ = _connections.Remove(connection);
        if (hasExited && !isOperator)
        {
            agent.OnDisconnected(connection.Peer);
        }

        async Task HandleAsync(Frame frame)
        {
            if (running < MaxRequests && RecordJson.Read<Request>(frame.Body) is { } request
                && (isOperator || (request.Kind != RequestKind.Command && request.Sender == connection.Peer)))
            {
                running++;
                connection.Send(new(frame.Id, RecordJson.Write(await agent.HandleAsync(request))));
                running--;
            }
        }
    }

    private async Task<AgentConnection?> AuthenticateAsync(Socket socket)
    {
        if (_handshakes.Count == MaxHandshakes)
        {
            var oldest = _handshakes[0];
            _handshakes.RemoveAt(0);
            oldest.Dispose();
        }

        _handshakes.Add(socket);
        try
        {
            return await Handshake.AcceptAsync(socket, identity);
        }
        catch (Exception exception) when (Handshake.IsFailure(exception))
        {
            return null;
        }
        finally
        {
            _ = _handshakes.Remove(socket);
        }
    }
}
