using System.Net;
using Microsoft.Extensions.Logging;
using RaftNode.Network;
using RaftNode.Raft.Membership;
using RaftNode.Raft.Messages;
using RaftNode.Transport.Codec;
using RaftNode.Transport.Connections;
using RaftNode.Transport.Handshakes;

namespace RaftNode.Transport;

/// <summary>The connections to the other members over TCP, on the thread and the poller of the event loop.</summary>
internal sealed class PeerTransport : IPeers
{
    /// <summary>The first of its tokens; those below are clients', those above the server's listeners'.</summary>
    public const int FirstToken = 1 << 29;

    public const int TokenCount = 1 << 20;

    private readonly TransportSettings _settings;
    private readonly IPeerEvents _events;
    private readonly PeerTable _peers;
    private readonly ConnectionTable _connections;
    private readonly ConnectionService _service;
    private readonly NameResolver _resolver;
    private readonly PeerDialer _dialer;
    private readonly PeerListeners _listeners;
    private TimeSpan _now;

    public PeerTransport(TransportSettings settings, INetwork network, IPoller poller, IPeerEvents events, ILogger log)
    {
        _settings = settings;
        _events = events;
        var journal = new TransportJournal(log);
        _peers = new PeerTable(settings);
        _connections = new ConnectionTable(poller, FirstToken + PeerListeners.MaxListeners, TokenCount - PeerListeners.MaxListeners);
        _service = new ConnectionService(_connections, _peers, settings, events, journal);
        _resolver = new NameResolver(poller.Wake);
        _dialer = new PeerDialer(network, _resolver, _service, journal);
        _listeners = new PeerListeners(network, poller, FirstToken, settings, _connections, _service, journal);
    }

    public TimeSpan? NextDeadline
    {
        get
        {
            var next = _listeners.Deadline;
            foreach (var peer in _peers.All)
            {
                next = Earlier(next, peer.IsUnreachable || peer.IsGone ? TimeSpan.Zero : Earlier(_dialer.DeadlineOf(peer), peer.LeavesAt));
            }

            foreach (var connection in _connections.All)
            {
                next = Earlier(next, _service.DeadlineOf(connection));
            }

            return next;
        }
    }

    public IReadOnlyList<PeerStatistics> Statistics => [.. _peers.All.OrderBy(peer => peer.Id).Select(StatisticsOf)];

    public int OldestVersion
    {
        get
        {
            var oldest = (int)HandshakeSelf.Version;
            foreach (var peer in _peers.All)
            {
                oldest = Math.Min(oldest, peer.Version ?? oldest);
            }

            return oldest;
        }
    }

    public string? Exclusion
    {
        get
        {
            Refusal? lasting = null;
            foreach (var peer in _peers.All)
            {
                if (peer.Active is not null)
                {
                    return null;
                }

                lasting ??= peer.Refusal is { IsLasting: true } refusal ? refusal : null;
            }

            return lasting?.Text;
        }
    }

    public static bool Owns(int token) => token is >= FirstToken and < FirstToken + TokenCount;

    public void RequireVersion(int version) => _peers.RequiredVersion = version;

    public bool IsConnected(ulong id) => _peers.Find(id)?.Active is not null;

    public ClientPorts PortsOf(ulong id) => _peers.Find(id)?.Ports ?? default;

    /// <summary>Accepts connections at an address.</summary>
    /// <returns>The port, which the system chooses when 0 was asked for.</returns>
    /// <exception cref="IOException">The port is taken, or the address is not this machine's.</exception>
    public int Listen(IPEndPoint endpoint) => _listeners.Listen(endpoint);

    public void SetMembers(MemberSet members, bool areLatest)
    {
        foreach (var peer in _peers.Update(members, areLatest, _now))
        {
            _dialer.Forget(peer);
            if (peer.Dialed is { } dialed)
            {
                _service.Close(dialed, _now);
                peer.DialsAt = _now;
            }
        }
    }

    public void MayBeAt(ulong id, HostAndPort address)
    {
        if (_peers.Find(id) is { } peer)
        {
            peer.Elsewhere = address;
            peer.DialsAt = _now;
        }
    }

