using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport.Codec;
using RaftNode.Raft.Transport.Framing;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Raft.Transport.Connections;

internal enum ConnectionPhase
{
    Connecting,

    Handshaking,

    Established,

    /// <summary>The connection was rejected and stays open briefly so that the peer can read the reason.</summary>
    Ending,

    Closed,
}

/// <summary>
/// Manages the socket and protocol state of one peer connection. The <c>dialed</c> parameter is null for an inbound connection.
/// </summary>
internal sealed class PeerConnection(
    PeerContext context, int token, INetworkSocket socket, ConnectionProtocol protocol, Peer? dialed, TimeSpan openedAt)
{
    private readonly TransportSettings _settings = context.Settings;
    private TimeSpan _idleAt = openedAt + context.Settings.IdleTimeout;
    private TimeSpan _pingAt = openedAt + context.Settings.PingInterval;
    private Readiness _watched = Readiness.Read;

    /// <summary>
    /// The peer that was dialed or authenticated. It is null before an inbound handshake completes and after the connection ends.
    /// </summary>
    private Peer? _peer = dialed;

    public ConnectionProtocol Protocol => protocol;

    public bool IsDialed { get; } = dialed is not null;

    public ConnectionPhase Phase { get; private set; } = dialed is null ? ConnectionPhase.Handshaking : ConnectionPhase.Connecting;

    /// <summary>Gets the time when the connection was opened, or when it started closing after a rejection.</summary>
    public TimeSpan PhaseAt { get; private set; } = openedAt;

    public bool IsEstablished => Phase == ConnectionPhase.Established;

    /// <summary>Gets the time of the next timeout or keep-alive. No keep-alives are sent while the socket's send buffer is full.</summary>
    public TimeSpan? Deadline => Phase switch
    {
        ConnectionPhase.Connecting or ConnectionPhase.Handshaking => PhaseAt + _settings.ConnectTimeout,
        ConnectionPhase.Established => IsBlocked || _idleAt < _pingAt ? _idleAt : _pingAt,
        ConnectionPhase.Ending => PhaseAt + _settings.LingerTime,
        _ => null,
    };

    /// <summary>Gets the name of the remote node for log messages.</summary>
    private string Name => protocol.Peer.Id == 0 ? socket.RemoteAddress : $"node {protocol.Peer.Id}";

    /// <summary>
    /// Gets the key used to throttle repeated log messages. Unidentified peers share one key because their source port changes with each
    /// connection.
    /// </summary>
    private string Source => protocol.Peer.Id == 0 ? "unknown" : Name;

    private bool IsClosed => Phase == ConnectionPhase.Closed;

    /// <summary>Gets a value indicating whether the connection is waiting for the socket to become writable.</summary>
    private bool IsBlocked => (_watched & Readiness.Write) != Readiness.None;

    /// <summary>Registers the socket with the poller. An outbound socket becomes writable when the connection attempt completes.</summary>
    public void Register()
    {
        context.Connections.Add(token, this);
        context.Poller.Add(socket, token);
        Watch(IsDialed ? Readiness.Write : Readiness.Read);
    }

    public void Ready(Readiness readiness, TimeSpan now)
    {
        if (Phase == ConnectionPhase.Connecting)
        {
            FinishConnecting(now);
            return;
        }

        if ((readiness & Readiness.Write) != Readiness.None)
        {
            Send(now);
        }

        if ((readiness & Readiness.Read) != Readiness.None)
        {
            Receive(now);
            Flush(now);
        }
    }

    /// <summary>Closes the connection if it has timed out, or sends a keep-alive if one is due.</summary>
    public void Advance(TimeSpan now)
    {
        if (IsEstablished && context.CheckEncryption(socket) is { } rejection)
        {
            Reject(rejection, now);
        }

        if (IsClosed || now < Deadline)
        {
            return;
        }

        if (!IsEstablished)
        {
            Fail($"connection setup timed out after {_settings.ConnectTimeout.TotalSeconds} seconds", now);
        }
        else if (now >= _idleAt)
        {
            Fail($"no data was received for {_settings.IdleTimeout.TotalSeconds} seconds", now);
        }
        else
        {
            protocol.Ping();
            Send(now);
        }
    }

    /// <summary>Sends pending data, unless the socket's send buffer is known to be full.</summary>
    public void Flush(TimeSpan now)
    {
        if (!IsClosed && !IsBlocked)
        {
            Send(now);
        }
    }

    /// <summary>Closes the connection. If the connection is established, the rejection reason is sent to the peer first.</summary>
    public void Reject(PeerRejection rejection, TimeSpan now)
    {
        if (IsEstablished)
        {
            protocol.Reject(rejection);
            CloseRejected(rejection, now);
        }
        else
        {
            Close(now);
        }
    }

    /// <summary>Logs an error and closes the connection. Nothing is logged if the connection was already rejected.</summary>
    public void Fail(string error, TimeSpan now)
    {
        if (Phase == ConnectionPhase.Connecting)
        {
            context.ReportConnectFailure(_peer!, error, now);
        }
        else if (Phase is ConnectionPhase.Handshaking or ConnectionPhase.Established)
        {
            _peer?.Errors += 1;
            context.Throttled($"disconnected {Source} {error}", now)?.MemberDisconnected(Name, error);
        }

        Close(now);
    }

    public void Close(TimeSpan now)
    {
        if (!IsClosed)
        {
            Detach(now);
            Phase = ConnectionPhase.Closed;
            context.Connections.Remove(token);
            context.Poller.Remove(socket, token);
            socket.Dispose();
        }
    }

    private void FinishConnecting(TimeSpan now)
    {
        if (socket.GetConnectError() is { } error)
        {
            _peer!.HasExited |= error.IsRefused;
            Fail(error.Message, now);
            return;
        }

        Phase = ConnectionPhase.Handshaking;
        socket.LimitUnsent(_settings.MaxUnsentBytes);
        protocol.Begin();
        Send(now);
    }

    /// <summary>
    /// Sends pending data until the socket would block or the per-iteration limit is reached. The rest is sent when the socket is writable
    /// again.
    /// </summary>
    private void Send(TimeSpan now)
    {
        protocol.Announce(_settings.Ports());
        for (var total = 0; ;)
        {
            protocol.Fill(_peer?.Active == this ? _peer.Queue : null);
            var unsent = protocol.Unsent.Span;
            var sent = unsent.IsEmpty || total >= _settings.MaxBytesPerIteration ? 0 : socket.Send(unsent);
            if (sent < 0)
            {
                Fail("a write to the socket failed", now);
                return;
            }

            if (sent == 0)
            {
                Watch(unsent.IsEmpty ? Readiness.Read : Readiness.Read | Readiness.Write);
                return;
            }

            total += sent;
            protocol.Sent(sent);
            _pingAt = now + _settings.PingInterval;
        }
    }

    private void Receive(TimeSpan now)
    {
        var buffer = context.ReceiveBuffer;
        for (var total = 0; total < _settings.MaxBytesPerIteration && !IsClosed; total += buffer.Length)
        {
            var count = socket.Receive(buffer);
            if (count == 0)
            {
                Fail(socket.TlsError ?? "the peer closed the connection", now);
            }
            else if (count > 0)
            {
                _idleAt = now + _settings.IdleTimeout;
                ProcessInput(buffer.AsSpan(0, count), now);
            }

            if (count < buffer.Length)
            {
                return;
            }
        }
    }

    private void ProcessInput(ReadOnlySpan<byte> bytes, TimeSpan now)
    {
        var isTls = protocol.Peer.Id == 0 && TlsSocket.IsHandshakeStart(bytes);
        try
        {
            while (!IsClosed && protocol.Read(ref bytes) is { } frame)
            {
                if (frame.Kind == FrameKind.Message)
                {
                    Deliver(MessageCodec.Decode(frame.Payload));
                }
                else
                {
                    Establish(now);
                }
            }
        }
        catch (PeerProtocolException exception)
        {
            var error = isTls ? "The peer uses TLS, but tls-port is not set on this node." : exception.Message;
            _peer?.Errors += 1;
            context.Throttled($"broken {Source} {error}", now)?.PeerProtocolBroken(Name, socket.RemoteAddress, error);
            Close(now);
            return;
        }

        _peer?.Ports = protocol.PeerPorts ?? _peer.Ports;
        if (Phase is not (ConnectionPhase.Ending or ConnectionPhase.Closed) && protocol.Rejection is { } rejection)
        {
            CloseRejected(rejection, now);
        }
    }

    private void Deliver(RaftMessage message)
    {
        if (message.From != _peer?.Id || message.To != _settings.Id)
        {
            throw new PeerProtocolException($"Unexpected message from node {message.From} to node {message.To} on this connection.");
        }

        context.Events.OnMessage(message);
    }

    private void Establish(TimeSpan now)
    {
        _peer ??= context.Peers.GetOrAdd(protocol.Peer.Id);
        _peer.Attach(this, now);
        Phase = ConnectionPhase.Established;
        var direction = IsDialed ? "outbound" : "inbound";
        context.Throttled($"connected {_peer.Id} {direction}", now)?.MemberConnected(_peer.Id, socket.RemoteAddress, direction);
    }

    private void CloseRejected(PeerRejection rejection, TimeSpan now)
    {
        var log = context.Throttled($"refused {protocol.IsRejectedByPeer} {Name} {rejection.Text}", now);
        _peer?.Rejection = rejection;
        if (protocol.IsRejectedByPeer)
        {
            log?.RefusedByPeer(Name, socket.RemoteAddress, $"{rejection.Reason}", rejection.Text);
            Close(now);
            return;
        }

        log?.PeerRefused(Name, socket.RemoteAddress, $"{rejection.Reason}", rejection.Text);
        Detach(now);
        (Phase, PhaseAt) = (ConnectionPhase.Ending, now);
        Send(now);
    }

    private void Detach(TimeSpan now)
    {
        _peer?.Detach(this, now);
        if (_peer is { Address: null, Dialed: null, Accepted: null })
        {
            context.Peers.Remove(_peer);
        }

        _peer = null;
    }

    private void Watch(Readiness readiness)
    {
        if (_watched != readiness)
        {
            _watched = readiness;
            context.Poller.Watch(socket, token, readiness);
        }
    }
}
