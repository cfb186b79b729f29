using System.Net;
using System.Net.Sockets;

namespace RaftNode.Server.Configuration;

/// <summary>An address to listen on.</summary>
/// <param name="Address">The address.</param>
/// <param name="Text">The text in redis.conf: <c>127.0.0.1</c>, <c>*</c>, <c>-::1</c>.</param>
internal sealed record BindAddress(IPAddress Address, string Text)
{
    private const char OptionalMark = '-';

    public static BindAddress Loopback { get; } = new(IPAddress.Loopback, "127.0.0.1");

    /// <summary>Whether the server starts all the same where the machine has no such address.</summary>
    public bool IsOptional => Text[0] == OptionalMark;

    /// <summary>The address of a word, which may be the name of a host; null when it has none.</summary>
    public static BindAddress? Parse(string word) => word.TrimStart(OptionalMark) switch
    {
        "*" => new BindAddress(IPAddress.Any, word),
        "::*" => new BindAddress(IPAddress.IPv6Any, word),
        var text when IPAddress.TryParse(text, out var address) => new BindAddress(address, word),
        var name => Resolve(name) is { } address ? new BindAddress(address, word) : null,
    };

    public override string ToString() => Text;

    /// <summary>Finds an address of a host, of IPv4 where it has one, as redis-server takes it.</summary>
    private static IPAddress? Resolve(string name)
    {
        try
        {
            return name.Length == 0
                ? null
                : Dns.GetHostAddresses(name).OrderBy(address => address.AddressFamily != AddressFamily.InterNetwork).FirstOrDefault();
        }
        catch (Exception problem) when (problem is SocketException or ArgumentException)
        {
            return null;
        }
    }
}
