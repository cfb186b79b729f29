using System.Net;
using System.Net.NetworkInformation;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>Defines the addresses at which nodes are reachable.</summary>
/// <remarks>
/// By default, every node announces the loopback address. Host names can't be announced because StackExchange.Redis reads the IP addresses
/// from <c>CLUSTER NODES</c>.
/// </remarks>
internal static class AnnounceAddresses
{
    /// <summary>The host name that containers use to reach the host under Docker Desktop.</summary>
    public const string ContainerHost = "host.docker.internal";

    /// <summary>The resource name of the container through which other containers reach the ports on the host's loopback address.</summary>
    public const string Gateway = "redis-topologies-gateway";

    /// <summary>The name of Docker's default bridge interface on Linux.</summary>
    private const string DockerBridge = "docker0";

    public static string GatewayHost => GetContainerHost(Gateway);

    /// <summary>Returns the host name of a container resource on Aspire's container network.</summary>
    public static string GetContainerHost(string resource) => $"{resource}.dev.internal";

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
