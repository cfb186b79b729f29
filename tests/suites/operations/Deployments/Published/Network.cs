using System.Net;
using System.Text;

namespace Operations.Deployments.Published;

/// <summary>Defines the addresses, the name resolution and the firewall rules of the containers' network.</summary>
internal static class Network
{
    /// <summary>The worker's own address, from which the clients connect.</summary>
    public const string Gateway = "10.99.0.1";

    public const int ServerPort = 6379;
    public const int SentinelPort = 26_379;

    /// <summary>The script that creates the network, and limits name resolution to a file that lists the running containers.</summary>
    public const string Setup = $"""
        echo '127.0.0.1 localhost' >/run/hosts && mount --bind /run/hosts /etc/hosts
        echo 'hosts: files' >/run/nsswitch.conf && mount --bind /run/nsswitch.conf /etc/nsswitch.conf
        echo 'nameserver {Gateway}' >/run/resolv.conf
        [ -L /etc/resolv.conf ] || mount --bind /run/resolv.conf /etc/resolv.conf
        ip link set lo up
        ip link add bridge0 address 02:42:0a:63:00:01 up type bridge
        ip address add {Gateway}/24 dev bridge0
        """;

    /// <summary>The fixed size of the hosts file. It's overwritten in one write, so that a lookup never finds it empty.</summary>
    private const int HostsBytes = 1024;

    private const int FirstRelayPort = 7000;

    /// <summary>Gets the last bytes of the addresses that containers can have. There are enough for the largest cluster.</summary>
    public static IEnumerable<int> Numbers => Enumerable.Range(2, 30);

    public static IPAddress GetAddress(int number, bool isIPv6) => IPAddress.Parse(isIPv6 ? $"fd99::{number:x}" : $"10.99.0.{number}");

    public static IPEndPoint GetRelayAddress(int number) => new(IPAddress.Parse(Gateway), FirstRelayPort + number);

    public static Task AddIPv6Async() =>
        Processes.RunAsync("ip", "address", "replace", $"{GetAddress(1, true)}/64", "dev", "bridge0", "nodad");

    /// <summary>Returns the rules that redirect an agent's connections to its own server and to the others through their relays.</summary>
    public static string GetRedirections(int ownNumber)
    {
        var rules = Numbers.Select(number => Redirect(GetAddress(number, false), number)).Append(Redirect(IPAddress.Loopback, ownNumber));
        return $"*nat\n{string.Concat(rules)}-A POSTROUTING -s 127.0.0.1 -d {Gateway} -j MASQUERADE\nCOMMIT";

        static string Redirect(IPAddress address, int number) =>
            $"-A OUTPUT -p tcp -d {address} -m multiport --dports {ServerPort},{SentinelPort} -m owner --gid-owner {CommandRelay.Group} "
            + $"-j DNAT --to-destination {GetRelayAddress(number)}\n";
    }

    public static void WriteHosts(IEnumerable<(string Name, IPAddress Address)> hosts)
    {
        var text = "127.0.0.1 localhost\n" + string.Concat(hosts.Select(host => $"{host.Address} {host.Name}\n"));
        using var file = File.OpenHandle("/run/hosts", FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, Encoding.ASCII.GetBytes(text.PadRight(HostsBytes, '\n')), 0);
    }
}
