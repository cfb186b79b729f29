using System.Globalization;
using System.Net;
using System.Net.Sockets;
using RedisLib.Modes;

namespace RedisLib;

/// <summary>
/// Parses connection strings in the StackExchange.Redis format, a comma-separated list of endpoints and <c>option=value</c> pairs such as
/// <c>localhost:26379,localhost:26380,serviceName=mymaster,password=secret</c>. URLs such as <c>rediss://user:password@host:6380</c> are
/// also supported.
/// </summary>
public static class RedisConnectionString
{
    /// <summary>Parses a connection string.</summary>
    /// <param name="mode">The topology mode.</param>
    /// <param name="text">The connection string.</param>
    /// <param name="setting">The configuration key to report in error messages.</param>
    /// <exception cref="RedisConfigurationException">
    /// The connection string is malformed or uses an unsupported feature. The exception message doesn't include passwords.
    /// </exception>
    public static RedisOptions Parse(RedisMode mode, string text, string setting = "Redis:ConnectionString") =>
        Read(mode, text, setting, isTlsOff: false);

    /// <summary>
    /// Parses a connection string. If <paramref name="isTlsOff"/> is true, endpoints without a port use the default non-TLS port.
    /// </summary>
    internal static RedisOptions Read(RedisMode mode, string text, string setting, bool isTlsOff)
    {
        ArgumentNullException.ThrowIfNull(text);
        var defaultPort = TopologyModes.Get(mode).DefaultPort;
        if (RedisUrl.TrySplit(text, setting) is { } url)
        {
            return url.ToOptions(mode, defaultPort);
        }

        var parts = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var secret = Array.FindIndex(parts, IsPassword);
        var endpoints = Endpoints(defaultPort);
        ThrowIfCommaInPassword(parts, setting);
        var options = ConnectionOption.ApplyAll(
            new RedisOptions { Mode = mode, Endpoints = endpoints, Tls = AzureHosts.ExpectTls(endpoints) ? new RedisTls() : null },
            parts.Index().Where(part => IsOption(part.Item)).Select(part => (part.Item, GetDisplayName(part.Index))),
            setting);
        if (options.Tls is null || isTlsOff)
        {
            return options;
        }

        var encrypted = Endpoints(TopologyModes.Get(mode).DefaultTlsPort);
        var portHint = encrypted.SequenceEqual(endpoints)
            ? null
            : $" With TLS, the default port is 6380. To use 6379, specify the port in {setting}.";
        var hostHint = AzureHosts.ExpectTls(endpoints) ? $" TLS is enabled for this host unless {setting} includes ssl=false." : null;
        return options with { Endpoints = encrypted, ImpliedTlsHint = portHint ?? hostHint };

        RedisEndpoint[] Endpoints(int port) =>
            [
                .. parts.Index()
                    .Where(part => !IsOption(part.Item))
                    .Select(part => ParseEndpoint(part.Item, port, setting, GetDisplayName(part.Index))),
            ];

        // Don't quote anything after a password in error messages. It could be the rest of a password that contains a comma.
        string? GetDisplayName(int index) =>
            secret < 0 || index <= secret
                ? null
                : $"Part {(index + 1).ToString(CultureInfo.InvariantCulture)} (hidden because it follows the password)";
    }

    /// <summary>Parses <c>host:port</c>, <c>host</c>, <c>!path</c>, or an IPv6 address with or without brackets.</summary>
    /// <param name="text">The text to parse.</param>
    /// <param name="defaultPort">The port to use if the text has none.</param>
    /// <param name="setting">The configuration key to report in error messages.</param>
    /// <param name="displayName">A description of the endpoint for error messages, or null to quote the text.</param>
    internal static RedisEndpoint ParseEndpoint(string text, int defaultPort, string setting, string? displayName = null)
    {
        if (new RedisEndpoint(text, 0) is { SocketPath: not null } socket)
        {
            return socket;
        }

        RedisConfigurationException.ThrowUnless(
            !text.StartsWith('!'),
            setting,
            $"An endpoint that starts with ! is a Unix socket. "
            + $"Specify an absolute path of at most {RedisEndpoint.MaxSocketPathBytes} bytes.");
        if (IPAddress.TryParse(text, out var address) && address.AddressFamily == AddressFamily.InterNetworkV6 && !text.StartsWith('['))
        {
            return new RedisEndpoint(text, defaultPort);
        }

        var hasPort = text.LastIndexOf(':') > text.LastIndexOf(']');
        var complete = hasPort ? text : $"{text}:{defaultPort}";
        return RedisEndpoint.TryParse(complete, out var endpoint)
            ? endpoint
            : throw new RedisConfigurationException(
                setting,
                $"{displayName ?? Quote(text)} is not a valid endpoint. "
                + $"{RedisEndpoint.GetParseHint(complete)}, such as localhost:{defaultPort}.");
    }

    /// <summary>
    /// Quotes the text for an error message if it looks like a mistyped endpoint, such as <c>localhost:99999</c>. Any other text is
    /// replaced with a placeholder because it could be a misplaced password.
    /// </summary>
    private static string Quote(string text) =>
        text.Split(':') is [var host, var port]
            && port.All(char.IsAsciiDigit)
            && host.All(character => char.IsAsciiLetterOrDigit(character) || character is '.' or '-')
            ? $"'{text}'"
            : ConnectionOption.RedactedText;

    /// <summary>
    /// Throws if the password appears to contain a comma. The text after the comma would be parsed as a host name and leak into connection
    /// errors.
    /// </summary>
    /// <remarks>
    /// Endpoints normally come before the options, so an additional endpoint that follows the password must include a port.
    /// </remarks>
    private static void ThrowIfCommaInPassword(string[] parts, string setting)
    {
        for (var index = 1; index < parts.Length; index++)
        {
            if (IsPassword(parts[index - 1]) && !IsOption(parts[index]) && !HasPort(parts[index])
                && parts.Where((part, other) => other != index && !IsOption(part) && (other < index || HasPort(part))).Any())
            {
                throw new RedisConfigurationException(
                    setting,
                    "The password appears to contain a comma, because the text after it is not a host:port endpoint. "
                    + "Remove the password from the connection string and set it in Redis:Password instead.");
            }
        }
    }

    private static bool IsOption(string part) => part.Contains('=', StringComparison.Ordinal);

    private static bool HasPort(string part) => part.Contains(':', StringComparison.Ordinal);

    private static bool IsPassword(string part) => IsOption(part) && ConnectionOption.IsPassword(part.Split('=')[0].Trim());
}
