using RaftNode.Network.Tls;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Raft.Transport.Sending;

namespace RaftNode.Raft.Transport;

/// <summary>Defines this node's identity and the limits and timeouts for its peer connections.</summary>
internal sealed record TransportSettings
{
    /// <summary>Gets the cluster ID, which must be 1 to 64 bytes in UTF-8. Nodes with a different cluster ID are rejected.</summary>
    public required string Cluster { get; init; }

    public required ulong Id { get; init; }

    /// <summary>
    /// Gets the shared secret that authenticates the nodes. It must be hard to guess, so 32 random bytes are recommended.
    /// </summary>
    public required ReadOnlyMemory<byte> Secret { get; init; }

    /// <summary>Gets a function that returns the current TLS configuration, or null if TLS is disabled.</summary>
    public Func<TlsConfiguration?> Tls { get; init; } = static () => null;

    /// <summary>Gets a function that returns this node's current client ports.</summary>
    public Func<ClientPorts> Ports { get; init; } = static () => default;

    /// <summary>Gets a random ID that distinguishes this process from another process with the same node ID.</summary>
    public Guid Instance { get; init; } = Guid.NewGuid();

    public PeerIdentity Identity => new(Id, Instance);

    /// <summary>Gets the maximum message size, in bytes. The default allows for a log entry with a 1 GB transaction plus headers.</summary>
    public int MaxMessageBytes { get; init; } = (1024 + 1) * 1024 * 1024;

    public SendLimits Limits { get; init; } = new();

    /// <summary>
    /// Gets the initial reconnect delay. It is shorter than the heartbeat interval, so a quick reconnect doesn't miss a heartbeat.
    /// </summary>
    public TimeSpan MinRedial { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Gets the maximum reconnect delay. It is short enough that a restarted node is reached within one election timeout.
    /// </summary>
    public TimeSpan MaxRedial { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Gets the timeout for connecting and completing the handshake. It allows time for TCP to retransmit a lost SYN packet.
    /// </summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Gets how long a connection can be idle before a keep-alive is sent.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Gets how long a connection can go without receiving data before it is closed. TCP alone would take minutes to detect a network
    /// failure.
    /// </summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Gets how long the connection to a rejected or removed peer stays open so that the last messages can be delivered.</summary>
    public TimeSpan LingerTime { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Gets the maximum number of unauthenticated inbound connections. When the limit is reached, the oldest one is closed.
    /// </summary>
    public int MaxUnauthenticated { get; init; } = 64;

    /// <summary>
    /// Gets the maximum number of bytes sent to or received from one peer per event loop iteration. The limit keeps one peer from starving
    /// other peers and clients.
    /// </summary>
    public int MaxBytesPerIteration { get; init; } = 1024 * 1024;

    /// <summary>
    /// Gets the maximum number of unsent bytes in the kernel's socket buffer. Together with the size of <see cref="SendBuffer"/>, it limits
    /// how long bulk data can delay urgent messages.
    /// </summary>
    public int MaxUnsentBytes { get; init; } = 128 * 1024;
}
