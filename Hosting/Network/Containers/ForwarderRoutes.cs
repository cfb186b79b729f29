using System.Net;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Network.Containers;

/// <summary>Specifies where the forwarder in a container sends the connections to one port.</summary>
/// <param name="Address">The address that the forwarder listens on.</param>
/// <param name="Port">The port that the forwarder listens on, which is also the destination port.</param>
/// <param name="Host">The host name of the destination container, or null to use the tunnel to the AppHost.</param>
internal sealed record Route(IPAddress Address, int Port, string? Host);

/// <summary>Describes the configuration of the forwarder in one container. This type performs no I/O.</summary>
internal sealed record ForwarderRoutes(IReadOnlyList<Route> Routes, TunnelAddress? Tunnel = null)
{
    /// <summary>Returns the routes of a node: to the fault relay if it has a tunnel, or else directly to its peers.</summary>
    public static ForwarderRoutes ForNode(TopologyPlan plan, IRedisNodeResource node)
    {
        var tunnel = plan.Faults.Tunnels.GetValueOrDefault(node.Name);
        var routes =
            from peer in plan.Nodes
            where tunnel is not null || peer != node
            from port in plan.GetAnnouncedPorts(peer).Values.Concat(new[] { plan.GetPorts(peer.Name).AgentPort }.OfType<int>())
            select new Route(plan.AnnounceAddress, port, tunnel is null ? Absolute(plan.GetNodeHost(peer.Name)) : null);
        return new([.. routes], tunnel);
    }

    /// <summary>Returns the routes of a client: directly to a node's container if possible, or else through the gateway.</summary>
    public static ForwarderRoutes ForClient(IEnumerable<TopologyPlan> topologies) => new(
    [
        .. from plan in topologies
           let isDirect = plan is { HasForwarder: true, Faults.HasRelay: false }
           where plan.IsIPv4
           from node in plan.Nodes
           from port in plan.GetClientPorts(node)
           select new Route(plan.AnnounceAddress, port, Absolute(isDirect ? plan.GetNodeHost(node.Name) : plan.GatewayHost)),
    ]);

    public static ForwarderRoutes ForGateway(IEnumerable<int> ports, TunnelAddress tunnel) =>
        new([.. ports.Select(port => new Route(IPAddress.Any, port, Host: null))], tunnel);

    /// <summary>Returns the contents of the forwarder's configuration file.</summary>
    public string ToText() => string.Concat(Routes
        .DistinctBy(route => (route.Address, route.Port))
        .GroupBy(route => route.Address)
        .SelectMany(group => group.Select(route => $"route {route.Port} {route.Host}\n").Prepend($"address {group.Key}\n"))
        .Append(Tunnel is null ? string.Empty : $"tunnel {Tunnel.Port} {Tunnel.Token}\n"));

    /// <summary>Returns an absolute host name, so that a search domain can't resolve a stopped container to another machine.</summary>
    private static string Absolute(string host) => $"{host}.";
}
