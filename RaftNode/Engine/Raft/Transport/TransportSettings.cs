using RaftNode.Network.Tls;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Raft.Transport.Sending;

namespace RaftNode.Raft.Transport;

/// <summary>The identity of this member for the others, and the limits of its connections with them.</summary>
internal sealed record TransportSettings
{
    /// <summary>The cluster's id, 1 to 64 bytes in UTF-8: members of another one are refused.</summary>
    public required string Cluster { get; init; }

    public required ulong Id { get; init; }

    /// <summary>The secret that all members know. It proves nothing when it can be guessed: 32 random bytes are right.</summary>
    public required ReadOnlyMemory<byte> Secret { get; init; }

    /// <summary>Returns the certificates of the moment, or null.</summary>
    public Func<TlsContext?> Tls { get; init; } = static () => null;

    /// <summary>Returns this member's ports for clients of the moment.</summary>
    public Func<ClientPorts> Ports { get; init; } = static () => default;

    /// <summary>Tells this process from another one that calls itself the same member.</summary>
    public Guid Instance { get; init; } = Guid.NewGuid();

    public PeerIdentity Identity => new(Id, Instance);

    /// <summary>The longest message: an entry with a transaction of a gigabyte, and its head.</summary>
    public int MaxMessageBytes { get; init; } = (1024 + 1) * 1024 * 1024;

    public SendLimits Limits { get; init; } = new();

    /// <summary>The first delay before dialing again: short enough that a heartbeat is late, not missing.</summary>
    public TimeSpan MinRedial { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>The longest delay before dialing again: a member that is back is reached within an election timeout.</summary>
    public TimeSpan MaxRedial { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The time for connecting and the handshake. A lost first packet is sent again after a second.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The idle time after which a keep-alive is sent.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>The silence after which a connection is replaced. TCP itself would wait for minutes after a broken network.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The time that a refused or removed peer has to take its last messages.</summary>
    public TimeSpan LingerTime { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The most unauthenticated connections; beyond it the oldest is closed. A group has fewer members.</summary>
    public int MaxUnproven { get; init; } = 64;

    /// <summary>The most bytes to or from one member in a round, so that other members and clients have their turn.</summary>
    public int MaxRoundBytes { get; init; } = 1024 * 1024;

    /// <summary>The unsent bytes in the kernel. Urgent messages wait behind these and a <see cref="SendBuffer"/> at most.</summary>
    public int MaxUnsentBytes { get; init; } = 128 * 1024;
}
