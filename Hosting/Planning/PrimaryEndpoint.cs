using System.Net;
using System.Net.Sockets;

namespace RedisTopologies.Hosting.Planning;

/// <summary>Represents the single Aspire endpoint through which clients reach the primary of a topology.</summary>
/// <remarks>
/// This is the address of the relay, or of the first node if the topology has no relay. The orchestrator doesn't manage this endpoint, so
/// this class allocates it.
/// </remarks>
/// <param name="Port">The port of the endpoint.</param>
/// <param name="ContainerAddress">The announced address if containers connect to it, or null if they use the gateway.</param>
internal sealed record PrimaryEndpoint(int Port, IPAddress? ContainerAddress)
{
    private const string LocalHost = "localhost";

    /// <summary>The name of the endpoint that <c>AddRedis</c> adds for non-TLS clients when a developer certificate is trusted.</summary>
    private const string SecondaryName = "secondary";

    /// <summary>
    /// Allocates the primary endpoint of a topology and the endpoints of the <see cref="RedisResource"/> that represents it. The nodes must
    /// already have been created.
    /// </summary>
    /// <param name="plan">The plan of the topology.</param>
    /// <param name="handle">The resource that represents the topology, or null.</param>
    /// <param name="hasContainers">Whether the model has containers other than nodes. If not, the relay listens only on loopback.</param>
    public static PrimaryEndpoint Allocate(TopologyPlan plan, RedisResource? handle, bool hasContainers)
    {
        var primary = new PrimaryEndpoint(
            plan.RelayPort ?? plan.GetPorts(plan.Members[0].Name).Port,
            hasContainers && !plan.IsOnLoopback ? plan.AnnounceAddress : null);

        // An engine publishes a port only on IPv4, and a client that tries ::1 first loses two seconds on Windows.
        var listensOnIPv6 = plan.RelayPort is not null || (plan.IsOnLoopback && !plan.Decision.IsContainer);
        var host = listensOnIPv6 ? LocalHost : plan.AnnounceAddress.ToString();
        var isTls = plan.Resource.Settings.Tls == true;
        var endpoints = handle?.Annotations.OfType<EndpointAnnotation>() ?? [];
        foreach (var endpoint in endpoints.Append(plan.Resource.PrimaryReference.EndpointAnnotation).ToArray())
        {
            if (endpoint.Name == SecondaryName && isTls)
            {
                handle!.Annotations.Remove(endpoint);
                continue;
            }

            (endpoint.UriScheme, endpoint.TlsEnabled, endpoint.TargetPort) = (plan.Resource.Scheme, isTls, primary.Port);
            primary.Allocate(endpoint, KnownNetworkIdentifiers.LocalhostNetwork, host);
            primary.Allocate(endpoint, KnownNetworkIdentifiers.DefaultAspireContainerNetwork, plan.HostForContainers);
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

    private void Allocate(EndpointAnnotation endpoint, NetworkIdentifier network, string host) =>
        endpoint.AllAllocatedEndpoints.AddOrUpdateAllocatedEndpoint(
            network, new AllocatedEndpoint(endpoint, host, Port, EndpointBindingMode.SingleAddress, $"{Port}", network));
}
