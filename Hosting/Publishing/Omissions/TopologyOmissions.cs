using System.Collections;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Publishing.Omissions;

/// <summary>Reports the topology settings that aren't published.</summary>
/// <remarks>
/// Every setting is compared with its initial value, so a newly added setting is reported as unsupported until it's listed in this class.
/// </remarks>
internal sealed class TopologyOmissions(RedisTopologyResource topology)
{
    private const string Network = "Published nodes are addressed by host name and are reachable only from within the application.";
    private const string Disks = "Each published node gets its own volume, which is named after the node and starts empty.";

    /// <summary>
    /// Maps each setting to the method that sets it and to the advice to log if published nodes don't support it. The advice is null for
    /// supported settings.
    /// </summary>
    private static readonly Dictionary<string, (string Method, string? Advice)> Entries = new(StringComparer.Ordinal)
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
        [nameof(TopologySettings.MinReplicasToWrite)] = ("WithMinReplicasToWrite", null),
        [nameof(TopologySettings.MinReplicasMaxLagSeconds)] = ("WithMinReplicasToWrite", null),
        [nameof(TopologySettings.AvailabilityAfter)] = ("WithAvailabilityAfter", null),
        [nameof(TopologySettings.UseDataVolumes)] = ("WithDataVolume", null),
        [nameof(RedisTopologyResource.PasswordParameter)] = ("WithPassword", null),
        [nameof(TopologySettings.Tls)] = ("WithTls", null),
        [nameof(TopologySettings.Users)] = ("WithUser", null),
        [nameof(TopologySettings.SpareNodes)] = ("WithSpareNodes", null),
        [nameof(TopologySettings.Backup)] = ("PublishWithBackup (or PublishWithBackupVolume)", null),
        [nameof(TopologySettings.Monitoring)] = ("PublishWithMonitoring", null),
        [nameof(TopologySettings.Runtime)] = ("WithRuntime", "Published nodes always run as containers."),
        [nameof(TopologySettings.FirstPort)] = ("WithPorts (or WithHostPort)", Network),
        [nameof(TopologySettings.RelayPort)] = ("WithHostPort", Network),
        [nameof(TopologySettings.AnnounceAddress)] = ("WithAnnounceAddress", Network),
        [nameof(TopologySettings.DataDirectory)] = ("WithDataDirectory (or WithDataBindMount)", Disks),
        [nameof(TopologySettings.VolumeName)] = ("The volume name in WithDataVolume", Disks),
    };

    private Dictionary<string, object?> _defaults = GetSettings(topology);

    /// <summary>
    /// Gets the names of the data browser tools that were added to the topology. These tools are available only in run mode.
    /// </summary>
    public List<string> Tools { get; } = [];

    /// <summary>Treats the current settings as defaults, so that settings applied by this package aren't reported as the user's.</summary>
    public void MarkSettingsAsDefaults() => _defaults = GetSettings(topology);

    public void Report(PublicationLog log)
    {
        var publication = topology.Publication!;
        var otherServers = publication.HasOwnServers ? null
            : publication.Managed is null ? "The topology uses existing servers, which are configured separately."
            : "Azure Managed Redis is configured in managed-redis.bicep.";
        foreach (var (name, _) in GetSettings(topology).Where(setting => !Equals(setting.Value, _defaults[setting.Key])))
        {
            var (method, ownServers) = Entries.GetValueOrDefault(
                name, ($"The setting {name}", "This package doesn't support publishing it."));
            if ((otherServers ?? ownServers) is { } advice)
            {
                log.WarnIgnored(topology.Name, method, advice);
            }
        }

        if (otherServers is not null)
        {
            log.Info(topology.Name, publication.Managed is null
                ? "No nodes are published. Apps receive the connection string, but not the _HOST, _PASSWORD and _MODE variables."
                : "No nodes are published. An Azure Managed Redis instance is deployed instead.");
        }
        else if (topology.Shape.Spares > 0)
        {
            log.Info(topology.Name, "Spare nodes aren't published. To resize a deployment, change the counts and deploy again.");
        }

        if (publication.HasOwnServers)
        {
            KnownSettings.Report(topology.Name, topology.Settings, log);
            ReportBackup(log);
            if (topology.Settings.Monitoring is not null && log.Target != PublishingTargets.Kubernetes)
            {
                log.WarnIgnored(topology.Name, "PublishWithMonitoring", "It applies only to Kubernetes.");
            }
        }

        if (topology.SettingsError is { } warning)
        {
            log.Warn(topology.Name, warning);
        }

        foreach (var tool in Tools)
        {
            log.Info(topology.Name, $"{tool} isn't published, because it would expose the data without authentication.");
        }
    }

    /// <summary>Reports a backup that has no storage on the target.</summary>
    /// <exception cref="DistributedApplicationException">The target can't provide the backup volume.</exception>
    private void ReportBackup(PublicationLog log)
    {
        var settings = topology.Settings;
        if (settings.Backup?.Volume is not null && log.Target is not (PublishingTargets.Compose or PublishingTargets.Kubernetes))
        {
            throw new DistributedApplicationException(
                $"{topology.Name}: PublishWithBackupVolume supports only Kubernetes and Docker Compose without a compute environment. "
                + "Call PublishWithBackup to back up to an object store instead.");
        }

        if (settings.Backup is null
            && settings.Configuration.Exists(line => line.Key.Equals(PublishedBackup.Setting, StringComparison.OrdinalIgnoreCase)))
        {
            log.Warn(
                topology.Name,
                $"{PublishedBackup.Setting} is set, but no volume or credentials are published for it. "
                + "Call PublishWithBackupVolume or PublishWithBackup.");
        }
    }

    private static Dictionary<string, object?> GetSettings(RedisTopologyResource topology)
    {
        var settings = typeof(TopologySettings).GetProperties()
            .Select(property => (property.Name, property.CanWrite, Value: property.GetValue(topology.Settings)))
            .Where(setting => setting.CanWrite || setting.Value is ICollection)
            .ToDictionary(
                setting => setting.Name, setting => (setting.Value as ICollection)?.Count ?? setting.Value, StringComparer.Ordinal);
        settings[nameof(topology.PasswordParameter)] = topology.PasswordParameter;

        // These settings are meant for run mode only, so leaving them out needs no warning.
        settings.Remove(nameof(TopologySettings.FaultInjection));
        settings.Remove(nameof(TopologySettings.HasRepl));
        settings.Remove(nameof(TopologySettings.HasOwnStorage));

        // WithRaftNode also changes the image and the executable. Ignore those changes, because WithRaftNode is reported separately.
        if (topology.Settings.Image is null)
        {
            settings[nameof(TopologySettings.Image)] = TopologySettings.RedisImage;
        }

        if (topology.Settings.Executable == RaftNodeServer.ExecutablePath)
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
