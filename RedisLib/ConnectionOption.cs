using System.Globalization;

namespace RedisLib;

/// <summary>Parses connection string options, using the same option names as StackExchange.Redis.</summary>
internal static class ConnectionOption
{
    /// <summary>The StackExchange.Redis options that this client accepts but ignores.</summary>
    private static readonly HashSet<string> IgnoredOptions = new(StringComparer.OrdinalIgnoreCase)
    {
        "abortConnect", "allowAdmin", "asyncTimeoutCheck", "channelPrefix", "configChannel", "configCheckSeconds", "connectRetry",
        "heartbeatConsistencyChecks", "heartbeatInterval", "highIntegrity", "highPriorityThreads", "keepAlive", "maintMovingEndpointType",
        "maintNotifications", "maintPostEventRelaxed", "maintRelaxedTimeout", "maintRelaxedWindowMax", "preserveAsyncOrder", "protocol",
        "resolveDns", "responseTimeout", "setlib", "sharedSubscriptionConnection", "sslProtocols", "tcpKeepAlive", "tiebreaker",
        "topologyRefreshSeconds", "version", "writeBuffer",
    };

    /// <summary>The placeholder that error messages use for a part of the connection string that might be a password.</summary>
    public const string RedactedText = "A value (hidden because it might be a password)";

    private const string Password = "password";

    /// <summary>
    /// The maximum length of an option name that is quoted in an error message. A longer name might be a pasted access key.
    /// </summary>
    private const int MaxQuotedNameLength = 32;

    /// <summary>Returns whether the named option holds a password.</summary>
    public static bool IsPassword(string name) =>
        name.Equals(Password, StringComparison.OrdinalIgnoreCase) || name.Equals("sentinelPassword", StringComparison.OrdinalIgnoreCase);

    /// <summary>Applies a list of <c>name=value</c> options.</summary>
    /// <param name="options">The options to start from.</param>
    /// <param name="given">The options to apply. Each has a description for error messages, or null to quote the option's name.</param>
    /// <param name="setting">The configuration key of the connection string.</param>
    /// <exception cref="RedisConfigurationException">An option is unknown, malformed, or unsupported.</exception>
    public static RedisOptions ApplyAll(RedisOptions options, IEnumerable<(string Text, string? Shown)> given, string setting) => given
        .Select(option => (Parts: option.Text.Split('=', 2, StringSplitOptions.TrimEntries), option.Shown))

        // Apply ssl first, because the other TLS options only take effect when TLS is enabled.
        .OrderBy(option => !option.Parts[0].Equals("ssl", StringComparison.OrdinalIgnoreCase))

        // All calls are asynchronous, so asyncTimeout takes precedence over syncTimeout.
        .ThenBy(option => option.Parts[0].Equals("asyncTimeout", StringComparison.OrdinalIgnoreCase))
        .Aggregate(
            options, (all, option) => Apply(all, option.Parts[0], option.Parts.Length > 1 ? option.Parts[1] : "", setting, option.Shown));

    private static RedisOptions Apply(
        RedisOptions options, string name, string value, string setting, string? displayName) => name.ToUpperInvariant() switch
    {
        _ when !IsPassword(name) && value.Contains($"{Password}=", StringComparison.OrdinalIgnoreCase) =>
            throw new RedisConfigurationException(
                setting, "The password appears inside another option's value. Add a comma before password=."),
        "SERVICENAME" => options with { ServiceName = value },
        "USER" => options with { User = NullWhenEmpty(value) },
        "PASSWORD" => options with { Password = NullWhenEmpty(value) },
        "SENTINELUSER" => options with { SentinelUser = NullWhenEmpty(value) },
        "SENTINELPASSWORD" => options with { SentinelPassword = value },

        // Redis only accepts printable ASCII without spaces in a client name. Strip other characters, as StackExchange.Redis does.
        "NAME" => options with { ClientName = NullWhenEmpty(string.Concat(value.Where(character => character is >= '!' and <= '~'))) },
        "CONNECTTIMEOUT" => options with { ConnectTimeout = ParseMilliseconds(name, value, setting) },
        "SYNCTIMEOUT" or "ASYNCTIMEOUT" => options with { OperationTimeout = ParseMilliseconds(name, value, setting) },
        "SSL" => options with { Tls = ParseBoolean(name, value, setting) ? options.Tls ?? new RedisTls() : null },
        "SSLHOST" when options.Tls is { } tls => options with { Tls = tls with { Host = NullWhenEmpty(value) } },
        "CHECKCERTIFICATEREVOCATION" when options.Tls is { } tls =>
            options with { Tls = tls with { ChecksRevocation = ParseBoolean(name, value, setting) } },
        "SSLHOST" or "CHECKCERTIFICATEREVOCATION" => options,
        "DEFAULTDATABASE" when ParseNumber(value) != 0 => throw new RedisConfigurationException(
            setting, $"This client supports only database 0, as Redis Cluster does. Remove the {name} option."),
        "PROXY" when ParseNumber(value) != 0 && !string.Equals(value, "None", StringComparison.OrdinalIgnoreCase) =>
            throw new RedisConfigurationException(
                setting, $"This client doesn't support proxies. Remove the {name} option."),
        "TUNNEL" when value.Length > 0 => throw new RedisConfigurationException(
            setting, "This client doesn't support tunnels. Remove the tunnel option."),
        "DEFAULTDATABASE" or "PROXY" or "TUNNEL" => options,

        // "$command=" marks a command as unavailable. Ignore it, because this client already handles missing optional commands.
        ['$', .. var command] when value.Length == 0 || value.Equals(command, StringComparison.OrdinalIgnoreCase) => options,
        ['$', ..] when displayName is null => throw new RedisConfigurationException(
            setting, $"{Quote(name)} renames a command, which this client doesn't support. Remove the option."),
        _ when IgnoredOptions.Contains(name) => options,
        _ => throw new RedisConfigurationException(
            setting,
            $"{displayName ?? Quote(name)} is not a valid connection string option. Valid options include serviceName, user, password, "
            + "sentinelPassword, name, ssl, sslHost, connectTimeout and syncTimeout."),
    };

    private static string Quote(string name) =>
        name.Length <= MaxQuotedNameLength && name.TrimStart('$').All(char.IsAsciiLetter) ? $"'{name}'" : RedactedText;

    private static string? NullWhenEmpty(string value) => value.Length == 0 ? null : value;

    private static bool ParseBoolean(string name, string value, string setting) =>
        SettingText.ParseBoolean(value) ?? throw new RedisConfigurationException(setting, $"The {name} option must be true or false.");

    private static int? ParseNumber(string value) => int.TryParse(value, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static TimeSpan ParseMilliseconds(string name, string value, string setting) =>
        ParseNumber(value) is > 0 and var milliseconds
            ? TimeSpan.FromMilliseconds(milliseconds)
            : throw new RedisConfigurationException(
                setting, $"The {name} option must be a whole number of milliseconds, greater than 0 and less than one day.");
}
