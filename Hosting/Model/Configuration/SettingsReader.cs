using System.Globalization;
using System.Net;
using Microsoft.Extensions.Configuration;
using RedisLib;

namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Reads the settings of a topology from the AppHost configuration.</summary>
/// <remarks>
/// An unknown key or invalid value throws an exception that contains the full key, so that typos aren't silently ignored.
/// </remarks>
/// <param name="section">The configuration section of the topology.</param>
/// <param name="defaults">The configuration section that contains the default values.</param>
/// <param name="appHostDirectory">The base directory for relative paths.</param>
internal sealed class SettingsReader(IConfigurationSection section, IConfiguration defaults, string appHostDirectory)
{
    public const string DefaultsSection = "Defaults";
    public const string PasswordKey = "Password";
    private const string AvailabilityAfterKey = "AvailabilityAfterMilliseconds";
    private const int MaxPort = 65_535;

    /// <summary>Returns the highest starting port for a range that contains the given number of consecutive ports.</summary>
    public static int GetMaxFirstPort(int ports) => MaxPort + 1 - ports;

    /// <summary>Determines whether a string contains no line breaks and can therefore be written to a single line of redis.conf.</summary>
    public static bool IsOneLine(string text) => !text.AsSpan().ContainsAny('\r', '\n');

    private static readonly string[] Keys =
    [
        nameof(TopologySettings.Runtime), "Image", "Tag", nameof(TopologySettings.Executable), PasswordKey,
        nameof(TopologySettings.FirstPort), nameof(TopologySettings.AnnounceAddress), nameof(TopologySettings.DataDirectory),
        "DataVolume", "Configuration", "DownAfterMilliseconds", "FailoverTimeoutMilliseconds", "ClusterNodeTimeoutMilliseconds",
        nameof(TopologySettings.Tls), nameof(TopologySettings.RaftNode), nameof(TopologySettings.FaultInjection),
        nameof(TopologySettings.MinReplicasToWrite), nameof(TopologySettings.MinReplicasMaxLagSeconds),
        nameof(TopologySettings.SpareNodes), AvailabilityAfterKey,
    ];

    /// <summary>
    /// Copies the configured values into <paramref name="settings"/>. Settings that aren't configured are left unchanged.
    /// </summary>
    /// <param name="settings">The settings to update.</param>
    /// <param name="topology">The name of the topology.</param>
    /// <param name="nodePorts">The number of consecutive ports that the topology needs, starting at <c>FirstPort</c>.</param>
    /// <exception cref="DistributedApplicationException">A key is unknown or a value is invalid.</exception>
    public void ReadInto(TopologySettings settings, string topology, int nodePorts)
    {
        RejectUnknownKeys();
        // The default runtime, executable and image are meant for Redis. Don't apply them to a server that has no known image, such as
        // RaftNode.
        (settings.Image is null ? WithoutDefaults() : this).ReadServerInto(settings);
        if (defaults.GetSection(nameof(TopologySettings.FirstPort)) is { } shared && shared.Exists())
        {
            throw InvalidSetting(
                shared.Path,
                $"topologies can't share ports. Set {section.Path}:{nameof(TopologySettings.FirstPort)} instead");
        }

        settings.FirstPort = ReadInt32(nameof(TopologySettings.FirstPort), 1, GetMaxFirstPort(nodePorts)) ?? settings.FirstPort;
        settings.AnnounceAddress = ReadAddress(nameof(TopologySettings.AnnounceAddress)) ?? settings.AnnounceAddress;
        settings.Tls = ReadBoolean(nameof(TopologySettings.Tls)) ?? settings.Tls;
        settings.FaultInjection = ReadBoolean(nameof(TopologySettings.FaultInjection)) ?? settings.FaultInjection;
        settings.DownAfter = ReadMilliseconds("DownAfterMilliseconds") ?? settings.DownAfter;
        settings.FailoverTimeout = ReadMilliseconds("FailoverTimeoutMilliseconds") ?? settings.FailoverTimeout;
        settings.ClusterNodeTimeout = ReadMilliseconds("ClusterNodeTimeoutMilliseconds") ?? settings.ClusterNodeTimeout;
        if (ReadString(nameof(TopologySettings.DataDirectory)) is { } directory)
        {
            // A directory from the Defaults section is a parent directory, so each topology gets its own subdirectory.
            var path = System.IO.Path.GetFullPath(directory, appHostDirectory);
            settings.DataDirectory = IsOwn(nameof(TopologySettings.DataDirectory)) ? path : System.IO.Path.Combine(path, topology);
        }

        foreach (var line in Find("Configuration")?.GetChildren() ?? [])
        {
            settings.Configuration.Add(line.Value is { } value && IsOneLine(value)
                ? new(line.Key, value)
                : throw InvalidSetting(line.Path, line.Value is null
                    ? "a redis.conf setting must be a string, not an array, an object or null"
                    : "a redis.conf setting must not contain line breaks"));
        }
    }

    /// <summary>
    /// Copies the configured number of required replicas and their maximum lag into <paramref name="settings"/>. A topology without
    /// asynchronous replicas ignores the Defaults section.
    /// </summary>
    /// <exception cref="DistributedApplicationException">A value is invalid, or the topology has too few replicas.</exception>
    public void ReadMinReplicasInto(TopologySettings settings, int replicasPerMaster)
    {
        const string ReplicasKey = nameof(TopologySettings.MinReplicasToWrite);
        const string LagKey = nameof(TopologySettings.MinReplicasMaxLagSeconds);
        var reader = replicasPerMaster == 0 ? WithoutDefaults() : this;
        var replicas = reader.ReadInt32(ReplicasKey, 0, int.MaxValue);
        var lag = reader.ReadInt32(LagKey, 1, int.MaxValue);

        // A maximum lag needs at least one replica to apply to.
        if (MinReplicas.GetError(replicas ?? (lag is null ? 0 : 1), replicasPerMaster) is { } error)
        {
            throw InvalidSetting(Path(replicas is null ? LagKey : ReplicasKey), error);
        }

        settings.MinReplicasToWrite = replicas ?? settings.MinReplicasToWrite;
        settings.MinReplicasMaxLagSeconds = lag ?? settings.MinReplicasMaxLagSeconds;
    }

