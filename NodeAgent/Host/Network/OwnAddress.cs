using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Network;

/// <summary>Finds the IP address at which other nodes reach this one.</summary>
internal static class OwnAddress
{
    /// <summary>The time to wait for DNS. It matters only if the container has several networks.</summary>
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Returns the address, or null if the container has no network.</summary>
    public static async Task<IPAddress?> FindAsync(string host, IReadOnlyList<IPAddress> known)
    {
        if (Choose(known) is { } address)
        {
            return address;
        }

        var lookup = Resolver.ResolveAsync(host);
        return Choose(await Deadline.WaitAsync(lookup, LookupTimeout) ? await lookup : []) ?? Choose(ListInterfaces());
    }

    /// <summary>Returns whether one of the container's interfaces has an address.</summary>
    public static bool IsLocal(IPAddress address)
    {
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static IPAddress? Choose(IEnumerable<IPAddress> addresses)
    {
        var usable = addresses.Where(address => !IPAddress.IsLoopback(address) && !IsLinkLocal(address) && IsLocal(address)).ToList();
        return usable.Find(Resolver.IsVersion4) ?? usable.FirstOrDefault();
    }

    /// <summary>Returns whether an address is link-local. Some IPv6-only clusters give each pod such an IPv4 address.</summary>
    private static bool IsLinkLocal(IPAddress address) => address.IsIPv6LinkLocal || address.GetAddressBytes() is [169, 254, _, _];

    private static IEnumerable<IPAddress> ListInterfaces() => NetworkInterface.GetAllNetworkInterfaces()
        .Where(adapter => adapter.NetworkInterfaceType != NetworkInterfaceType.Loopback)
        .SelectMany(adapter => adapter.GetIPProperties().UnicastAddresses).Select(unicast => unicast.Address);
}
