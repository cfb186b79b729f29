using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;

namespace RedisLib;

/// <summary>The address at which a Redis server listens.</summary>
/// <param name="Host">A host name or an IP address, without brackets; or <c>!</c> and the full path of a Unix socket.</param>
/// <param name="Port">1 to 65,535; 0 for a Unix socket.</param>
public readonly record struct RedisEndpoint(string Host, int Port)
{
    /// <summary>The longest path of a Unix socket that all systems take.</summary>
    internal const int MaxSocketPathBytes = 103;

    /// <summary>The path of the Unix socket, or null if this is none.</summary>
    internal string? SocketPath =>
        Port == 0 && Host is ['!', .. var path] && Path.IsPathRooted(path) && Encoding.UTF8.GetByteCount(path) <= MaxSocketPathBytes
            ? path
            : null;

    /// <summary>The reason why this isn't a valid address, as a phrase that follows the address in an error; otherwise null.</summary>
    internal string? Problem => this switch
    {
        _ when string.IsNullOrWhiteSpace(Host) => "has an empty host: write host:port.",
        { Port: >= 1 and <= 65535 } or { SocketPath: not null } => null,
        { Port: 0, Host: ['!', .. var path] } => Path.IsPathRooted(path)
            ? $"has a Unix socket path that is longer than {MaxSocketPathBytes} bytes: move the socket to a shorter path."
            : "has a relative Unix socket path: write the full path after the !.",
        _ => "has no valid port: write one from 1 to 65535.",
    };

    /// <summary>An address that a server names. It is never a Unix socket: a server must not lead a client to local programs.</summary>
    internal static RedisEndpoint Announced(string host, int port) => new(host.TrimStart('!'), port);

    /// <summary>Reads <c>host:port</c>; an IPv6 address stands in brackets, <c>[::1]:6379</c>.</summary>
    /// <exception cref="FormatException">The text is not of that form, the host is empty, or the port is not 1 to 65,535.</exception>
    public static RedisEndpoint Parse(string text) => TryParse(text, out var endpoint)
        ? endpoint
        : throw new FormatException($"'{text}' is not an endpoint: {AdviceFor(text)}, such as localhost:6379.");

    /// <summary>Says how to correct a text that <see cref="TryParse"/> rejected. The advice doesn't quote the text.</summary>
    internal static string AdviceFor(string? text) => text?.LastIndexOf(':') is > 0 and var colon && TryParse($"host{text[colon..]}", out _)
        ? "its host must be a name without spaces or URL punctuation, an IPv4 address, or an IPv6 address in brackets"
        : "write host:port with a port from 1 to 65535";

    /// <summary>Reads the same forms as <see cref="Parse"/>, and returns false instead of throwing.</summary>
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

        // Only IPv6 addresses have brackets, which separate the address from the port.
        if (isBracketed != host.Contains(':', StringComparison.Ordinal) || !IsHost(host) || port is < 1 or > 65535)
        {
            return false;
        }

        endpoint = new RedisEndpoint(host, port);
        return true;
    }

    /// <summary>The longest host name there is (RFC 1035, section 2.3.4).</summary>
    private const int MaxHostLength = 255;

    /// <summary>
    /// Characters that no host has. Where one is found the text is something else, such as a password, which must not appear in an error.
    /// </summary>
    private const string Foreign = "[]@=/?#,;\"'";

    private static bool IsHost(string text) =>
        text.Length is > 0 and <= MaxHostLength
            && !text.Any(character => char.IsWhiteSpace(character) || Foreign.Contains(character, StringComparison.Ordinal));

    /// <summary>The form that <see cref="Parse"/> reads; for a Unix socket, that of a connection string.</summary>
    public override string ToString() =>
        SocketPath is not null ? Host : Host?.Contains(':', StringComparison.Ordinal) == true ? $"[{Host}]:{Port}" : $"{Host}:{Port}";
}
