using System.Globalization;
using System.Net;
using Microsoft.Extensions.Configuration;
using RedisLib;

namespace RedisTopologies.Hosting.Configuration;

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
    private const int HighestPort = 65_535;

    /// <summary>Returns the highest starting port for a range that contains the given number of consecutive ports.</summary>
    public static int HighestFirstPort(int ports) => HighestPort + 1 - ports;

    /// <summary>Determines whether a string contains no line breaks and can therefore be written to a single line of redis.conf.</summary>
    public static bool IsOneLine(string text) => !text.AsSpan().ContainsAny('\r', '\n');

    private static readonly string[] Keys =
    [
        nameof(TopologySettings.Runtime), "Image", "Tag", nameof(TopologySettings.Executable), PasswordKey,
        nameof(TopologySettings.FirstPort), nameof(TopologySettings.AnnounceAddress), nameof(TopologySettings.DataDirectory),
        "DataVolume", "Configuration", "DownAfterMilliseconds", "FailoverTimeoutMilliseconds", "ClusterNodeTimeoutMilliseconds",
        nameof(TopologySettings.Tls), nameof(TopologySettings.RaftNode),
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
        RefuseUnknownKeys();
        // The default runtime, executable and image are meant for Redis. Don't apply them to a server that has no known image, such as
        // RaftNode.
        (settings.Image is null ? WithoutDefaults() : this).ReadServerInto(settings);
        if (defaults.GetSection(nameof(TopologySettings.FirstPort)) is { } shared && shared.Exists())
        {
            throw Wrong(
                shared.Path,
                $"topologies can't share ports. Set {section.Path}:{nameof(TopologySettings.FirstPort)} instead");
        }

        settings.FirstPort = Number(nameof(TopologySettings.FirstPort), 1, HighestFirstPort(nodePorts)) ?? settings.FirstPort;
        settings.AnnounceAddress = Address(nameof(TopologySettings.AnnounceAddress)) ?? settings.AnnounceAddress;
        settings.Tls = Flag(nameof(TopologySettings.Tls)) ?? settings.Tls;
        settings.DownAfter = Milliseconds("DownAfterMilliseconds") ?? settings.DownAfter;
        settings.FailoverTimeout = Milliseconds("FailoverTimeoutMilliseconds") ?? settings.FailoverTimeout;
        settings.ClusterNodeTimeout = Milliseconds("ClusterNodeTimeoutMilliseconds") ?? settings.ClusterNodeTimeout;
        if (Text(nameof(TopologySettings.DataDirectory)) is { } directory)
        {
            // A directory from the Defaults section is a parent directory, so each topology gets its own subdirectory.
            var path = System.IO.Path.GetFullPath(directory, appHostDirectory);
            settings.DataDirectory = IsOwn(nameof(TopologySettings.DataDirectory)) ? path : System.IO.Path.Combine(path, topology);
        }

        foreach (var line in Find("Configuration")?.GetChildren() ?? [])
        {
            settings.Configuration.Add(line.Value is { } value && IsOneLine(value)
                ? new(line.Key, value)
                : throw Wrong(line.Path, line.Value is null
                    ? "a redis.conf setting must be a string, not an array, an object or null"
                    : "a redis.conf setting must not contain line breaks"));
        }
    }

    public bool WantsDataVolume() => Flag("DataVolume") == true;

    /// <summary>
    /// Returns the configured <c>RaftNode</c> setting, or null if it isn't set. The Defaults section is used only if
    /// <paramref name="takesDefault"/> is true.
    /// </summary>
    public bool? WantsRaftNode(bool takesDefault) => (takesDefault ? this : WithoutDefaults()).Flag(nameof(TopologySettings.RaftNode));

    /// <summary>Returns the configured password, an empty string for no password, or null if the setting is absent.</summary>
    public string? Password() => Find(PasswordKey)?.Value?.TrimEnd('\r', '\n');

    private SettingsReader WithoutDefaults() => new(section, new ConfigurationBuilder().Build(), appHostDirectory);

    private void ReadServerInto(TopologySettings settings)
    {
        settings.Runtime = Choice(nameof(TopologySettings.Runtime), settings.Runtime);
        settings.Executable = Text(nameof(TopologySettings.Executable)) ?? settings.Executable;
        if ((Text("Image") ?? settings.Image?.Name) is { } image)
        {
            settings.Image = new ContainerImage(image, Text("Tag") ?? settings.Image?.Tag ?? "latest");
        }
        else if (Text("Tag") is not null)
        {
            throw Wrong(Path("Tag"), $"this server has no default image. Set {section.Path}:Image as well");
        }
    }

    private void RefuseUnknownKeys()
    {
        var children = section.GetChildren().Concat(defaults.GetChildren());
        if (children.FirstOrDefault(child => !Keys.Contains(child.Key, StringComparer.OrdinalIgnoreCase)) is { } unknown)
        {
            throw Wrong(unknown.Path, $"unknown setting. Valid settings are {string.Join(", ", Keys)}");
        }
    }

    private TEnum Choice<TEnum>(string key, TEnum unset)
        where TEnum : struct, Enum
    {
        var text = Text(key);
        if (text is null)
        {
            return unset;
        }

        return Enum.TryParse<TEnum>(text, ignoreCase: true, out var value) && Enum.IsDefined(value)
            ? value
            : throw Wrong(Path(key), $"'{text}' is not one of {string.Join(", ", Enum.GetNames<TEnum>())}");
    }

    private bool? Flag(string key) => Text(key) is not { } text ? null
        : bool.TryParse(text, out var value) ? value : throw Wrong(Path(key), $"'{text}' is not a valid Boolean. Use true or false");

    private int? Number(string key, int lowest, int highest)
    {
        var text = Text(key);
        if (text is null)
        {
            return null;
        }

        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) && value >= lowest && value <= highest
            ? value
            : throw Wrong(Path(key), $"'{text}' is not a number from {lowest} to {highest}");
    }

    private TimeSpan? Milliseconds(string key) => Number(key, 1, int.MaxValue) is { } value ? TimeSpan.FromMilliseconds(value) : null;

    private IPAddress? Address(string key)
    {
        var text = Text(key);
        if (text is null)
        {
            return null;
        }

        return IPAddress.TryParse(text, out var address) ? address : throw Wrong(Path(key), $"'{text}' is not an IP address");
    }

    private string? Text(string key) => SettingText.Clean(Find(key)?.Value) is { Length: > 0 } value ? value : null;

    private IConfigurationSection? Find(string key) =>
        new[] { section.GetSection(key), defaults.GetSection(key) }.FirstOrDefault(found => found.Exists());

    /// <summary>Determines whether a setting is in the topology's own section rather than in the Defaults section.</summary>
    private bool IsOwn(string key) => section.GetSection(key).Exists();

    private string Path(string key) => Find(key)?.Path ?? $"{section.Path}:{key}";

    private static DistributedApplicationException Wrong(string path, string problem) => new($"{path}: {problem}.");
}
