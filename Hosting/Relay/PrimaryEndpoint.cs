using System.Net;
using System.Net.Sockets;
using RedisTopologies.Hosting.Runtime;

namespace RedisTopologies.Hosting.Relay;

/// <summary>
/// The single address of a topology, as an Aspire endpoint. It is the relay's address, or that of the first node if the topology has no
/// relay. The orchestrator doesn't know this endpoint, so this class allocates it.
/// </summary>
/// <param name="Port">The port.</param>
/// <param name="ContainerAddress">The address of this machine that containers connect to, or null if they use a host name.</param>
internal sealed record PrimaryEndpoint(int Port, IPAddress? ContainerAddress)
{
    private const string LocalHost = "localhost";

    /// <summary>The endpoint that <c>AddRedis</c> adds for clients without TLS when a developer certificate is trusted.</summary>
    private const string SecondaryName = "secondary";

    /// <summary>Allocates the endpoint of a topology whose nodes exist, and the endpoints of its handle.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="handle">The resource that represents the topology, or null.</param>
    /// <param name="containers">The containers other than nodes. Without any, the relay listens on loopback only.</param>
    public static PrimaryEndpoint Allocate(RedisTopologyResource topology, RedisResource? handle, IReadOnlyList<IResource> containers)
    {
        var plan = topology.Plan!;
        var isLocal = IPAddress.IsLoopback(plan.AnnounceAddress);
        var primary = new PrimaryEndpoint(
            plan.RelayPort ?? plan.PortsOf(topology.Members[0].Name).Port,
            containers.Count == 0 ? null : !isLocal ? plan.AnnounceAddress : AddressOfHost(topology, containers));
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

    /// <summary>Creates the endpoint on a resource outside the model.</summary>
    /// <remarks>The image makes Aspire treat that resource as a container. Otherwise, it would try to tunnel the endpoint.</remarks>
    public static EndpointReference Declare(string topology) => new RedisResource(topology)
    {
        Annotations =
        {
            new EndpointAnnotation(ProtocolType.Tcp, name: RedisTopologyResource.EndpointName),
            new ContainerImageAnnotation { Image = "redis" },
        },
    }.PrimaryEndpoint;

    /// <summary>Returns the address at which containers reach this machine, or null where a host name leads to loopback.</summary>
    private static IPAddress? AddressOfHost(RedisTopologyResource topology, IEnumerable<IResource> containers)
    {
        // Without Docker's bridge, only the machine's network address works. That exposes the relay, so it needs an actual reference.
        var isReferenced = containers.SelectMany(container => container.Annotations.OfType<ResourceRelationshipAnnotation>())
            .Any(relation => relation.Resource.Name == topology.Name);
        var address = AnnounceAddresses.OfBridge()
            ?? (Platform.HasNativeContainers && isReferenced ? AnnounceAddresses.ForContainers() : null);
        return address is null || IPAddress.IsLoopback(address) ? null : address;
    }

    private void Allocate(EndpointAnnotation endpoint, NetworkIdentifier network, string host) =>
        endpoint.AllAllocatedEndpoints.AddOrUpdateAllocatedEndpoint(
            network, new AllocatedEndpoint(endpoint, host, Port, EndpointBindingMode.SingleAddress, $"{Port}", network));
}
