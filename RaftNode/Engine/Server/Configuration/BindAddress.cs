using System.Net;
using System.Net.Sockets;

namespace RaftNode.Server.Configuration;

/// <summary>Represents an address that the server listens on.</summary>
/// <param name="Address">The IP address.</param>
/// <param name="Text">The address as written in redis.conf, such as <c>127.0.0.1</c>, <c>*</c> or <c>-::1</c>.</param>
internal sealed record BindAddress(IPAddress Address, string Text)
{
    private const char OptionalPrefix = '-';

    public static BindAddress Loopback { get; } = new(IPAddress.Loopback, "127.0.0.1");

    /// <summary>Gets a value indicating whether the server starts even if this address isn't available on the machine.</summary>
    public bool IsOptional => Text[0] == OptionalPrefix;

    /// <summary>Parses an IP address, a wildcard or a host name. Returns null if the text can't be resolved to an address.</summary>
    public static BindAddress? Parse(string word) => word.TrimStart(OptionalPrefix) switch
    {
        "*" => new BindAddress(IPAddress.Any, word),
        "::*" => new BindAddress(IPAddress.IPv6Any, word),
        var text when IPAddress.TryParse(text, out var address) => new BindAddress(address, word),
        var name => Resolve(name) is { } address ? new BindAddress(address, word) : null,
    };

    public override string ToString() => Text;

    /// <summary>
    /// Resolves a host name, preferring an IPv4 address as redis-server does. Returns null if the name can't be resolved.
    /// </summary>
    private static IPAddress? Resolve(string name)
    {
        try
        {
            return name.Length == 0
                ? null
                : Dns.GetHostAddresses(name).OrderBy(address => address.AddressFamily != AddressFamily.InterNetwork).FirstOrDefault();
        }
        catch (Exception exception) when (exception is SocketException or ArgumentException)
        {
            return null;
        }
    }
}
