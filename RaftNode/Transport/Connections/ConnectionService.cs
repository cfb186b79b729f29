using System.Security.Cryptography;
using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Engines;
using RaftNode.Raft.Messages;
using RaftNode.Transport.Codec;
using RaftNode.Transport.Framing;
using RaftNode.Transport.Handshakes;

namespace RaftNode.Transport.Connections;

/// <summary>Drives a connection from its opening to its close.</summary>
internal sealed class ConnectionService(
    ConnectionTable connections,
    PeerTable peers,
    TransportSettings settings,
    IPeerEvents events,
    TransportJournal journal)
{
    /// <summary>All are received into one buffer, which stays in the processor's cache.</summary>
    private const int ReceiveBytes = 256 * 1024;

    private readonly byte[] _buffer = new byte[ReceiveBytes];

    public PeerConnection Open(INetworkSocket socket, Peer? dialed, TimeSpan now)
    {
        if (settings.Tls() is { } tls && (dialed is null || tls.Settings.BetweenMembers))
        {
            socket = new TlsSocket(socket, tls, dialed is null ? TlsRole.AcceptsMember : TlsRole.DialsMember);
        }

        var handshake = new Handshake(
            settings,
            dialed?.Id,
            RandomNumberGenerator.GetBytes(Hello.NonceBytes),
            (peer, version) => peers.JudgeVersion(peer.Id, version) ?? RefusalOfClearText(socket) ?? peers.Judge(peer));
        var protocol = new ConnectionProtocol(handshake, settings.MaxMessageBytes);
        var connection = new PeerConnection(connections.NextToken(), socket, protocol, dialed, now);
        connections.Add(connection);
        return connection;
    }

    /// <summary>The time of the next timeout or keep-alive. A blocked connection sends no keep-alives.</summary>
    public TimeSpan? DeadlineOf(PeerConnection connection) => connection.Phase switch
    {
        ConnectionPhase.Connecting or ConnectionPhase.Handshaking => connection.PhaseAt + settings.ConnectTimeout,
        ConnectionPhase.Established when connection.IsBlocked || IdleAt(connection) < PingAt(connection) => IdleAt(connection),
        ConnectionPhase.Established => PingAt(connection),
        ConnectionPhase.Ending => connection.PhaseAt + settings.LingerTime,
        _ => null,
    };

    /// <summary>Closes a connection that has timed out, or sends a keep-alive that is due.</summary>
    public void Advance(PeerConnection connection, TimeSpan now)
    {
        if (connection.IsEstablished && RefusalOfClearText(connection.Socket) is { } refusal)
        {
            Refuse(connection, refusal, now);
        }

        if (connection.IsClosed || now < DeadlineOf(connection))
        {
            return;
        }

        if (!connection.IsEstablished)
        {
            Close(connection, $"it was not complete after {settings.ConnectTimeout.TotalSeconds} seconds", now);
        }
        else if (now >= IdleAt(connection))
        {
            Close(connection, $"nothing came for {settings.IdleTimeout.TotalSeconds} seconds", now);
        }
        else
        {
            connection.Protocol.Ping();
            Send(connection, now);
        }
    }

    public void FinishConnecting(PeerConnection connection, TimeSpan now)
    {
        if (connection.Socket.ConnectProblem() is { } problem)
        {
            connection.Peer!.IsGone |= problem.IsRefused;
            Close(connection, problem.Message, now);
            return;
        }

        connection.Phase = ConnectionPhase.Handshaking;
        connection.Socket.LimitUnsent(settings.MaxUnsentBytes);
        connection.Protocol.Begin();
        Send(connection, now);
    }

    public void Receive(PeerConnection connection, TimeSpan now)
    {
        for (var received = 0; received < settings.MaxRoundBytes && !connection.IsClosed;)
        {
            var count = connection.Socket.Receive(_buffer);
            if (count == 0)
            {
                Close(connection, connection.Socket.TlsProblem ?? "the other end has closed it", now);
                return;
            }

            if (count < 0)
            {
                break;
            }

            received += count;
            connection.HeardAt = now;
            if (!TakeIn(connection, _buffer.AsSpan(0, count), now) || count < _buffer.Length)
            {
                break;
            }
        }

        if (connection is { IsClosed: false, IsBlocked: false })
        {
            Send(connection, now);
        }
    }

    /// <summary>Sends what waits, as much as the system takes and a round may cost; the rest follows when there is room again.</summary>
    public void Send(PeerConnection connection, TimeSpan now)
    {
        var protocol = connection.Protocol;
        protocol.Announce(settings.Ports());
        for (var total = 0; ;)
        {
            protocol.Fill(connection.Peer?.Active == connection ? connection.Peer.Queue : null);
            if (protocol.Unsent.Length == 0)
            {
                connections.Watch(connection, Readiness.Read);
                return;
            }

            var sent = total < settings.MaxRoundBytes ? connection.Socket.Send(protocol.Unsent.Span) : 0;
            if (sent < 0)
            {
                Close(connection, "it is broken", now);
                return;
            }

            if (sent == 0)
            {
                connections.Watch(connection, Readiness.Read | Readiness.Write);
                return;
            }

            total += sent;
            protocol.Sent(sent);
            connection.SentAt = now;
        }
    }

    /// <summary>Refuses an established connection: the other end is told why and given a moment to hear it.</summary>
    public void Refuse(PeerConnection connection, Refusal refusal, TimeSpan now)
    {
        connection.Protocol.Refuse(refusal);
        EndRefused(connection, now);
    }

    public void Close(PeerConnection connection, string problem, TimeSpan now)
    {
        if (connection.Phase == ConnectionPhase.Connecting)
        {
            journal.NotReached(connection.Peer!, problem, now);
        }
        else if (connection.Phase is ConnectionPhase.Handshaking or ConnectionPhase.Established)
        {
            journal.Disconnected(connection, problem, now);
        }

        Close(connection, now);
    }

    public void Close(PeerConnection connection, TimeSpan now)
    {
        if (!connection.IsClosed)
        {
            Detach(connection, now);
            connection.Phase = ConnectionPhase.Closed;
            connections.Remove(connection);
        }
    }

    private Refusal? RefusalOfClearText(INetworkSocket socket) => settings.Tls() is { Settings.BetweenMembers: true } && !socket.IsEncrypted
        ? new(RefusalReason.ClearText, $"member {settings.Id} requires TLS: set tls-cluster yes on all members")
        : null;

    private TimeSpan IdleAt(PeerConnection connection) => connection.HeardAt + settings.IdleTimeout;

    private TimeSpan PingAt(PeerConnection connection) => connection.SentAt + settings.PingInterval;

    /// <summary>Processes received bytes, and returns whether the connection is still open.</summary>
    private bool TakeIn(PeerConnection connection, ReadOnlySpan<byte> bytes, TimeSpan now)
    {
        var isTls = connection.Protocol.Peer.Id == 0 && TlsSocket.IsGreeting(bytes);
        try
        {
            while (!connection.IsClosed && connection.Protocol.Read(ref bytes) is { } frame)
            {
                if (frame.Kind == FrameKind.Message)
                {
                    Deliver(connection.Peer, MessageCodec.Decode(frame.Payload));
                }
                else
                {
                    Establish(connection, now);
                }
            }
        }
        catch (PeerProtocolException problem)
        {
            journal.Broken(connection, isTls ? "it speaks TLS, and this member has no tls-port" : problem.Message, now);
            Close(connection, now);
            return false;
        }

        connection.Peer?.Ports = connection.Protocol.PeerPorts ?? connection.Peer.Ports;
        if (connection.Phase is not (ConnectionPhase.Ending or ConnectionPhase.Closed) && connection.Protocol.Refusal is not null)
        {
            EndRefused(connection, now);
        }

        return !connection.IsClosed;
    }

    private void Deliver(Peer? peer, RaftMessage message)
    {
        if (peer is null || message.From != peer.Id || message.To != settings.Id)
        {
            throw new PeerProtocolException($"a message is from member {message.From} to member {message.To}");
        }

        events.Received(message);
    }

    private void Establish(PeerConnection connection, TimeSpan now)
    {
        var peer = connection.Peer ??= peers.Meet(connection.Protocol.Peer.Id);
        if (connection.IsDialed)
        {
            peer.Backoff.Reset();
        }
        else if (peer.Accept(connection) is { } earlier)
        {
            // The same process has dialed again, so it has found the earlier connection broken.
            Close(earlier, now);
        }

        peer.Version = connection.Protocol.Version;
        peer.Refusal = null;
        connection.Phase = ConnectionPhase.Established;
        journal.Connected(connection, peer, now);
    }

    private void EndRefused(PeerConnection connection, TimeSpan now)
    {
        var isByPeer = connection.Protocol.IsRefusedByPeer;
        journal.Refused(connection, connection.Protocol.Refusal!, isByPeer, now);
        connection.Peer?.Refusal = connection.Protocol.Refusal;
        if (isByPeer)
        {
            Close(connection, now);
            return;
        }

        Detach(connection, now);
        (connection.Phase, connection.PhaseAt) = (ConnectionPhase.Ending, now);
        Send(connection, now);
    }

    /// <summary>Takes a connection away from its peer.</summary>
    private void Detach(PeerConnection connection, TimeSpan now)
    {
        if (connection.Peer is not { } peer)
        {
            return;
        }

        if (peer.Active == connection || connection.Protocol.IsWithinMessage)
        {
            peer.Lose();
        }

        connection.Peer = null;
        if (peer.Dialed == connection)
        {
            peer.Dialed = null;
            peer.DialsAt = now + peer.Backoff.Next();
        }

        if (peer.Accepted == connection)
        {
            peer.Accepted = null;
        }

        if (peer is { Address: null, Dialed: null, Accepted: null })
        {
            peers.Forget(peer);
        }
    }
}
