using System.Text;
using Microsoft.Extensions.Logging;
using RaftNode.Network;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport.Codec;
using RaftNode.Raft.Transport.Connections;
using RaftNode.Raft.Transport.Handshakes;

namespace RaftNode.Raft.Transport;

/// <summary>Implements the TCP transport between Raft nodes. It runs on the event loop thread and uses the event loop's poller.</summary>
internal sealed class PeerTransport : IPeers
{
    /// <summary>
    /// The first poller token reserved for the peer transport. Client and forwarding connections use lower tokens, and the server's
    /// listeners use higher tokens.
    /// </summary>
    public const int FirstToken = 1 << 29;

    public const int TokenCount = 1 << 20;

    private readonly PeerContext _context;
    private readonly PeerTable _peers;
    private readonly PeerDialer _dialer;
    private TimeSpan _now;

    public PeerTransport(TransportSettings settings, INetwork network, IPoller poller, IPeerEvents events, ILogger log)
    {
        // Validate the identity now, because peers would reject an invalid identity in every handshake.
        ArgumentOutOfRangeException.ThrowIfZero(settings.Id);
        ArgumentException.ThrowIfNullOrEmpty(settings.Cluster);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Encoding.UTF8.GetByteCount(settings.Cluster), Hello.MaxClusterBytes);
        _context = new PeerContext(settings, network, poller, events, log);
        _peers = _context.Peers;
        _dialer = new PeerDialer(_context);
        Listeners = new PeerListeners(_context);
    }

    public PeerListeners Listeners { get; }

    public TimeSpan? NextDeadline
    {
        get
        {
            var next = Listeners.PausedUntil;
            foreach (var peer in _peers.All)
            {
                var isDue = peer.IsUnreachable || peer.HasExited;
                next = Earlier(next, isDue ? TimeSpan.Zero : Earlier(PeerDialer.GetDeadline(peer), peer.LeavesAt));
            }

            foreach (var connection in _context.Connections.Values)
            {
                next = Earlier(next, connection.Deadline);
            }

            return next;
        }
    }

    public IReadOnlyList<PeerStatistics> Statistics => [.. _peers.All.OrderBy(peer => peer.Id).Select(GetStatistics)];

    public string? PermanentError => _peers.All.Any(peer => peer.Active is not null)
        ? null
        : _peers.All.Select(peer => peer.Rejection).FirstOrDefault(rejection => rejection is { IsPermanent: true })?.Text;

    public static bool Owns(int token) => token is >= FirstToken and < FirstToken + TokenCount;

    public bool IsConnected(ulong id) => _peers.Find(id)?.Active is not null;

    public ClientPorts GetPorts(ulong id) => _peers.Find(id)?.Ports ?? default;

    public void SetMembers(MemberSet members, bool areLatest)
    {
        foreach (var moved in _peers.Update(members, areLatest, _now))
        {
            moved.Dialed?.Close(_now);
            moved.NextDialAt = _now;
        }
    }

    public void AddAlternateAddress(ulong id, HostAndPort address)
    {
        if (_peers.Find(id) is { } peer)
        {
            peer.AlternateAddress = address;
            peer.NextDialAt = _now;
        }
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The message is too large, or its entries aren't consecutive.</exception>
    public void Send(RaftMessage message)
    {
        var (outgoing, limit) = (MessageCodec.Encode(message), _context.Settings.MaxMessageBytes);
        if (outgoing.Length > limit)
        {
            throw new ArgumentException($"The message size of {outgoing.Length} bytes exceeds the limit of {limit}.", nameof(message));
        }

        if (_peers.Find(message.To) is { } peer)
        {
            peer.IsUnreachable |= !peer.Queue.Add(outgoing, peer.Active is not null);
        }
    }

    public void Ready(int token, Readiness readiness, TimeSpan now)
    {
        _now = now;
        if (Listeners.Owns(token))
        {
            Listeners.Accept(token, now);
        }
        else
        {
            _context.Connections.GetValueOrDefault(token)?.Ready(readiness, now);
        }
    }

    public void Advance(TimeSpan now)
    {
        _now = now;
        Listeners.Advance(now);
        foreach (var connection in _context.Connections.Values)
        {
            connection.Advance(now);
        }

        foreach (var peer in _peers.All)
        {
            CloseIfRemoved(peer, now);
            _dialer.Advance(peer, now);
            if (peer.IsUnreachable)
            {
                peer.IsUnreachable = false;
                _context.Events.OnUnreachable(peer.Id);
            }

            if (peer.HasExited)
            {
                peer.HasExited = false;
                _context.Events.OnExited(peer.Id);
            }
        }
    }

    public void Flush(TimeSpan now)
    {
        _now = now;
        foreach (var peer in _peers.All)
        {
            if (!peer.Queue.IsEmpty)
            {
                peer.Active?.Flush(now);
            }
        }
    }

    public void Dispose()
    {
        _dialer.Dispose();
        Listeners.Dispose();
        foreach (var connection in _context.Connections.Values)
        {
            connection.Close(_now);
        }
    }

    private static TimeSpan? Earlier(TimeSpan? one, TimeSpan? other) => one is null || other < one ? other : one;

    private void CloseIfRemoved(Peer peer, TimeSpan now)
    {
        // Keep the connection open until the linger time ends. A removed leader may need an acknowledgment that is still waiting for an
        // fsync.
        if (peer.LeavesAt is not { } leavesAt || (peer.Active is not null && now < leavesAt))
        {
            return;
        }

        var result = _peers.CheckPeer(new PeerIdentity(peer.Id, Guid.Empty));
        var rejection = result is { Reason: RejectionReason.Removed or RejectionReason.Stranger } known
            ? known
            : new PeerRejection(RejectionReason.Stranger, $"node {peer.Id} is no longer in the group");
        _peers.Remove(peer);
        peer.Dialed?.Reject(rejection, now);
        peer.Accepted?.Reject(rejection, now);
    }

    private static PeerStatistics GetStatistics(Peer peer)
    {
        var state = peer.Active is not null ? PeerState.Connected
            : peer.Dialed is not null ? PeerState.Connecting
            : peer.Lookup is not null ? PeerState.Resolving
            : PeerState.Disconnected;
        var unsentBytes = (peer.Dialed?.Protocol.UnsentBytes ?? 0) + (peer.Accepted?.Protocol.UnsentBytes ?? 0);
        return new PeerStatistics(peer.Id, state, peer.Connects, peer.Errors, peer.Queue.Bytes + unsentBytes);
    }
}
