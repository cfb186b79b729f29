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

    /// <summary>One end has refused the other, which is given the time to hear why.</summary>
    Ending,

    Closed,
}

/// <summary>Drives a socket and its protocol from the opening to the close. <c>dialed</c> is null for an accepted socket.</summary>
internal sealed class PeerConnection(
    PeerContext context, int token, INetworkSocket socket, ConnectionProtocol protocol, Peer? dialed, TimeSpan openedAt)
{
    private readonly TransportSettings _settings = context.Settings;
    private TimeSpan _idleAt = openedAt + context.Settings.IdleTimeout;
    private TimeSpan _pingAt = openedAt + context.Settings.PingInterval;
    private Readiness _watched = Readiness.Read;

    /// <summary>The dialed or authenticated member; null once the connection ends.</summary>
    private Peer? _peer = dialed;

    public ConnectionProtocol Protocol => protocol;

    public bool IsDialed { get; } = dialed is not null;

    public ConnectionPhase Phase { get; private set; } = dialed is null ? ConnectionPhase.Handshaking : ConnectionPhase.Connecting;

    /// <summary>The time when the connection began, or began to end.</summary>
    public TimeSpan PhaseAt { get; private set; } = openedAt;

    public bool IsEstablished => Phase == ConnectionPhase.Established;

    /// <summary>The time of the next timeout or keep-alive. A blocked connection sends no keep-alives.</summary>
    public TimeSpan? Deadline => Phase switch
    {
        ConnectionPhase.Connecting or ConnectionPhase.Handshaking => PhaseAt + _settings.ConnectTimeout,
        ConnectionPhase.Established => IsBlocked || _idleAt < _pingAt ? _idleAt : _pingAt,
        ConnectionPhase.Ending => PhaseAt + _settings.LingerTime,
        _ => null,
    };

    /// <summary>The name of the other end, for the log.</summary>
    private string Name => protocol.Peer.Id == 0 ? socket.RemoteAddress : $"member {protocol.Peer.Id}";

    /// <summary>The name by which repeated lines are throttled. An unidentified end comes from another port each time.</summary>
    private string Source => protocol.Peer.Id == 0 ? "unknown" : Name;

    private bool IsClosed => Phase == ConnectionPhase.Closed;

    /// <summary>Whether the system takes no more bytes now.</summary>
    private bool IsBlocked => (_watched & Readiness.Write) != Readiness.None;

    /// <summary>Has the poller watch the socket. A dialed socket is ready for writing once connecting is over.</summary>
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

    /// <summary>Closes the connection if it has timed out, or sends a keep-alive that is due.</summary>
    public void Advance(TimeSpan now)
    {
        if (IsEstablished && context.RefusalOfClearText(socket) is { } refusal)
        {
            Dismiss(refusal, now);
        }

        if (IsClosed || now < Deadline)
        {
            return;
        }

        if (!IsEstablished)
        {
            Fail($"it was not complete after {_settings.ConnectTimeout.TotalSeconds} seconds", now);
        }
        else if (now >= _idleAt)
        {
            Fail($"nothing came for {_settings.IdleTimeout.TotalSeconds} seconds", now);
        }
        else
        {
            protocol.Ping();
            Send(now);
        }
    }

    /// <summary>Sends the waiting bytes, unless the socket is known to have no room.</summary>
    public void Flush(TimeSpan now)
    {
        if (!IsClosed && !IsBlocked)
        {
            Send(now);
        }
    }

    /// <summary>Ends the connection. An established end is told why, and is given a moment to hear it.</summary>
    public void Dismiss(Refusal refusal, TimeSpan now)
    {
        if (IsEstablished)
        {
            protocol.Refuse(refusal);
            EndRefused(refusal, now);
        }
        else
        {
            Close(now);
        }
    }

    /// <summary>Closes the connection, and logs the problem unless a refusal is in the log already.</summary>
    public void Fail(string problem, TimeSpan now)
    {
        if (Phase == ConnectionPhase.Connecting)
        {
            context.NoteNotReached(_peer!, problem, now);
        }
        else if (Phase is ConnectionPhase.Handshaking or ConnectionPhase.Established)
        {
            _peer?.Errors += 1;
            context.Throttled($"disconnected {Source} {problem}", now)?.MemberDisconnected(Name, problem);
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
        if (socket.ConnectProblem() is { } problem)
        {
            _peer!.IsGone |= problem.IsRefused;
            Fail(problem.Message, now);
            return;
        }

        Phase = ConnectionPhase.Handshaking;
        socket.LimitUnsent(_settings.MaxUnsentBytes);
        protocol.Begin();
        Send(now);
    }

    /// <summary>Sends as much as the system takes and a round may cost. The rest follows when there is room again.</summary>
    private void Send(TimeSpan now)
    {
        protocol.Announce(_settings.Ports());
        for (var total = 0; ;)
        {
            protocol.Fill(_peer?.Active == this ? _peer.Queue : null);
            var unsent = protocol.Unsent.Span;
            var sent = unsent.IsEmpty || total >= _settings.MaxRoundBytes ? 0 : socket.Send(unsent);
            if (sent < 0)
            {
                Fail("it is broken", now);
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
        for (var total = 0; total < _settings.MaxRoundBytes && !IsClosed; total += buffer.Length)
        {
            var count = socket.Receive(buffer);
            if (count == 0)
            {
                Fail(socket.TlsProblem ?? "the other end has closed it", now);
            }
            else if (count > 0)
            {
                _idleAt = now + _settings.IdleTimeout;
                TakeIn(buffer.AsSpan(0, count), now);
            }

            if (count < buffer.Length)
            {
                return;
            }
        }
    }

    private void TakeIn(ReadOnlySpan<byte> bytes, TimeSpan now)
    {
        var isTls = protocol.Peer.Id == 0 && TlsSocket.IsGreeting(bytes);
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
        catch (PeerProtocolException broken)
        {
            var problem = isTls ? "it speaks TLS, and this member has no tls-port" : broken.Message;
            _peer?.Errors += 1;
            context.Throttled($"broken {Source} {problem}", now)?.PeerProtocolBroken(Name, socket.RemoteAddress, problem);
            Close(now);
            return;
        }

        _peer?.Ports = protocol.PeerPorts ?? _peer.Ports;
        if (Phase is not (ConnectionPhase.Ending or ConnectionPhase.Closed) && protocol.Refusal is { } refusal)
        {
            EndRefused(refusal, now);
        }
    }

    private void Deliver(RaftMessage message)
    {
        if (message.From != _peer?.Id || message.To != _settings.Id)
        {
            throw new PeerProtocolException($"a message is from member {message.From} to member {message.To}");
        }

        context.Events.Received(message);
    }

    private void Establish(TimeSpan now)
    {
        _peer ??= context.Peers.Meet(protocol.Peer.Id);
        _peer.Attach(this, now);
        Phase = ConnectionPhase.Established;
        var direction = IsDialed ? "by this end" : "by the other end";
        context.Throttled($"connected {_peer.Id} {direction}", now)?.MemberConnected(_peer.Id, socket.RemoteAddress, direction);
    }

    private void EndRefused(Refusal refusal, TimeSpan now)
    {
        var log = context.Throttled($"refused {protocol.IsRefusedByPeer} {Name} {refusal.Text}", now);
        _peer?.Refusal = refusal;
        if (protocol.IsRefusedByPeer)
        {
            log?.RefusedByPeer(Name, socket.RemoteAddress, $"{refusal.Reason}", refusal.Text);
            Close(now);
            return;
        }

        log?.PeerRefused(Name, socket.RemoteAddress, $"{refusal.Reason}", refusal.Text);
        Detach(now);
        (Phase, PhaseAt) = (ConnectionPhase.Ending, now);
        Send(now);
    }

    private void Detach(TimeSpan now)
    {
        _peer?.Detach(this, now);
        if (_peer is { Address: null, Dialed: null, Accepted: null })
        {
            context.Peers.Forget(_peer);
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
