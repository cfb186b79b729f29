using System.Collections;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Runtime;

namespace RedisTopologies.Hosting.Publishing.Omissions;

/// <summary>Reports the topology settings that aren't published.</summary>
/// <remarks>
/// Every setting is compared with its initial value, so a newly added setting is reported as unsupported until it's listed in this class.
/// </remarks>
internal sealed class TopologyOmissions(RedisTopologyResource topology)
{
    private const string Network = "Published nodes are reached by their names, and only from within the application.";
    private const string Disks = "Each published node has a volume of its own name, which is empty at first.";

    /// <summary>
    /// Maps each setting to the method that sets it and to the advice to log if published nodes don't support it. The advice is null for
    /// supported settings.
    /// </summary>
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

    /// <summary>
    /// Gets the names of the data browser tools that were added to the topology. These tools are available only in run mode.
    /// </summary>
    public List<string> Tools { get; } = [];

    /// <summary>Treats the current settings as defaults, so that settings applied by this package aren't reported as the user's.</summary>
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

        // WithRaftNode also changes the image and the executable. Ignore those changes, because WithRaftNode is reported separately.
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
            // Ignore the data directory, which WithDataVolume sets to store the AppHost's own state.
            settings.Remove(nameof(TopologySettings.DataDirectory));
        }

        return settings;
    }
}
