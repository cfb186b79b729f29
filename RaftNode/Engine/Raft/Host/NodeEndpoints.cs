using System.Net;
using RaftNode.Network.Tls;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Transport.Handshakes;

namespace RaftNode.Raft.Host;

/// <summary>
/// Holds a server's advertised peer and client addresses, the endpoints on which it listens for other nodes, and its credentials.
/// </summary>
internal sealed record NodeEndpoints(HostAndPort Peer, HostAndPort Client, IReadOnlyList<IPEndPoint> Listen, Credentials Credentials)
{
    /// <summary>Gets a value indicating whether the settings specify an advertised address, rather than only a listen address.</summary>
    public bool IsAdvertised { get; init; }

    /// <inheritdoc cref="TransportSettings.Tls"/>
    public Func<TlsConfiguration?> Tls { get; init; } = static () => null;

    /// <inheritdoc cref="TransportSettings.Ports"/>
    public Func<ClientPorts> Ports { get; init; } = static () => default;

    /// <summary>Gets the TLS configuration for requests to the client ports of other nodes, or null to use plaintext.</summary>
    public TlsConfiguration? RequestTls { get; init; }

    public string Text => $"{Peer} {Client}";

    /// <summary>Gets a value indicating whether the settings specify a host. If not, the host recorded in the membership is kept.</summary>
    public bool HasHost { get; init; } = true;

    /// <summary>Returns the peer and client addresses that should replace those recorded in the membership.</summary>
    public (HostAndPort Peer, HostAndPort Client) ResolveAddresses(Member known) =>
        HasHost ? (Peer, Client) : (Peer with { Host = known.Peer.Host }, Client with { Host = known.Client.Host });

    /// <summary>Determines whether an address refers to this server's own client port.</summary>
    public bool IsOwn(HostAndPort address) => address.Port == Client.Port
        && (address.Host == Client.Host || address.Host == "localhost"
            || (IPAddress.TryParse(address.Host, out var ip) && IPAddress.IsLoopback(ip)));
}
