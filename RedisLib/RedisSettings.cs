using System.Globalization;
using Microsoft.Extensions.Configuration;

namespace RedisLib;

/// <summary>Reads <see cref="RedisOptions"/> from the app's configuration.</summary>
/// <remarks>
/// <para><c>Redis:Mode</c> specifies the mode. The connection string is read from <c>Redis:ConnectionString</c>. If that is not set, it is
/// read from the <c>ConnectionStrings</c> entry named by <c>Redis:ConnectionName</c>, which defaults to the name of the mode
/// (<c>master-replica</c>, <c>sentinel</c>, <c>cluster</c>, or <c>raft</c>).</para>
/// <para>The following settings in the <c>Redis</c> section override the connection string: <c>ServiceName</c>, <c>User</c>,
/// <c>Password</c>, <c>SentinelUser</c>, <c>SentinelPassword</c>, <c>ClientName</c>, <c>ReadFrom</c>, <c>ConnectTimeout</c>,
/// <c>CommandTimeout</c>, <c>OperationTimeout</c>, <c>Tls</c>, <c>TlsHost</c>, <c>TlsAuthorityFile</c>, <c>TlsAuthority</c>,
/// <c>TlsCertificateFile</c>, <c>TlsKeyFile</c>, and <c>TlsKeyPassword</c>. Specify timeouts as a time span (<c>00:00:00.500</c>) or in
/// milliseconds. If the AppHost enabled TLS automatically, <c>Tls=false</c> selects the non-TLS ports and the other TLS settings are
/// ignored.</para>
/// <para><c>Redis:WaitForReplicas</c> and <c>Redis:WaitForReplicasTimeout</c> make writes wait for replicas.</para>
/// <para><c>Redis:NearCache</c> accepts an entry count (<c>10000</c>), a size (<c>64MB</c>), <c>on</c>, or <c>off</c>.</para>
/// <para><c>Redis:{name}:MigrationTarget</c> specifies the name of the migration target's connection string.</para>
/// <para>Surrounding white space and quotes, which are common in environment files, are removed from values. For passwords, only trailing
/// line breaks are removed.</para>
/// </remarks>
public static class RedisSettings
{
    private const string Section = "Redis";
    private const string ModeSetting = "Redis:Mode";

    /// <summary>Reads the connection options for the mode specified by <c>Redis:Mode</c>.</summary>
    /// <exception cref="RedisConfigurationException">A setting is missing or invalid.</exception>
    public static RedisOptions Read(IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        var mode = ParseMode(configuration[ModeSetting], ModeSetting);
        var name = SettingText.Clean(configuration["Redis:ConnectionName"]) ?? ModeNames.Of(mode);
        var (text, setting) = SettingText.Clean(configuration["Redis:ConnectionString"]) is { Length: > 0 } given
            ? (given, "Redis:ConnectionString")
            : ReadConnectionString(configuration, name);
        return WithMigrationTarget(configuration, Merge(configuration, mode, name, text, setting, configuration.GetSection(Section)));
    }

