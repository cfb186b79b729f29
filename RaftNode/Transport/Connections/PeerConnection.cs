using RaftNode.Network;

namespace RaftNode.Transport.Connections;

/// <summary>The phase of a connection.</summary>
internal enum ConnectionPhase
{
    Connecting,

    Handshaking,

    Established,

    /// <summary>One end has refused the other, which is given the time to hear why.</summary>
    Ending,

    Closed,
}

/// <summary>A socket with its protocol and its timers. <c>dialed</c> is null for an accepted one.</summary>
internal sealed class PeerConnection(int token, INetworkSocket socket, ConnectionProtocol protocol, Peer? dialed, TimeSpan openedAt)
{
    /// <summary>The poller's name for the connection.</summary>
    public int Token => token;

    public INetworkSocket Socket => socket;

    public ConnectionProtocol Protocol => protocol;

    public bool IsDialed { get; } = dialed is not null;

    /// <summary>The dialed or authenticated member; null once the connection ends.</summary>
    public Peer? Peer { get; set; } = dialed;

    public ConnectionPhase Phase { get; set; } = dialed is null ? ConnectionPhase.Handshaking : ConnectionPhase.Connecting;

    public bool IsEstablished => Phase == ConnectionPhase.Established;

    public bool IsClosed => Phase == ConnectionPhase.Closed;

    /// <summary>The time when the connection began, or began to end.</summary>
    public TimeSpan PhaseAt { get; set; } = openedAt;

    public TimeSpan HeardAt { get; set; } = openedAt;

    public TimeSpan SentAt { get; set; } = openedAt;

    public Readiness Watched { get; set; } = Readiness.Read;

    /// <summary>Whether the system takes no more bytes now.</summary>
    public bool IsBlocked => (Watched & Readiness.Write) != Readiness.None;

    /// <summary>The name of the other end, for the log.</summary>
    public string Name => Peer is null && Protocol.Peer.Id == 0 ? Socket.RemoteAddress : $"member {Peer?.Id ?? Protocol.Peer.Id}";
}
