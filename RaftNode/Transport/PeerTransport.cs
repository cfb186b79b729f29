using System.Net;
using Microsoft.Extensions.Logging;
using RaftNode.Network;
using RaftNode.Raft.Membership;
using RaftNode.Raft.Messages;
using RaftNode.Transport.Codec;
using RaftNode.Transport.Connections;
using RaftNode.Transport.Statistics;
using RaftNode.Transport.Handshakes;

namespace RaftNode.Transport;

/// <summary>
/// Brings messages to other members and theirs to this one, on the thread and with the poller of the event loop. Each round: <see cref="Ready"/>
/// for the tokens that are its own, then <see cref="Advance"/>, <see cref="Send"/> as often as there is something to say, and
/// <see cref="Flush"/> in the end. Nothing of it waits. Times are of one clock that only goes forward.
/// </summary>
internal sealed class PeerTransport : IPeers
{
    /// <summary>The first of its tokens; those below are clients', those above the server's listeners'.</summary>
    public const int FirstToken = 1 << 29;

    /// <summary>The number of tokens that are its own.</summary>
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

    /// <summary>Makes it; it knows nobody yet and listens nowhere.</summary>
    /// <param name="settings">The identity of this member, and the limits.</param>
    /// <param name="network">The network that the sockets come from.</param>
    /// <param name="poller">The event loop's; it outlives this.</param>
    /// <param name="events">Is told what comes.</param>
    /// <param name="log">Is told who is refused and why.</param>
    /// <exception cref="ArgumentException">The cluster's id or the member's is none.</exception>
    public PeerTransport(TransportSettings settings, INetwork network, IPoller poller, IPeerEvents events, ILogger log)
    {
        var self = new HandshakeSelf(settings.Cluster, new PeerIdentity(settings.Id, settings.Instance), settings.Secret);
        _settings = settings;
        _events = events;
        var journal = new TransportJournal(log);
        _peers = new PeerTable(settings);
        _connections = new ConnectionTable(poller, FirstToken + PeerListeners.MaxListeners, TokenCount - PeerListeners.MaxListeners);
        _service = new ConnectionService(_connections, _peers, settings, self, events, journal);
        _resolver = new NameResolver(poller.Wake);
        _dialer = new PeerDialer(network, _resolver, _service, journal);
        _listeners = new PeerListeners(network, poller, FirstToken, settings, _connections, _service, journal);
    }

    /// <summary>The time at which <see cref="Advance"/> is to be called next, if nothing else happens; null for never.</summary>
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

    /// <summary>Statistics of each member, by id.</summary>
    public IReadOnlyList<PeerStatistics> Statistics => [.. _peers.All.OrderBy(peer => peer.Id).Select(StatisticsOf)];

    /// <summary>The oldest version of the protocol that was spoken with a member when it was met last; the newest where all speak that.</summary>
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

    /// <summary>Why this member speaks with none of the others, where trying again mends nothing; null where it may.</summary>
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

    /// <summary>Whether a token that the poller told is one of its own.</summary>
    public static bool Owns(int token) => token is >= FirstToken and < FirstToken + TokenCount;

    public bool IsConnected(ulong id) => _peers.Find(id)?.Active is not null;

    /// <summary>Accepts connections at an address.</summary>
    /// <returns>The port, which the system chooses when 0 was asked for.</returns>
    /// <exception cref="IOException">Somebody else has the port, or the address is not this machine's.</exception>
    public int Listen(IPEndPoint endpoint) => _listeners.Listen(endpoint);

    /// <summary>Says who is a member now. New ones are connected with, former ones are given what waits for them and a moment to take it.</summary>
    /// <param name="members">The members.</param>
    /// <param name="areLatest">
    /// Whether nobody else is one, so that strangers are refused. A member that is behind must let in whoever knows the secret and was never
    /// removed: the leader may be one of those.
    /// </param>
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

    /// <summary>Looks for a member at another address too, by turns with the one that is known: it may have moved.</summary>
    public void MayBeAt(ulong id, HostAndPort address)
    {
        if (_peers.Find(id) is { } peer)
        {
            peer.Elsewhere = address;
            peer.DialsAt = _now;
        }
    }

    /// <summary>
    /// Puts a message where it waits for the next <see cref="Flush"/>; it may be lost, like every message. One to nobody who is known is.
    /// </summary>
    /// <exception cref="ArgumentException">It is no message that can be sent: too long, or entries that do not follow each other.</exception>
    public void Send(RaftMessage message)
    {
        var outgoing = MessageCodec.Encode(message);
        if (outgoing.Length > _settings.MaxMessageBytes)
        {
            throw new ArgumentException($"a message has {outgoing.Length} bytes, more than {_settings.MaxMessageBytes}", nameof(message));
        }

        if (_peers.Find(message.To) is { } peer)
        {
            peer.Counters.SentMessages++;
            peer.IsUnreachable |= !peer.Queue.Add(outgoing, peer.Active is not null);
        }
    }

    /// <summary>Serves what the poller says is ready.</summary>
    /// <param name="token">One of its own tokens.</param>
    /// <param name="readiness">Its readiness.</param>
    /// <param name="now">The time.</param>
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

    /// <summary>Does what is to be done by the clock; to be called after <see cref="Ready"/>, so that nobody counts as silent who was not heard yet.</summary>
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

    /// <summary>Sends what waits, as far as the system takes it.</summary>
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

    /// <summary>Closes everything.</summary>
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
        // What it is to be told may still wait for this member's disk: a leader that is removed counts on the acknowledgement.
        if (peer.LeavesAt is not { } leavesAt || (peer.Active is not null && now < leavesAt))
        {
            return;
        }

        var refusal = _peers.Judge(new PeerIdentity(peer.Id, Guid.Empty)) is { Reason: RefusalReason.Removed or RefusalReason.Stranger } known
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

    private PeerStatistics StatisticsOf(Peer peer) => peer.Counters with
    {
        Address = peer.Address,
        State = peer.Active is not null ? PeerState.Connected
            : peer.Dialed is not null ? PeerState.Connecting
            : _dialer.IsResolving(peer) ? PeerState.Resolving
            : PeerState.Disconnected,
        WaitingBytes = peer.Queue.Bytes + (peer.Dialed?.Protocol.UnsentBytes ?? 0) + (peer.Accepted?.Protocol.UnsentBytes ?? 0),
        DroppedMessages = peer.Queue.Dropped,
    };
}