    /// <summary>Encodes and queues a message.</summary>
    /// <exception cref="ArgumentException">
    /// It is no message that can be sent: too long, or entries that do not follow each other.
    /// </exception>
    public void Send(RaftMessage message)
    {
        var outgoing = MessageCodec.Encode(message);
        if (outgoing.Length > _settings.MaxMessageBytes)
        {
            throw new ArgumentException($"a message has {outgoing.Length} bytes, more than {_settings.MaxMessageBytes}", nameof(message));
        }

        if (_peers.Find(message.To) is { } peer)
        {
            peer.IsUnreachable |= !peer.Queue.Add(outgoing, peer.Active is not null);
        }
    }

    public void Ready(int token, Readiness readiness, TimeSpan now)
    {
        _now = now;
        if (_listeners.Owns(token))
        {
            _listeners.Accept(token, now);
            return;
        }

        if (_connections.Find(token) is not { } connection)
        {
            return;
        }

        if (connection.Phase == ConnectionPhase.Connecting)
        {
            _service.FinishConnecting(connection, now);
            return;
        }

        if ((readiness & Readiness.Write) != Readiness.None)
        {
            _service.Send(connection, now);
        }

        if ((readiness & Readiness.Read) != Readiness.None && !connection.IsClosed)
        {
            _service.Receive(connection, now);
        }
    }

    public void Advance(TimeSpan now)
    {
        _now = now;
        _listeners.Advance(now);
        foreach (var connection in _connections.All)
        {
            _service.Advance(connection, now);
        }

        foreach (var peer in _peers.All)
        {
            EndLeaving(peer, now);
            _dialer.Advance(peer, now);
            if (peer.IsUnreachable)
            {
                peer.IsUnreachable = false;
                _events.Unreachable(peer.Id);
            }

            if (peer.IsGone)
            {
                peer.IsGone = false;
                _events.Gone(peer.Id);
            }
        }
    }

    public void Flush(TimeSpan now)
    {
        _now = now;
        foreach (var peer in _peers.All)
        {
            if (!peer.Queue.IsEmpty && peer.Active is { IsBlocked: false } connection)
            {
                _service.Send(connection, now);
            }
        }
    }

    public void Dispose()
    {
        _resolver.Dispose();
        _listeners.Dispose();
        foreach (var connection in _connections.All)
        {
            _service.Close(connection, _now);
        }
    }

    private static TimeSpan? Earlier(TimeSpan? one, TimeSpan? other) => one is null || other < one ? other : one;

    private void EndLeaving(Peer peer, TimeSpan now)
    {
        // The last messages may still wait for this member's disk, and a removed leader needs that acknowledgement.
        if (peer.LeavesAt is not { } leavesAt || (peer.Active is not null && now < leavesAt))
        {
            return;
        }

        var verdict = _peers.Judge(new PeerIdentity(peer.Id, Guid.Empty));
        var refusal = verdict is { Reason: RefusalReason.Removed or RefusalReason.Stranger } known
            ? known
            : new Refusal(RefusalReason.Stranger, $"member {peer.Id} is no member of the cluster any more");
        _dialer.Forget(peer);
        _peers.Forget(peer);
        foreach (var connection in new[] { peer.Dialed, peer.Accepted })
        {
            if (connection is { IsEstablished: true })
            {
                _service.Refuse(connection, refusal, now);
            }
            else if (connection is not null)
            {
                _service.Close(connection, now);
            }
        }
    }

    private PeerStatistics StatisticsOf(Peer peer)
    {
        var state = peer.Active is not null ? PeerState.Connected
            : peer.Dialed is not null ? PeerState.Connecting
            : _dialer.IsResolving(peer) ? PeerState.Resolving
            : PeerState.Disconnected;
        var unsentBytes = (peer.Dialed?.Protocol.UnsentBytes ?? 0) + (peer.Accepted?.Protocol.UnsentBytes ?? 0);
        return new PeerStatistics(peer.Id, state, peer.Connects, peer.Errors, peer.Queue.Bytes + unsentBytes);
    }
}
