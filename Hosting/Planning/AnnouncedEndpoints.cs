using System.Net.Sockets;

namespace RedisTopologies.Hosting.Planning;

/// <summary>Provides the ports that a node announces, and the Aspire endpoints through which clients reach them.</summary>
internal static class AnnouncedEndpoints
{
    /// <summary>Returns the announced ports of a node, keyed by endpoint name.</summary>
    /// <remarks>
    /// The ports are read from the node's endpoints, which the AppHost can change. A container behind the fault relay is the exception,
    /// because the orchestrator publishes a container's endpoints on the host. Its endpoints are therefore its direct ports.
    /// </remarks>
    public static Dictionary<string, int> GetAnnouncedPorts(this TopologyPlan plan, IRedisNodeResource node)
    {
        var planned = plan is { Faults.HasRelay: true, Decision.IsContainer: true } ? plan.GetPorts(node.Name) : null;
        return (
            from endpoint in node.Annotations.OfType<EndpointAnnotation>()
            let port = endpoint.Name == RedisTopologyResource.EndpointName ? planned?.Port ?? endpoint.Port
                : endpoint.Name == RedisTopologyResource.TlsEndpointName ? planned?.TlsPort ?? endpoint.Port
                : endpoint.Name == plan.Resource.BusEndpointName ? planned?.BusPort ?? endpoint.Port
                : null
            where port is not null
            select (endpoint.Name, port.Value)).ToDictionary(StringComparer.Ordinal);
    }

    /// <summary>Returns the announced ports of a node that clients connect to, which excludes the port for node-to-node traffic.</summary>
    public static IEnumerable<int> GetClientPorts(this TopologyPlan plan, IRedisNodeResource node) =>
        plan.GetAnnouncedPorts(node).Where(port => port.Key != node.Topology.BusEndpointName).Select(port => port.Value);

    /// <summary>
    /// Returns a resource whose endpoints resolve to a node's announced ports. Containers reach a loopback address through the gateway.
    /// </summary>
    /// <remarks>The resource isn't in the application model. It is a container so that Aspire doesn't tunnel its endpoints.</remarks>
    public static IResourceWithEndpoints GetAnnouncedResource(this TopologyPlan plan, IRedisNodeResource node)
    {
        var placeholder = new ContainerResource(node.Name) { Annotations = { new ContainerImageAnnotation { Image = "redis" } } };
        foreach (var (name, port) in plan.GetAnnouncedPorts(node))
        {
            var own = node.GetEndpoint(name).EndpointAnnotation;
            var endpoint = new EndpointAnnotation(ProtocolType.Tcp, own.UriScheme, name: name, port: port, targetPort: port)
            {
                IsProxied = false,
                TlsEnabled = own.TlsEnabled,
            };
            Allocate(KnownNetworkIdentifiers.LocalhostNetwork, $"{plan.AnnounceAddress}");
            Allocate(KnownNetworkIdentifiers.DefaultAspireContainerNetwork, plan.HostForContainers);
            placeholder.Annotations.Add(endpoint);

            void Allocate(NetworkIdentifier network, string host) => endpoint.AllAllocatedEndpoints.AddOrUpdateAllocatedEndpoint(
                network, new(endpoint, host, port, EndpointBindingMode.SingleAddress, $"{port}", network));
        }

        return placeholder;
    }
}
