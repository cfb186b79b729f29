using System.Collections;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Runtime;

namespace RedisTopologies.Hosting.Publishing.Omissions;

/// <summary>
/// Names the settings of a topology that its published form does not get. It compares all settings with those that the topology was added
/// with, so a new setting counts as left out until it has a row.
/// </summary>
internal sealed class TopologyOmissions(RedisTopologyResource topology)
{
    private const string Network = "Published nodes are reached by their names, and only from within the application.";
    private const string Disks = "Each published node has a volume of its own name, which is empty at first.";

    /// <summary>The method of each setting, and the advice where published nodes do not get it either.</summary>
    private static readonly Dictionary<string, (string Method, string? Advice)> Rows = new(StringComparer.Ordinal)
    {
        [nameof(TopologySettings.Image)] = ("WithImage", null),
        [nameof(TopologySettings.Executable)] = ("WithExecutable", null),
        [nameof(TopologySettings.RaftNode)] = ("WithRaftNode", null),
        [nameof(TopologySettings.Snapshots)] = ("WithPersistence", null),
        [nameof(TopologySettings.Configuration)] = ("WithRedisConfiguration", null),
        [nameof(TopologySettings.Modules)] = ("WithModule", null),
        [nameof(TopologySettings.DownAfter)] = ("WithFailoverTimes", null),
        [nameof(TopologySettings.FailoverTimeout)] = ("WithFailoverTimes", null),
        [nameof(TopologySettings.ClusterNodeTimeout)] = ("WithFailoverTimes", null),
        [nameof(TopologySettings.UseDataVolumes)] = ("WithDataVolume", null),
        [nameof(RedisTopologyResource.PasswordParameter)] = ("WithPassword", null),
        [nameof(TopologySettings.Tls)] = ("WithTls", null),
        [nameof(TopologySettings.Users)] = ("WithUser (and AsUser)", null),
        [nameof(TopologySettings.Runtime)] = ("WithRuntime", "Published nodes are containers."),
        [nameof(TopologySettings.FirstPort)] = ("WithPorts (or WithHostPort)", Network),
        [nameof(TopologySettings.RelayPort)] = ("WithHostPort", Network),
        [nameof(TopologySettings.AnnounceAddress)] = ("WithAnnounceAddress", Network),
        [nameof(TopologySettings.DataDirectory)] = ("WithDataDirectory (or WithDataBindMount)", Disks),
        [nameof(TopologySettings.VolumeName)] = ("The name in WithDataVolume", Disks),
    };

    private Dictionary<string, object?> _atFirst = SettingsOf(topology);

    /// <summary>The names of the tools that browse the topology while the AppHost runs.</summary>
    public List<string> Tools { get; } = [];

    /// <summary>Keeps the settings so far out of the report, since they are not the user's.</summary>
    public void TakeSettingsAsDefaults() => _atFirst = SettingsOf(topology);

    public void Report(PublicationLog log)
    {
        var publication = topology.Publication!;
        var otherServers = publication.HasOwnServers ? null
            : publication.Managed is null ? "The existing servers have their own settings."
            : "An Azure Managed Redis has its own settings, in managed-redis.bicep.";
        foreach (var (name, _) in SettingsOf(topology).Where(setting => !Equals(setting.Value, _atFirst[setting.Key])))
        {
            var (method, ownServers) = Rows.GetValueOrDefault(name, ($"The setting {name}", "This package does not publish it."));
            if ((otherServers ?? ownServers) is { } advice)
            {
                log.LeftOut(topology.Name, method, advice);
            }
        }

        if (otherServers is not null)
        {
            log.Inform(topology.Name, publication.Managed is null
                ? "The nodes are left out. Programs get the connection string, and no variables for its parts (_HOST, _PASSWORD, _MODE)."
                : "The nodes are left out. An Azure Managed Redis takes their place.");
        }
        else if (topology.Shape.Spares > 0)
        {
            log.Inform(topology.Name, "spareNodes is left out. Only the dashboard adds nodes.");
        }

        if (topology.SettingsProblem is { } problem)
        {
            log.Warn(topology.Name, problem);
        }

        foreach (var tool in Tools)
        {
            log.Inform(topology.Name, $"{tool} is left out. It would show the data without a password.");
        }
    }

    private static Dictionary<string, object?> SettingsOf(RedisTopologyResource topology)
    {
        var settings = typeof(TopologySettings).GetProperties()
            .Select(property => (property.Name, property.CanWrite, Value: property.GetValue(topology.Settings)))
            .Where(setting => setting.CanWrite || setting.Value is ICollection)
            .ToDictionary(
                setting => setting.Name, setting => (setting.Value as ICollection)?.Count ?? setting.Value, StringComparer.Ordinal);
        settings[nameof(topology.PasswordParameter)] = topology.PasswordParameter;

        // WithRaftNode changes the image and the executable, and has a row of its own.
        if (topology.Settings.Image is null)
        {
            settings[nameof(TopologySettings.Image)] = TopologySettings.RedisImage;
        }

        if (topology.Settings.Executable == RaftNodeServer.Found)
        {
            settings[nameof(TopologySettings.Executable)] = TopologySettings.RedisExecutable;
        }

        if (topology.Settings.UseDataVolumes)
        {
            // WithDataVolume sets a directory for the AppHost's own notes.
            settings.Remove(nameof(TopologySettings.DataDirectory));
        }

        return settings;
    }
}
