using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>
/// The one IP address that the nodes of a topology announce. Clients take the addresses that the nodes tell each other,
/// so it must be reached from this machine and from containers alike; host names are no way out, since
/// StackExchange.Redis reads the addresses in CLUSTER NODES.
/// </summary>
internal static class AnnounceAddresses
{
    /// <summary>The name at which containers reach this machine with Docker Desktop.</summary>
    public const string ContainerHost = "host.docker.internal";

    /// <summary>The bridge that Docker on Linux makes; its gateway address is this machine, as every container sees it.</summary>
    private const string DockerBridge = "docker0";

    /// <summary>The address for processes: only this machine reaches them.</summary>
    public static IPAddress ForProcesses => IPAddress.Loopback;

    /// <summary>The address for containers: the gateway of Docker's bridge on Linux, else this machine's address in its network.</summary>
    public static IPAddress ForContainers() => ForContainers(Adapters(), Platform.HasNativeContainers);

    /// <summary>The address of this machine on Docker's bridge, or null if there is no bridge.</summary>
    public static IPAddress? OfBridge() =>
        Platform.HasNativeContainers ? Array.Find(Adapters(), adapter => adapter.Name == DockerBridge)?.Address : null;

    /// <summary>The same among given adapters; the loopback address where none will do.</summary>
    /// <remarks>
    /// A VPN often drops the traffic of containers, the switches of virtual machines have no gateway, and an adapter without a network
    /// gives itself an address in 169.254.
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

    /// <summary>On which address the host publishes the port of a container that announces <paramref name="announced"/>.</summary>
    /// <remarks>
    /// The bridge's address is local to this machine, so publishing there exposes nothing; any other is published on all.
    /// </remarks>
    public static string PublishedOn(IPAddress announced)
    {
        var isBridge = Adapters().Any(one => one.Name == DockerBridge && announced.Equals(one.Address));
        return isBridge || IPAddress.IsLoopback(announced) ? announced.ToString() : IPAddress.Any.ToString();
    }

    private static Adapter[] Adapters() =>
    [
        .. from one in NetworkInterface.GetAllNetworkInterfaces()
           let properties = one.GetIPProperties()
           let hasGateway = properties.GatewayAddresses.Any(gateway => IsIPv4(gateway.Address))
           from address in properties.UnicastAddresses.Select(unicast => unicast.Address).Where(IsIPv4)
           select new Adapter(one.Name, one.NetworkInterfaceType, address, one.OperationalStatus == OperationalStatus.Up, hasGateway),
    ];

    private static bool IsIPv4(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork && !address.Equals(IPAddress.Any);

    /// <summary>A network interface with one of its IPv4 addresses.</summary>
    internal sealed record Adapter(string Name, NetworkInterfaceType Type, IPAddress Address, bool IsUp, bool HasGateway);
}
