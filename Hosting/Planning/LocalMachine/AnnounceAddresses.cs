using System.Net;
using System.Net.NetworkInformation;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Defines the addresses at which nodes are reachable.</summary>
/// <remarks>
/// By default, every node announces the loopback address. Host names can't be announced because StackExchange.Redis reads the IP addresses
/// from <c>CLUSTER NODES</c>.
/// </remarks>
internal static class AnnounceAddresses
{
    /// <summary>The host name that containers use to reach the host under Docker Desktop.</summary>
    public const string ContainerHost = "host.docker.internal";

    /// <summary>The domain of the host names on Aspire's container network. The developer certificate is valid for it.</summary>
    public const string ContainerDomain = "dev.internal";

    /// <summary>The name of Docker's default bridge interface on Linux.</summary>
    private const string DockerBridge = "docker0";

    /// <summary>Returns the host name of the container node that announces a port.</summary>
    /// <remarks>
    /// Resource names can't be used. If any container is persistent, concurrent runs of an AppHost share a network, but never a port.
    /// </remarks>
    public static string GetNodeHost(int port) => $"redis-node-{port}.{ContainerDomain}";

    /// <summary>Returns the host name of the gateway for the topology that announces a port.</summary>
    /// <inheritdoc cref="GetNodeHost" path="/remarks"/>
    public static string GetGatewayHost(int port) => $"redis-gateway-{port}.{ContainerDomain}";

    /// <summary>
    /// Returns the host address on which to publish the ports of a container that announces <paramref name="announced"/>.
    /// </summary>
    /// <remarks>
    /// Bridge and loopback addresses are local to this machine and are used as is. Any other address can belong to a router or to the
    /// engine's virtual machine, so the ports are published on all interfaces.
    /// </remarks>
    public static IPAddress GetPublishAddress(IPAddress announced) =>
        IPAddress.IsLoopback(announced) || IsBridge(announced) ? announced : IPAddress.Any;

    private static bool IsBridge(IPAddress address) => NetworkInterface.GetAllNetworkInterfaces()
        .Any(one => one.Name == DockerBridge && one.GetIPProperties().UnicastAddresses.Any(unicast => unicast.Address.Equals(address)));
}
