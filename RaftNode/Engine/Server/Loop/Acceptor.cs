using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using RaftNode.Network;
using RaftNode.Server.Acl;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Loop;

/// <summary>Listens for client connections and accepts or rejects them.</summary>
internal sealed class Acceptor(
    INetwork network, IPoller poller, SessionTable sessions, ServerSettings settings, ServerStatistics statistics, StoreState state,
    Authentication authentication, ILogger log) : IDisposable
{
    /// <summary>
    /// The maximum number of connections that a listener accepts per event loop iteration, so that a connection storm doesn't delay
    /// existing clients.
    /// </summary>
    private const int MaxAccepts = 1000;

    /// <summary>The listeners, indexed by token offset. Closed listeners are null.</summary>
    private readonly List<IListener?> _listeners = [];
    private readonly List<int> _paused = [];
    private readonly TlsHandshakes _handshakes = new(poller, settings, log);

    /// <summary>The poller tokens of the non-TLS TCP listeners.</summary>
    private List<int> _tcp = [];
    private List<int> _tls = [];
    private int _tlsPort;

    private static ReadOnlySpan<byte> TooMany => "-ERR max number of clients reached\r\n"u8;

    private static ReadOnlySpan<byte> Protected =>
        "-DENIED Redis is running in protected mode because protected mode is enabled and no password is set for the default user. In "u8
        + "this mode connections are only accepted from the loopback interface. If you want to connect from external computers to Redis "u8
        + "you may adopt one of the following solutions: 1) Just disable protected mode sending the command 'CONFIG SET protected-mode "u8
        + "no' from the loopback interface by connecting to Redis from the same host the server is running, however MAKE SURE Redis is "u8
        + "not publicly accessible from internet if you do so. Use CONFIG REWRITE to make this change permanent. 2) Alternatively you "u8
        + "can just disable the protected mode by editing the Redis configuration file, and setting the protected mode option to 'no', "u8
        + "and then restarting the server. 3) If you started the server manually just for testing, restart it with the "u8
        + "'--protected-mode no' option. 4) Setup a an authentication password for the default user. NOTE: You only need to do one of "u8
        + "the above things in order for the server to start accepting connections from the outside.\r\n"u8;

    /// <summary>Opens the configured listeners. Connections are accepted starting with the next event loop iteration.</summary>
    /// <exception cref="IOException">The port is in use, or the address isn't available on this machine.</exception>
    public void Listen()
    {
        _tcp = OpenAtStart("port", settings.Port);
        (_tls, _tlsPort) = (OpenAtStart("tls-port", settings.Tls.Port), settings.Tls.Port);
        if (settings.UnixSocket.Length > 0)
        {
            Add(
                network.CreateListener(
                    ListeningSocket.CreateUnix(settings.UnixSocket, settings.UnixSocketMode, settings.Backlog), settings.UnixSocket));
        }
    }

    /// <summary>Rebinds the listeners to different addresses or a different port. Existing connections stay open.</summary>
    /// <exception cref="SocketException">Rebinding failed. The previous listeners remain in effect.</exception>
    public void Rebind(IReadOnlyList<BindAddress> addresses, int port)
    {
        if (port != settings.Port)
        {
            var opened = Open(addresses, port);
            _tcp.ForEach(Close);
            _tcp = opened;
            return;
        }

        // Close the old listeners first, because the addresses can overlap (such as 127.0.0.1 and 0.0.0.0) and a port can be bound only
        // once.
        try
        {
            Reopen(addresses);
        }
        catch (SocketException)
        {
            Reopen(settings.Bind);
            throw;
        }
    }

    /// <summary>Rebinds the TLS listeners to a different port, or closes them if the port is 0.</summary>
    /// <exception cref="SocketException">Rebinding failed. The previous listeners remain in effect.</exception>
    public void RebindTls(int port)
    {
        if (port != _tlsPort)
        {
            var opened = Open(settings.Bind, port);
            _tls.ForEach(Close);
            (_tls, _tlsPort) = (opened, port);
        }
    }

    /// <summary>Accepts a listener's pending connections, or admits a connection that has completed its TLS handshake.</summary>
    public void Accept(int token)
    {
        if (token >= TlsHandshakes.FirstToken)
        {
            if (_handshakes.Complete(token, state.RealNow) is { } encrypted)
            {
                Admit(encrypted);
            }

            return;
        }

        if (_listeners[token - SessionTable.FirstListenerToken] is not { } listener)
        {
            return;
        }

        for (var i = 0; i < MaxAccepts; i++)
        {
            switch (listener.TryAccept(out var socket))
            {
                case AcceptResult.Accepted when _tls.Contains(token):
                    _handshakes.Begin(socket!, state.RealNow);
                    break;
                case AcceptResult.Accepted:
                    Admit(socket!);
                    break;
                case AcceptResult.Exhausted:
                    Pause(listener, token);
                    return;
                default:
                    return;
            }
        }
    }

    /// <summary>Closes timed-out TLS handshakes and resumes the paused listeners.</summary>
    public void Tick()
    {
        _handshakes.CloseTimedOut(state.RealNow);
        foreach (var token in _paused)
        {
            if (_listeners[token - SessionTable.FirstListenerToken] is { } listener)
            {
                poller.Watch(listener, token, Readiness.Read);
            }
        }

        _paused.Clear();
    }

    public void Dispose()
    {
        _handshakes.Dispose();
        _listeners.ForEach(listener => listener?.Dispose());
        if (settings.UnixSocket.Length > 0)
        {
            File.Delete(settings.UnixSocket);
        }
    }

    private List<int> OpenAtStart(string setting, int port)
    {
        try
        {
            return Open(settings.Bind, port);
        }
        catch (SocketException exception)
        {
            throw new IOException(
                $"The server cannot listen on port {port} at "
                + $"{string.Join(", ", settings.Bind.Select(address => address.Address))}: {exception.Message}. "
                + $"Choose a different port (--{setting}) or address (--bind), or stop the process that is using the port.",
                exception);
        }
    }

    private void Reopen(IReadOnlyList<BindAddress> addresses)
    {
        _tcp.ForEach(Close);
        _tls.ForEach(Close);
        (_tcp, _tls) = ([], []);
        _tcp = Open(addresses, settings.Port);
        _tls = Open(addresses, _tlsPort);
    }

    private List<int> Open(IReadOnlyList<BindAddress> addresses, int port)
    {
        var opened = new List<int>();
        foreach (var address in addresses.Where(_ => port > 0))
        {
            try
            {
                opened.Add(
                    Add(network.CreateListener(
                        ListeningSocket.CreateTcp(new IPEndPoint(address.Address, port), settings.Backlog), path: null)));
            }
            catch (SocketException exception) when (address.IsOptional
                && exception.SocketErrorCode is SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported
                    or SocketError.ProtocolNotSupported)
            {
                log.AddressNotAvailable(address.Address);
            }
            catch (SocketException)
            {
                opened.ForEach(Close);
                throw;
            }
        }

        return opened;
    }

    private int Add(IListener listener)
    {
        var token = SessionTable.FirstListenerToken + _listeners.Count;
        poller.Add(listener, token);
        _listeners.Add(listener);
        return token;
    }

    private void Close(int token)
    {
        var index = token - SessionTable.FirstListenerToken;
        poller.Remove(_listeners[index]!, token);
        _listeners[index]!.Dispose();
        _listeners[index] = null;
    }

    /// <summary>
    /// Pauses a listener until the next tick after an accept fails. Otherwise the poller would keep reporting the pending connection.
    /// </summary>
    private void Pause(IListener listener, int token)
    {
        log.AcceptFailed();
        poller.Watch(listener, token, Readiness.None);
        _paused.Add(token);
    }

    /// <summary>Creates a session for a new connection, unless <c>maxclients</c> or protected mode rejects it.</summary>
    public void Admit(INetworkSocket socket)
    {
        statistics.Connections++;
        var isRejected = settings.IsProtected && authentication.HasNoPassword && !socket.IsLoopback;
        if (isRejected && socket.RemoteAddress == INetworkSocket.UnknownAddress)
        {
            // The peer has already disconnected, so its address is unknown. Drop its requests, but don't count the connection as rejected.
            socket.Dispose();
        }
        else if (sessions.Count >= settings.MaxClients)
        {
            log.TooManyClients(socket.RemoteAddress);
            statistics.RejectedConnections++;
            Reject(socket, TooMany);
        }
        else if (isRejected)
        {
            log.RefusedByProtectedMode(socket.RemoteAddress);
            statistics.RejectedConnections++;
            Reject(socket, Protected);
        }
        else
        {
            if (settings.KeepAliveSeconds > 0 && !socket.IsUnix)
            {
                socket.KeepAlive(settings.KeepAliveSeconds);
            }

            var session = sessions.Add(socket, state.Now);
            authentication.Begin(session);
            poller.Add(session.Socket, session.Token);
        }
    }

    private static void Reject(INetworkSocket socket, ReadOnlySpan<byte> error)
    {
        socket.Send(error);
        socket.Dispose();
    }
}