    /// <summary>Returns the configured wait before a topology prefers availability, or null.</summary>
    /// <param name="error">The reason that the topology rejects the setting, or null. Such a topology ignores the Defaults section.</param>
    /// <exception cref="DistributedApplicationException">The value is invalid, or the topology rejects the setting.</exception>
    public TimeSpan? ReadAvailabilityAfter(string? error) => error is null ? ReadMilliseconds(AvailabilityAfterKey)
        : WithoutDefaults().ReadString(AvailabilityAfterKey) is null ? null
        : throw InvalidSetting(Path(AvailabilityAfterKey), error);

    /// <summary>Returns the configured number of spare nodes, or null. A single server ignores the Defaults section.</summary>
    public int? ReadSpareNodes(bool isResizable) => isResizable
        ? ReadInt32(nameof(TopologySettings.SpareNodes), 0, TopologySettings.MaxSpareNodes)
        : WithoutDefaults().ReadInt32(nameof(TopologySettings.SpareNodes), 0, 0);

    public bool WantsDataVolume() => ReadBoolean("DataVolume") == true;

    /// <summary>
    /// Returns the configured <c>RaftNode</c> setting, or null if it isn't set. The Defaults section is used only if
    /// <paramref name="useDefaults"/> is true.
    /// </summary>
    public bool? WantsRaftNode(bool useDefaults) => (useDefaults ? this : WithoutDefaults()).ReadBoolean(nameof(TopologySettings.RaftNode));

    /// <summary>Returns the configured password, an empty string for no password, or null if the setting is absent.</summary>
    public string? ReadPassword() => Find(PasswordKey)?.Value?.TrimEnd('\r', '\n');

    private SettingsReader WithoutDefaults() => new(section, new ConfigurationBuilder().Build(), appHostDirectory);

    private void ReadServerInto(TopologySettings settings)
    {
        settings.Runtime = ReadEnum(nameof(TopologySettings.Runtime), settings.Runtime);
        settings.Executable = ReadString(nameof(TopologySettings.Executable)) ?? settings.Executable;
        if ((ReadString("Image") ?? settings.Image?.Name) is { } image)
        {
            settings.Image = new ContainerImage(image, ReadString("Tag") ?? settings.Image?.Tag ?? "latest");
        }
        else if (ReadString("Tag") is not null)
        {
            throw InvalidSetting(Path("Tag"), $"this server has no default image. Set {section.Path}:Image as well");
        }
    }

    private void RejectUnknownKeys()
    {
        var children = section.GetChildren().Concat(defaults.GetChildren());
        if (children.FirstOrDefault(child => !Keys.Contains(child.Key, StringComparer.OrdinalIgnoreCase)) is { } unknown)
        {
            throw InvalidSetting(unknown.Path, $"unknown setting. Valid settings are {string.Join(", ", Keys)}");
        }
    }

    private TEnum ReadEnum<TEnum>(string key, TEnum unset)
        where TEnum : struct, Enum
    {
        var text = ReadString(key);
        if (text is null)
        {
            return unset;
        }

        return Enum.TryParse<TEnum>(text, ignoreCase: true, out var value) && Enum.IsDefined(value)
            ? value
            : throw InvalidSetting(Path(key), $"'{text}' is not one of {string.Join(", ", Enum.GetNames<TEnum>())}");
    }

    private bool? ReadBoolean(string key) => ReadString(key) is not { } text ? null
        : bool.TryParse(text, out var value)
            ? value
            : throw InvalidSetting(Path(key), $"'{text}' is not a valid Boolean. Use true or false");

    private int? ReadInt32(string key, int min, int max)
    {
        var text = ReadString(key);
        if (text is null)
        {
            return null;
        }

        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) && value >= min && value <= max
            ? value
            : throw InvalidSetting(Path(key), $"'{text}' is not a number from {min} to {max}");
    }

    private TimeSpan? ReadMilliseconds(string key) =>
        ReadInt32(key, 1, int.MaxValue) is { } value ? TimeSpan.FromMilliseconds(value) : null;

    private IPAddress? ReadAddress(string key)
    {
        var text = ReadString(key);
        if (text is null)
        {
            return null;
        }

        return IPAddress.TryParse(text, out var address) ? address : throw InvalidSetting(Path(key), $"'{text}' is not an IP address");
    }

    private string? ReadString(string key) => SettingText.Clean(Find(key)?.Value) is { Length: > 0 } value ? value : null;

    private IConfigurationSection? Find(string key) =>
        new[] { section.GetSection(key), defaults.GetSection(key) }.FirstOrDefault(found => found.Exists());

    /// <summary>Determines whether a setting is in the topology's own section rather than in the Defaults section.</summary>
    private bool IsOwn(string key) => section.GetSection(key).Exists();

    private string Path(string key) => Find(key)?.Path ?? $"{section.Path}:{key}";

    private static DistributedApplicationException InvalidSetting(string path, string error) => new($"{path}: {error}.");
}
