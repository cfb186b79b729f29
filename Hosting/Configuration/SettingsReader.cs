using System.Globalization;
using System.Net;
using Microsoft.Extensions.Configuration;
using RedisLib;

namespace RedisTopologies.Hosting.Configuration;

/// <summary>Reads the settings of one topology out of the AppHost's configuration.</summary>
/// <remarks>
/// A value that is not understood ends the AppHost with the full key of the setting, because a typing mistake that is ignored looks like
/// a setting that works.
/// </remarks>
/// <param name="section">The section of the topology.</param>
/// <param name="defaults">The section with the defaults.</param>
/// <param name="appHostDirectory">The directory at which relative paths start.</param>
internal sealed class SettingsReader(IConfigurationSection section, IConfiguration defaults, string appHostDirectory)
{
    public const string DefaultsSection = "Defaults";
    public const string PasswordKey = "Password";
    private const int HighestPort = 65_535;

    /// <summary>The highest first port that leaves room for all of a topology's ports.</summary>
    public static int HighestFirstPort(int ports) => HighestPort + 1 - ports;

    /// <summary>Whether a text can stand on a line of redis.conf without starting another one.</summary>
    public static bool IsOneLine(string text) => !text.AsSpan().ContainsAny('\r', '\n');

    private static readonly string[] Keys =
    [
        nameof(TopologySettings.Runtime), "Image", "Tag", nameof(TopologySettings.Executable), PasswordKey,
        nameof(TopologySettings.FirstPort), nameof(TopologySettings.AnnounceAddress), nameof(TopologySettings.DataDirectory),
        "DataVolume", "Configuration", "DownAfterMilliseconds", "FailoverTimeoutMilliseconds", "ClusterNodeTimeoutMilliseconds",
        nameof(TopologySettings.Tls), nameof(TopologySettings.RaftNode),
    ];

    /// <summary>Copies the configured values into <paramref name="settings"/>, and leaves the others unchanged.</summary>
    /// <param name="settings">The settings to change.</param>
    /// <param name="topology">The name of the topology.</param>
    /// <param name="nodePorts">The number of ports that the topology needs from <c>FirstPort</c> on.</param>
    /// <exception cref="DistributedApplicationException">A value is not understood, or a key is unknown.</exception>
    public void ReadInto(TopologySettings settings, string topology, int nodePorts)
    {
        RefuseUnknownKeys();
        // The defaults are meant for Redis. They must not replace another kind of server, which has no known image.
        (settings.Image is null ? WithoutDefaults() : this).ReadServerInto(settings);
        if (defaults.GetSection(nameof(TopologySettings.FirstPort)) is { } shared && shared.Exists())
        {
            throw Wrong(
                shared.Path,
                $"two topologies can not have the same ports; set {section.Path}:{nameof(TopologySettings.FirstPort)} for each");
        }

        settings.FirstPort = Number(nameof(TopologySettings.FirstPort), 1, HighestFirstPort(nodePorts)) ?? settings.FirstPort;
        settings.AnnounceAddress = Address(nameof(TopologySettings.AnnounceAddress)) ?? settings.AnnounceAddress;
        settings.Tls = Flag(nameof(TopologySettings.Tls)) ?? settings.Tls;
        settings.DownAfter = Milliseconds("DownAfterMilliseconds") ?? settings.DownAfter;
        settings.FailoverTimeout = Milliseconds("FailoverTimeoutMilliseconds") ?? settings.FailoverTimeout;
        settings.ClusterNodeTimeout = Milliseconds("ClusterNodeTimeoutMilliseconds") ?? settings.ClusterNodeTimeout;
        if (Text(nameof(TopologySettings.DataDirectory)) is { } directory)
        {
            // The default names the parent directory: each topology has its own below it.
            var path = System.IO.Path.GetFullPath(directory, appHostDirectory);
            settings.DataDirectory = IsOwn(nameof(TopologySettings.DataDirectory)) ? path : System.IO.Path.Combine(path, topology);
        }

        foreach (var line in Find("Configuration")?.GetChildren() ?? [])
        {
            settings.Configuration.Add(line.Value is { } value && IsOneLine(value)
                ? new(line.Key, value)
                : throw Wrong(line.Path, line.Value is null
                    ? "a setting of redis.conf takes one string, not an array, an object or null"
                    : "a setting of redis.conf is one line"));
        }
    }

    public bool WantsDataVolume() => Flag("DataVolume") == true;

    /// <summary>The choice of the server, or null. The default is meant for the topologies that have this choice.</summary>
    public bool? WantsRaftNode(bool takesDefault) => (takesDefault ? this : WithoutDefaults()).Flag(nameof(TopologySettings.RaftNode));

    /// <summary>The password: null when it is not configured, empty for no password.</summary>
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
            throw Wrong(Path("Tag"), $"no image of this server is known; set {section.Path}:Image as well");
        }
    }

    private void RefuseUnknownKeys()
    {
        var children = section.GetChildren().Concat(defaults.GetChildren());
        if (children.FirstOrDefault(child => !Keys.Contains(child.Key, StringComparer.OrdinalIgnoreCase)) is { } unknown)
        {
            throw Wrong(unknown.Path, $"there is no such setting; the settings are {string.Join(", ", Keys)}");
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
            : throw Wrong(Path(key), $"'{text}' is none of {string.Join(", ", Enum.GetNames<TEnum>())}");
    }

    private bool? Flag(string key) => Text(key) is not { } text ? null
        : bool.TryParse(text, out var value) ? value : throw Wrong(Path(key), $"'{text}' is neither true nor false");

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

    /// <summary>Whether the topology's own section has the setting, rather than the one for all.</summary>
    private bool IsOwn(string key) => section.GetSection(key).Exists();

    private string Path(string key) => Find(key)?.Path ?? $"{section.Path}:{key}";

    private static DistributedApplicationException Wrong(string path, string problem) => new($"{path}: {problem}.");
}
