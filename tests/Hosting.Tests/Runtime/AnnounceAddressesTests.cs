using System.Net;
using System.Net.NetworkInformation;
using RedisTopologies.Hosting.Runtime;

namespace Hosting.Tests.Runtime;

public sealed class AnnounceAddressesTests
{
    private static readonly AnnounceAddresses.Adapter[] Adapters =
    [
        new("loopback", NetworkInterfaceType.Loopback, IPAddress.Loopback, IsUp: true, HasGateway: false),
        new("unplugged", NetworkInterfaceType.Ethernet, IPAddress.Parse("169.254.3.4"), IsUp: true, HasGateway: false),
        new("vEthernet", NetworkInterfaceType.Ethernet, IPAddress.Parse("172.28.0.1"), IsUp: true, HasGateway: false),
        new("vpn", NetworkInterfaceType.Ppp, IPAddress.Parse("10.8.0.2"), IsUp: true, HasGateway: true),
        new("Wi-Fi", NetworkInterfaceType.Wireless80211, IPAddress.Parse("192.168.1.20"), IsUp: true, HasGateway: true),
        new("docker0", NetworkInterfaceType.Ethernet, IPAddress.Parse("172.17.0.1"), IsUp: false, HasGateway: false),
    ];

    [Theory]
    [InlineData(6, true, "172.17.0.1")]
    [InlineData(6, false, "192.168.1.20")]
    [InlineData(4, false, "10.8.0.2")]
    [InlineData(3, false, "172.28.0.1")]
    [InlineData(2, false, "127.0.0.1")]
    public void Containers_announce_the_best_available_host_address(int adapters, bool usesBridge, string address) =>
        Assert.Equal(address, AnnounceAddresses.ForContainers(Adapters[..adapters], usesBridge).ToString());
}