    /// <summary>Reads the options for a named connection, whose connection string is <c>ConnectionStrings:{name}</c>.</summary>
    /// <remarks>
    /// The mode is read from <c>Redis:{name}:Mode</c>, or from <c>{NAME}_MODE</c>, which the Aspire AppHost sets for a referenced topology.
    /// If neither is set, <paramref name="name"/> must be a mode name. Other settings are read from the <c>Redis:{name}</c> section,
    /// falling back to the <c>Redis</c> section.
    /// </remarks>
    /// <exception cref="RedisConfigurationException">A setting is missing or invalid.</exception>
    public static RedisOptions Read(IConfiguration configuration, string name)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        ArgumentException.ThrowIfNullOrEmpty(name);
        return WithMigrationTarget(configuration, ReadNamed(configuration, name));
    }

    /// <summary>
    /// Returns the names of all non-empty connection strings that have a known mode. Each name can be passed to
    /// <see cref="Read(IConfiguration, string)"/>. Connections named after a mode are listed first, in mode order.
    /// </summary>
    /// <remarks>
    /// Aspire also exposes a connection string such as <c>order-cache</c> as <c>order_cache</c>, for shells that don't allow hyphens in
    /// variable names. Such duplicates are returned only once.
    /// </remarks>
    public static IReadOnlyList<string> Names(IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        var others = configuration.GetSection("ConnectionStrings").GetChildren()
            .Select(connection => connection.Key)
            .Where(name => NamedMode(name) is null && GetModeSetting(configuration, name) is not null);
        return
        [
            .. ModeNames.All.Concat(others)
                .Where(name => !string.IsNullOrWhiteSpace(configuration.GetConnectionString(name)))
                .DistinctBy(name => (GetVariableName(name), configuration.GetConnectionString(name))),
        ];
    }

    private static RedisOptions ReadNamed(IConfiguration configuration, string name)
    {
        var own = configuration.GetSection(Section).GetSection(name);
        var (text, setting) = ReadConnectionString(configuration, name);
        var mode = ParseMode(GetModeSetting(configuration, name) ?? NamedMode(name), $"Redis:{name}:Mode");
        return Merge(configuration, mode, name, text, setting, own, configuration.GetSection(Section));
    }

    /// <summary>
    /// Adds the configured migration target, if any, to the options. The target must be set per connection, not in the shared <c>Redis</c>
    /// section.
    /// </summary>
    private static RedisOptions WithMigrationTarget(IConfiguration configuration, RedisOptions options)
    {
        var setting = $"{Section}:{options.Name}:MigrationTarget";
        RedisConfigurationException.ThrowUnless(
            string.IsNullOrEmpty(configuration["Redis:MigrationTarget"]),
            "Redis:MigrationTarget",
            $"The migration target must be set for a specific connection. Use {setting} instead.");
        if (SettingText.Clean(configuration[setting]) is not { Length: > 0 } target)
        {
            return options;
        }

        // Don't include the value in the error message, because it could be a connection string with a password.
        RedisConfigurationException.ThrowUnless(
            configuration.GetConnectionString(target) is not null, setting, "The value must be the name of an entry in ConnectionStrings.");
        return options.ValidatedForMigration(setting) with
        {
            MigrationTarget = ReadNamed(configuration, target).ValidatedForMigration(setting),
        };
    }

    private static string? GetModeSetting(IConfiguration configuration, string name) =>
        configuration[$"{Section}:{name}:Mode"] ?? configuration[$"{GetVariableName(name)}_MODE"];

    private static string? NamedMode(string name) => ModeNames.TryParse(name, out _) ? name : null;

    /// <summary>Converts a resource name to the form that Aspire uses in environment variable names.</summary>
    private static string GetVariableName(string name)
    {
        var variable = string.Concat(name.ToUpperInvariant().Select(character => char.IsAsciiLetterOrDigit(character) ? character : '_'));
        return char.IsAsciiDigit(variable[0]) ? $"_{variable}" : variable;
    }

    private static RedisMode ParseMode(string? text, string setting) => ModeNames.TryParse(SettingText.Clean(text), out var mode)
        ? mode
        : throw new RedisConfigurationException(setting, string.IsNullOrEmpty(text)
            ? $"The setting is missing. Specify one of {string.Join(", ", ModeNames.All)}."
            : $"'{text}' is not a valid mode. Specify one of {string.Join(", ", ModeNames.All)}.");

    private static (string Text, string Setting) ReadConnectionString(IConfiguration configuration, string name)
    {
        var setting = $"ConnectionStrings:{name}";
        return SettingText.Clean(configuration.GetConnectionString(name)) is { Length: > 0 } text
            ? (text, setting)
            : throw new RedisConfigurationException(
                setting,
                "The connection string is missing. Reference the topology in the AppHost (WithReference), or specify the endpoints, "
                + "such as localhost:6379,localhost:6380,password=secret.");
    }

    private static RedisOptions Merge(
        IConfiguration configuration, RedisMode mode, string name, string text, string setting, params IConfigurationSection[] sections)
    {
        var usesTls = ReadBoolean(sections, "Tls");
        var options = RedisConnectionString.Read(mode, text, setting, isTlsOff: usesTls == false);

        // Look up the resource reference by value, because the app may have copied its connection string into another setting.
        var automatic = configuration.GetSection("ConnectionStrings").GetChildren()
            .Where(connection => connection.Key.Length > 0 && SettingText.Clean(connection.Value) == text)
            .Select(connection => AutomaticTls.Find(configuration, GetVariableName(connection.Key), options))
            .FirstOrDefault(found => found is not null);

        // The AppHost supplies a CA certificate with each referenced connection string. Don't use it for any other connection string.
        var authority = setting == $"ConnectionStrings:{name}" ? configuration[$"{GetVariableName(name)}_TLSAUTHORITY"] : null;
        options = automatic?.ApplyTo(options, usesTls ?? true) ?? options with
        {
            Tls = usesTls ?? options.Tls is not null
                ? ReadTls(sections, options.Tls ?? new RedisTls(), SettingText.Clean(authority))
                : null,
        };
        return (options with
        {
            Name = name,
            ServiceName = Find(sections, "ServiceName").Value ?? options.ServiceName,
            User = ReadText(sections, "User") ?? options.User,
            Password = ReadSecret(sections, "Password") ?? options.Password,
            SentinelUser = ReadText(sections, "SentinelUser") ?? options.SentinelUser,
            SentinelPassword = ReadSecret(sections, "SentinelPassword") ?? options.SentinelPassword,
            ClientName = Find(sections, "ClientName").Value ?? options.ClientName,
            ConnectTimeout = ReadTimeout(sections, "ConnectTimeout") ?? options.ConnectTimeout,
            CommandTimeout = ReadTimeout(sections, "CommandTimeout") ?? options.CommandTimeout,
            ExplicitOperationTimeout = ReadTimeout(sections, "OperationTimeout") ?? options.ExplicitOperationTimeout,
            ReadFrom = ReadFrom(sections) ?? options.ReadFrom,
            WaitForReplicas = ReadCount(sections, "WaitForReplicas") ?? options.WaitForReplicas,
            WaitForReplicasTimeout = ReadTimeout(sections, "WaitForReplicasTimeout") ?? options.WaitForReplicasTimeout,
            NearCache = ReadNearCache(sections),
        }).Validated();
    }

    private static (string? Value, string Setting) Find(IConfigurationSection[] sections, string key)
    {
        var section = FindSection(sections, key);
        return (SettingText.Clean(section[key]), $"{section.Path}:{key}");
    }

    /// <summary>
    /// Returns a setting's value, or null if it is missing or empty. Deployments often define variables with empty values.
    /// </summary>
    private static string? ReadText(IConfigurationSection[] sections, string key) =>
        Find(sections, key).Value is { Length: > 0 } value ? value : null;

    private static string? ReadSecret(IConfigurationSection[] sections, string key) => FindSection(sections, key)[key]?.TrimEnd('\r', '\n');

    private static IConfigurationSection FindSection(IConfigurationSection[] sections, string key) =>
        Array.Find(sections, section => section[key] is not null) ?? sections[0];

    private static bool? ReadBoolean(IConfigurationSection[] sections, string key)
    {
        var (value, setting) = Find(sections, key);
        return string.IsNullOrEmpty(value)
            ? null
            : SettingText.ParseBoolean(value)
                ?? throw new RedisConfigurationException(setting, $"'{value}' is not valid. Specify true or false.");
    }

    private static int? ReadCount(IConfigurationSection[] sections, string key)
    {
        var (value, setting) = Find(sections, key);
        return string.IsNullOrEmpty(value) ? null
            : int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count
            : throw new RedisConfigurationException(setting, $"'{value}' is not valid. Specify a whole number that is 0 or greater.");
    }

    private static RedisTls ReadTls(IConfigurationSection[] sections, RedisTls tls, string? authority)
    {
        // A CA file normally takes precedence over an inline CA, but a shared file must not override this connection's inline CA.
        var trusted = ReadText(sections[..1], "TlsAuthority") is null ? sections : sections[..1];
        return tls with
        {
            Host = ReadText(sections, "TlsHost") ?? tls.Host,
            AuthorityFile = ReadText(trusted, "TlsAuthorityFile"),
            Authority = ReadText(sections, "TlsAuthority") ?? (authority is "" ? null : authority),
            CertificateFile = ReadText(sections, "TlsCertificateFile"),
            KeyFile = ReadText(sections, "TlsKeyFile"),
            KeyPassword = ReadSecret(sections, "TlsKeyPassword"),
        };
    }

    private static TimeSpan? ReadTimeout(IConfigurationSection[] sections, string key)
    {
        var (value, setting) = Find(sections, key);
        if (value is null)
        {
            return null;
        }

        var milliseconds = double.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            && double.IsFinite(number)
            ? number
            : TimeSpan.TryParse(value, CultureInfo.InvariantCulture, out var time)
                ? time.TotalMilliseconds
                : throw new RedisConfigurationException(
                    setting, $"'{value}' is not a valid duration. Use a format such as 00:00:00.500 or 500 (milliseconds).");
        RedisOptions.RequireTimeout(milliseconds, value, setting);
        return TimeSpan.FromMilliseconds(milliseconds);
    }

    private static NearCacheOptions? ReadNearCache(IConfigurationSection[] sections)
    {
        var (value, setting) = Find(sections, "NearCache");
        if (!string.IsNullOrEmpty(value))
        {
            return NearCacheOptions.Parse(value, setting);
        }

        // Reject only nested keys that look like limits. Other keys could belong to a connection named "NearCache".
        return sections.SelectMany(section => section.GetSection("NearCache").GetChildren())
            .FirstOrDefault(child => child.Key.StartsWith("Max", StringComparison.OrdinalIgnoreCase)) is { } nested
            ? throw new RedisConfigurationException(
                nested.Path, "NearCache takes a single value, not a section. Specify a number of entries or a size (64MB).")
            : null;
    }

    private static ReadPreference? ReadFrom(IConfigurationSection[] sections)
    {
        var (value, setting) = Find(sections, "ReadFrom");
        if (value is null)
        {
            return null;
        }

        return Enum.TryParse<ReadPreference>(value, ignoreCase: true, out var preference) && Enum.IsDefined(preference)
            ? preference
            : throw new RedisConfigurationException(
                setting, $"'{value}' is not a valid read preference. Specify Master, PreferMaster, or Replica.");
    }
}
