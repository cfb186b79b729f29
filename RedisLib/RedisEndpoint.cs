using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;

namespace RedisLib;

/// <summary>Represents the network address of a Redis server.</summary>
/// <param name="Host">A host name, an IP address without brackets, or <c>!</c> followed by the absolute path of a Unix socket.</param>
/// <param name="Port">The TCP port, from 1 to 65,535, or 0 for a Unix socket.</param>
public readonly record struct RedisEndpoint(string Host, int Port)
{
    /// <summary>The maximum length of a Unix socket path that works on all platforms, in bytes.</summary>
    internal const int MaxSocketPathBytes = 103;

    /// <summary>Gets the path of the Unix socket, or null if the endpoint is not a Unix socket.</summary>
    internal string? SocketPath =>
        Port == 0 && Host is ['!', .. var path] && Path.IsPathRooted(path) && Encoding.UTF8.GetByteCount(path) <= MaxSocketPathBytes
            ? path
            : null;

    /// <summary>
    /// Gets the validation error, or null if the endpoint is valid. The text is phrased to follow the endpoint in an error message.
    /// </summary>
    internal string? ValidationError => this switch
    {
        _ when string.IsNullOrWhiteSpace(Host) => "has an empty host. Use the format host:port.",
        { Port: >= 1 and <= 65535 } or { SocketPath: not null } => null,
        { Port: 0, Host: ['!', .. var path] } => Path.IsPathRooted(path)
            ? $"has a Unix socket path that is longer than {MaxSocketPathBytes} bytes. Move the socket to a shorter path."
            : "has a relative Unix socket path. Specify an absolute path after the '!'.",
        _ => "has an invalid port. Specify a port from 1 to 65535.",
    };

    /// <summary>
    /// Creates an endpoint from an address reported by a server. The result is never a Unix socket, so a server can't redirect the client
    /// to a local socket.
    /// </summary>
    internal static RedisEndpoint FromAnnounced(string host, int port) => new(host.TrimStart('!'), port);

    /// <summary>
    /// Parses an endpoint in <c>host:port</c> format. An IPv6 address must be enclosed in brackets, as in <c>[::1]:6379</c>.
    /// </summary>
    /// <exception cref="FormatException">The format is invalid, the host is empty, or the port is not between 1 and 65,535.</exception>
    public static RedisEndpoint Parse(string text) => TryParse(text, out var endpoint)
        ? endpoint
        : throw new FormatException($"'{text}' is not a valid endpoint. {GetParseHint(text)}, such as localhost:6379.");

    /// <summary>Returns a hint on how to fix text that <see cref="TryParse"/> rejected. The hint doesn't include the text itself.</summary>
    internal static string GetParseHint(string? text) => text?.LastIndexOf(':') is > 0 and var colon
        && TryParse($"host{text[colon..]}", out _)
        ? "The host must be a name without spaces or URL punctuation, an IPv4 address, or an IPv6 address in brackets"
        : "Use the format host:port with a port from 1 to 65535";

    /// <summary>Tries to parse an endpoint in the format that <see cref="Parse"/> accepts, and returns whether parsing succeeded.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out RedisEndpoint endpoint)
    {
        endpoint = default;
        var colon = text?.LastIndexOf(':') ?? -1;
        if (colon <= 0 || !int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port))
        {
            return false;
        }

        var host = text![..colon];
        var isBracketed = host.StartsWith('[') && host.EndsWith(']');
        host = isBracketed ? host[1..^1] : host;

        // Brackets are required for IPv6 addresses and not allowed for other hosts.
        if (isBracketed != host.Contains(':', StringComparison.Ordinal) || !IsHost(host) || port is < 1 or > 65535)
        {
            return false;
        }

        endpoint = new RedisEndpoint(host, port);
        return true;
    }

    /// <summary>The maximum length of a host name (RFC 1035, section 2.3.4).</summary>
    private const int MaxHostLength = 255;

    /// <summary>
    /// The characters that are invalid in a host name. Text that contains them could be a password and must not appear in error messages.
    /// </summary>
    private const string InvalidHostChars = "[]@=/?#,;\"'";

    private static bool IsHost(string text) =>
        text.Length is > 0 and <= MaxHostLength
            && !text.Any(character => char.IsWhiteSpace(character) || InvalidHostChars.Contains(character, StringComparison.Ordinal));

    /// <summary>Returns the endpoint in <c>host:port</c> format, or as <c>!path</c> for a Unix socket.</summary>
    public override string ToString() =>
        SocketPath is not null ? Host : Host?.Contains(':', StringComparison.Ordinal) == true ? $"[{Host}]:{Port}" : $"{Host}:{Port}";
}
