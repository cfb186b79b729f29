using System.Net;
using System.Net.Sockets;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Raft;

/// <summary>Computes the endpoints that this node advertises to its Raft group from the server's settings.</summary>
internal static class AdvertisedEndpoints
{
    /// <summary>
    /// The default offset between the client port and the Raft peer port. Redis Cluster uses the same offset for its bus port.
    /// </summary>
    private const int PortOffset = 10_000;

    public static NodeEndpoints Create(RaftHostSettings group, ServerSettings server)
    {
        var (main, ports) = (server.MainPort, GetPorts(server));
        var port = group.Port != 0 ? group.Port : main + (main + PortOffset > IPEndPoint.MaxPort ? -PortOffset : PortOffset);
        var announcedClient = HostAndPort.Parse(group.ClientAddress);
        var host = announcedClient?.Host ?? GetBoundHost(server);
        var peer = HostAndPort.Parse(group.Address) ?? new HostAndPort(host ?? IPAddress.Loopback.ToString(), port);
        var client = announcedClient ?? new HostAndPort(peer.Host, server.PrefersTls ? ports.Tls : ports.Plaintext);
        return new NodeEndpoints(peer, client, [.. GetListenEndpoints(server, port)], server.NodeCredentials)
        {
            IsAdvertised = group.Address.Length > 0 || group.ClientAddress.Length > 0,
            HasHost = host is not null || group.Address.Length > 0,
            Tls = () => server.TlsConfiguration,
            RequestTls = server.PrefersTls ? server.TlsConfiguration : null,
            Ports = () => server is { Port: > 0, Tls.Port: > 0 } ? GetPorts(server) : default,
        };
    }

    private static ClientPorts GetPorts(ServerSettings server) => new(
        server.AnnouncedPort != 0 ? server.AnnouncedPort : server.Port,
        server.AnnouncedTlsPort != 0 ? server.AnnouncedTlsPort : server.Tls.Port);

    /// <summary>Returns the first bind address that is not a wildcard, or null if there is none.</summary>
    private static string? GetBoundHost(ServerSettings server) => server.Bind.Select(bind => bind.Address)
        .FirstOrDefault(address => !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any))?.ToString();

    /// <summary>Returns an endpoint for each bind address. Optional addresses are skipped if the machine doesn't support IPv6.</summary>
    private static IEnumerable<IPEndPoint> GetListenEndpoints(ServerSettings server, int port) =>
        from bind in server.Bind
        where !bind.IsOptional || Socket.OSSupportsIPv6
        select new IPEndPoint(bind.Address, port);
}
