using System.Net;
using System.Net.Sockets;
using RedisTopologies.Hosting.Runtime;

namespace RedisTopologies.Hosting.Relay;

/// <summary>Represents the single Aspire endpoint through which clients reach the primary of a topology.</summary>
/// <remarks>
/// This is the address of the relay, or of the first node if the topology has no relay. The orchestrator doesn't manage this endpoint, so
/// this class allocates it.
/// </remarks>
/// <param name="Port">The port of the endpoint.</param>
/// <param name="ContainerAddress">The host address that containers connect to, or null if they use a host name.</param>
internal sealed record PrimaryEndpoint(int Port, IPAddress? ContainerAddress)
{
    private const string LocalHost = "localhost";

    /// <summary>The name of the endpoint that <c>AddRedis</c> adds for non-TLS clients when a developer certificate is trusted.</summary>
    private const string SecondaryName = "secondary";

    /// <summary>
    /// Allocates the primary endpoint of a topology and the endpoints of the <see cref="RedisResource"/> that represents it. The nodes must
    /// already have been created.
    /// </summary>
    /// <param name="topology">The topology.</param>
    /// <param name="handle">The resource that represents the topology, or null.</param>
    /// <param name="containers">
    /// The containers in the model, excluding nodes. If there are none, the relay listens only on loopback.
    /// </param>
    public static PrimaryEndpoint Allocate(RedisTopologyResource topology, RedisResource? handle, IReadOnlyList<IResource> containers)
    {
        var plan = topology.Plan!;
        var isLocal = IPAddress.IsLoopback(plan.AnnounceAddress);
        var primary = new PrimaryEndpoint(
            plan.RelayPort ?? plan.GetPorts(topology.Members[0].Name).Port,
            containers.Count == 0 ? null : !isLocal ? plan.AnnounceAddress : GetHostAddress(topology, containers));
        var host = isLocal || plan.RelayPort is not null ? LocalHost : plan.AnnounceAddress.ToString();
        var endpoints = handle?.Annotations.OfType<EndpointAnnotation>() ?? [];
        foreach (var endpoint in endpoints.Append(topology.PrimaryReference.EndpointAnnotation).ToArray())
        {
            if (endpoint.Name == SecondaryName && topology.Settings.Tls == true)
            {
                handle!.Annotations.Remove(endpoint);
                continue;
            }

            (endpoint.UriScheme, endpoint.TlsEnabled, endpoint.TargetPort) = (topology.Scheme, topology.Settings.Tls == true, primary.Port);
            primary.Allocate(endpoint, KnownNetworkIdentifiers.LocalhostNetwork, host);
            primary.Allocate(
                endpoint, KnownNetworkIdentifiers.DefaultAspireContainerNetwork, primary.ContainerAddress?.ToString()
                    ?? AnnounceAddresses.ContainerHost);
        }

        return primary;
    }

    /// <summary>Declares the primary endpoint on a placeholder resource that isn't part of the application model.</summary>
    /// <remarks>
    /// The image annotation makes Aspire treat the placeholder as a container. Otherwise, Aspire would try to tunnel the endpoint.
    /// </remarks>
    public static EndpointReference Declare(string topology) => new RedisResource(topology)
    {
        Annotations =
        {
            new EndpointAnnotation(ProtocolType.Tcp, name: RedisTopologyResource.EndpointName),
            new ContainerImageAnnotation { Image = "redis" },
        },
    }.PrimaryEndpoint;

    /// <summary>
    /// Returns the address at which containers reach the host, or null if they should use a host name that maps to loopback.
    /// </summary>
    private static IPAddress? GetHostAddress(RedisTopologyResource topology, IEnumerable<IResource> containers)
    {
        // Without the Docker bridge, only the machine's network address works. Listening there exposes the relay to the network,
        // so do it only if a container references the topology.
        var isReferenced = containers.SelectMany(container => container.Annotations.OfType<ResourceRelationshipAnnotation>())
            .Any(relation => relation.Resource.Name == topology.Name);
        var address = AnnounceAddresses.GetBridgeAddress()
            ?? (Platform.HasNativeContainers && isReferenced ? AnnounceAddresses.ForContainers() : null);
        return address is null || IPAddress.IsLoopback(address) ? null : address;
    }

    private void Allocate(EndpointAnnotation endpoint, NetworkIdentifier network, string host) =>
        endpoint.AllAllocatedEndpoints.AddOrUpdateAllocatedEndpoint(
            network, new AllocatedEndpoint(endpoint, host, Port, EndpointBindingMode.SingleAddress, $"{Port}", network));
}
