using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>Selects the IP address that the nodes of a topology announce.</summary>
/// <remarks>
/// Clients connect to the addresses that nodes announce, so the address must be reachable from both the host and containers. Host names
/// can't be used because StackExchange.Redis reads the IP addresses from <c>CLUSTER NODES</c>.
/// </remarks>
internal static class AnnounceAddresses
{
    /// <summary>The host name that containers use to reach the host under Docker Desktop.</summary>
    public const string ContainerHost = "host.docker.internal";

    /// <summary>The name of Docker's default bridge interface on Linux. Containers reach the host at this interface's address.</summary>
    private const string DockerBridge = "docker0";

    /// <summary>Gets the address that process nodes announce, which is the loopback address.</summary>
    public static IPAddress ForProcesses => IPAddress.Loopback;

    /// <summary>
    /// Returns the address that container nodes announce: the Docker bridge gateway on Linux, or the machine's network address otherwise.
    /// </summary>
    public static IPAddress ForContainers() => ForContainers(GetAdapters(), Platform.HasNativeContainers);

    /// <summary>Returns the host's address on the Docker bridge, or null if there is no bridge.</summary>
    public static IPAddress? GetBridgeAddress() =>
        Platform.HasNativeContainers ? Array.Find(GetAdapters(), adapter => adapter.Name == DockerBridge)?.Address : null;

    /// <summary>
    /// Selects the address that container nodes announce from the given network adapters. Falls back to the loopback address.
    /// </summary>
    /// <remarks>
    /// The Docker bridge is preferred if containers use it. Physical adapters with a gateway come next, because VPNs often drop container
    /// traffic and virtual switches have no gateway. Link-local addresses (169.254.x.x) are skipped because they indicate a disconnected
    /// adapter.
    /// </remarks>
    internal static IPAddress ForContainers(IReadOnlyList<Adapter> adapters, bool usesBridge)
    {
        var networks = adapters
            .Where(one => one.IsUp && one.Type != NetworkInterfaceType.Loopback && one.Address.GetAddressBytes() is not [169, 254, ..])
            .OrderByDescending(one => one.Type is NetworkInterfaceType.Ethernet or NetworkInterfaceType.Wireless80211 && one.HasGateway)
            .ThenByDescending(one => one.HasGateway);
        var bridges = adapters.Where(one => usesBridge && one.Name == DockerBridge);
        return bridges.Concat(networks).FirstOrDefault()?.Address ?? IPAddress.Loopback;
    }

    /// <summary>
    /// Returns the host address on which to publish the ports of a container that announces <paramref name="announced"/>.
    /// </summary>
    /// <remarks>
    /// Bridge and loopback addresses are local to this machine and are used as is. For any other address, the ports are published on all
    /// interfaces.
    /// </remarks>
    public static string GetPublishAddress(IPAddress announced)
    {
        var isBridge = GetAdapters().Any(one => one.Name == DockerBridge && announced.Equals(one.Address));
        return isBridge || IPAddress.IsLoopback(announced) ? announced.ToString() : IPAddress.Any.ToString();
    }

    private static Adapter[] GetAdapters() =>
    [
        .. from one in NetworkInterface.GetAllNetworkInterfaces()
           let properties = one.GetIPProperties()
           let hasGateway = properties.GatewayAddresses.Any(gateway => IsIPv4(gateway.Address))
           from address in properties.UnicastAddresses.Select(unicast => unicast.Address).Where(IsIPv4)
           select new Adapter(one.Name, one.NetworkInterfaceType, address, one.OperationalStatus == OperationalStatus.Up, hasGateway),
    ];

    private static bool IsIPv4(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork && !address.Equals(IPAddress.Any);

    /// <summary>Represents a network interface and one of its IPv4 addresses.</summary>
    internal sealed record Adapter(string Name, NetworkInterfaceType Type, IPAddress Address, bool IsUp, bool HasGateway);
}
