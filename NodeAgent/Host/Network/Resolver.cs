using System.Net;
using System.Net.Sockets;

namespace NodeAgent.Host.Network;

/// <summary>Looks up host names. Each lookup has its own thread, because it can block for many seconds.</summary>
internal static class Resolver
{
    /// <summary>The maximum number of concurrent lookups. It allows two for each node of a large cluster.</summary>
    private const int MaxLookups = 64;

    /// <summary>The maximum number of addresses to try for one name.</summary>
    private const int MaxAddresses = 4;

    private static readonly SemaphoreSlim Slots = new(MaxLookups);

    /// <summary>Returns the addresses of a host, IPv4 first. The result is empty if the lookup fails.</summary>
    public static Task<IPAddress[]> ResolveAsync(string host) =>
        IPAddress.TryParse(host, out var address) ? Task.FromResult<IPAddress[]>([address])
        : !Slots.Wait(0) ? Task.FromResult<IPAddress[]>([])
        : Task.Factory.StartNew(() => Resolve(host), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static IPAddress[] Resolve(string host)
    {
        try
        {
            var found = Dns.GetHostAddresses(host);
            return [.. found.Where(IsVersion4).Concat(found.Where(address => !address.IsIPv6LinkLocal)).Distinct().Take(MaxAddresses)];
        }
        catch (Exception exception) when (exception is SocketException or ArgumentException)
        {
            return [];
        }
        finally
        {
            _ = Slots.Release();
        }
    }

    public static bool IsVersion4(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork;
}
