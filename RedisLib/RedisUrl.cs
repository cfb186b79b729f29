using System.Text.RegularExpressions;

namespace RedisLib;

/// <summary>
/// Represents a connection URL such as <c>redis://user:password@host:port,host:port/0?serviceName=mymaster</c>. The <c>rediss://</c> scheme
/// enables TLS.
/// </summary>
/// <remarks>
/// The password extends to the last <c>@</c> before the query string, so passwords with unescaped special characters are parsed correctly.
/// </remarks>
internal sealed partial record RedisUrl(
    bool IsEncrypted, string? User, string? Password, string[] Hosts, string Database, string[] Options, string Setting)
{
    private static readonly string[] PlaintextSchemes = ["redis", "valkey"];
    private static readonly string[] TlsSchemes = ["rediss", "valkeys"];

    /// <summary>Splits a URL into its components.</summary>
    /// <param name="text">The text to parse.</param>
    /// <param name="setting">The configuration key to report in error messages.</param>
    /// <returns>The parsed URL, or null if the text is not a URL.</returns>
    /// <exception cref="RedisConfigurationException">The URL scheme is not supported.</exception>
    public static RedisUrl? TrySplit(string text, string setting)
    {
        text = text.Trim();
        var end = text.IndexOf("://", StringComparison.Ordinal);
        if (end < 0 || text.AsSpan(0, end).ContainsAny(",=:@"))
        {
            return null;
        }

        var scheme = text[..end];
        var isEncrypted = TlsSchemes.Contains(scheme, StringComparer.OrdinalIgnoreCase);
        if (!isEncrypted && !PlaintextSchemes.Contains(scheme, StringComparer.OrdinalIgnoreCase))
        {
            throw new RedisConfigurationException(
                setting, $"'{scheme}://' is not a supported URL scheme. Use redis://, rediss:// for TLS, or host:port.");
        }

        var rest = text[(end + 3)..];
        var start = OptionsStart.Match(rest) is { Success: true } match ? match.Index : rest.Length;
        var at = rest[..start].LastIndexOf('@');
        var userInfo = at < 0 ? "" : rest[..at];
        var (hosts, database) = Split(rest[(at + 1)..start].TrimEnd('?'), '/');
        var (user, password) = Split(userInfo, ':');
        return new RedisUrl(
            isEncrypted,
            Decode(user),
            Decode(password),
            hosts.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
            database,
            rest[start..].TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries),
            setting);
    }

    public RedisOptions ToOptions(RedisMode mode, int defaultPort)
    {
        var options = new RedisOptions
        {
            Mode = mode,
            Endpoints =
            [
                .. Hosts.DefaultIfEmpty("localhost")
                    .Select(host => RedisConnectionString.ParseEndpoint(host, defaultPort, Setting, "The host part of the URL")),
            ],
            User = User,
            Password = Password,
            Tls = IsEncrypted ? new RedisTls() : null,
        };
        var database = Database.Length > 0 ? [$"defaultDatabase={Database}"] : Array.Empty<string>();
        return ConnectionOption.ApplyAll(
            options, database.Concat(Options.Select(Uri.UnescapeDataString)).Select(option => (option, (string?)null)), Setting);
    }

    /// <summary>
    /// Matches the start of the query string. The pattern requires <c>?name=</c> because a password can also contain a question mark.
    /// </summary>
    [GeneratedRegex(@"\?[A-Za-z]+=", RegexOptions.CultureInvariant, matchTimeoutMilliseconds: 1000)]
    private static partial Regex OptionsStart { get; }

    private static (string Before, string After) Split(string text, char separator)
    {
        var index = text.IndexOf(separator, StringComparison.Ordinal);
        return index < 0 ? (text, "") : (text[..index], text[(index + 1)..]);
    }

    private static string? Decode(string text) => text.Length == 0 ? null : Uri.UnescapeDataString(text);
}
