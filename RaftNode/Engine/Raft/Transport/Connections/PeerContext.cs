using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Engines;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Raft.Transport.Connections;

/// <summary>Holds the open peer connections of a transport and the state that they share.</summary>
internal sealed record PeerContext(TransportSettings Settings, INetwork Network, IPoller Poller, IPeerEvents Events, ILogger Log)
{
    /// <summary>The first poller token for connections, which follows the tokens reserved for listeners.</summary>
    private const int FirstToken = PeerTransport.FirstToken + PeerListeners.MaxListeners;

    /// <summary>The size of the receive buffer, in bytes. All connections share one buffer so that it stays in the CPU cache.</summary>
    private const int ReceiveBytes = 256 * 1024;

    private readonly LogThrottle _throttle = new();
    private int _token = FirstToken;

    public PeerTable Peers { get; } = new(Settings);

    /// <summary>Gets the open connections, keyed by poller token. Connections can be removed, but not added, during enumeration.</summary>
    public Dictionary<int, PeerConnection> Connections { get; } = [];

    public byte[] ReceiveBuffer { get; } = new byte[ReceiveBytes];

    /// <summary>
    /// Creates and registers a connection for a socket. For an inbound connection, <c>dialed</c> is null and <c>host</c> is empty.
    /// </summary>
    public PeerConnection Open(INetworkSocket socket, Peer? dialed, TimeSpan now, string host = "")
    {
        if (Settings.Tls() is { } tls && (dialed is null || tls.Settings.IsPeerTlsEnabled))
        {
            socket = new TlsSocket(socket, tls, dialed is null ? TlsRole.AcceptsNode : TlsRole.DialsNode, host);
        }

        var handshake = new Handshake(Settings, dialed?.Id, RandomNumberGenerator.GetBytes(Hello.NonceBytes), Admit);
        var protocol = new ConnectionProtocol(handshake, Settings.MaxMessageBytes);
        var connection = new PeerConnection(this, NextToken(), socket, protocol, dialed, now);
        connection.Register();
        return connection;

        PeerRejection? Admit(PeerIdentity peer) => CheckEncryption(socket) ?? Peers.CheckPeer(peer);
    }

    public PeerRejection? CheckEncryption(INetworkSocket socket) => Settings.Tls() is { Settings.IsPeerTlsEnabled: true }
        && !socket.IsEncrypted
        ? new(RejectionReason.ClearText, $"node {Settings.Id} requires TLS. Set tls-cluster to yes on all nodes")
        : null;

    /// <summary>Returns the logger, or null if a message with the same key was logged recently.</summary>
    public ILogger? Throttled(string key, TimeSpan now) => _throttle.ShouldLog(key, now) ? Log : null;

    public void ReportConnectFailure(Peer peer, string error, TimeSpan now)
    {
        peer.Errors++;
        Throttled($"not reached {peer.Id} {error}", now)?.MemberNotReached(peer.Id, $"{peer.Address}", error);
    }

    /// <summary>
    /// Allocates a poller token. Tokens are assigned round-robin so that a stale event isn't delivered to a new connection.
    /// </summary>
    private int NextToken()
    {
        do
        {
            _token = PeerTransport.Owns(_token + 1) ? _token + 1 : FirstToken;
        }
        while (Connections.ContainsKey(_token));
        return _token;
    }
}
