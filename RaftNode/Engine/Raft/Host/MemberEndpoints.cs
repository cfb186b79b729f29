using System.Net;
using RaftNode.Network.Tls;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Transport.Handshakes;

namespace RaftNode.Raft.Host;

/// <summary>A server's addresses for members and clients, its listeners for members, and its credentials.</summary>
internal sealed record MemberEndpoints(HostAndPort Peer, HostAndPort Client, IReadOnlyList<IPEndPoint> Listen, Credentials Credentials)
{
    /// <summary>Whether the settings say where others reach it, and not just where it listens.</summary>
    public bool IsAnnounced { get; init; }

    /// <inheritdoc cref="TransportSettings.Tls"/>
    public Func<TlsContext?> Tls { get; init; } = static () => null;

    /// <inheritdoc cref="TransportSettings.Ports"/>
    public Func<ClientPorts> Ports { get; init; } = static () => default;

    /// <summary>The certificates for requests to the client ports of other members; null for clear text.</summary>
    public TlsContext? RequestTls { get; init; }

    public string Text => $"{Peer} {Client}";

    /// <summary>Whether the settings name a host. If not, the host in the log stays.</summary>
    public bool HasHost { get; init; } = true;

    /// <summary>Returns the addresses that should replace those in the log.</summary>
    public (HostAndPort Peer, HostAndPort Client) PlaceOf(Member known) =>
        HasHost ? (Peer, Client) : (Peer with { Host = known.Peer.Host }, Client with { Host = known.Client.Host });

    /// <summary>Whether clients reach this very server at an address.</summary>
    public bool IsOwn(HostAndPort address) => address.Port == Client.Port
        && (address.Host == Client.Host || address.Host == "localhost"
            || (IPAddress.TryParse(address.Host, out var ip) && IPAddress.IsLoopback(ip)));
}
