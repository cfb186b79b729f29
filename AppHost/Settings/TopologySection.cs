using System.Globalization;
using Microsoft.Extensions.Configuration;

namespace AppHost.Settings;

/// <summary>Reads the <c>Topologies</c> configuration section.</summary>
internal sealed class TopologySection
{
    /// <summary>The setting that lists the topologies to start, separated by commas. By default, all topologies start.</summary>
    public const string EnabledPath = "Topologies:Enabled";

    /// <summary>The maximum value of a node count, which keeps a typo from starting thousands of servers.</summary>
    private const int MaxCount = 100;

    /// <summary>The number of spare nodes that <c>Program.cs</c> declares for the cluster and the Raft group.</summary>
    private const int SpareNodes = 2;

    private readonly IConfigurationSection _section;
    private readonly string[] _enabled;

    /// <summary>The paths of the settings that the AppHost reads itself and the hosting package doesn't accept.</summary>
    private readonly HashSet<string> _ownPaths = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Checks that the section refers only to declared topologies.</summary>
    /// <exception cref="DistributedApplicationException">A setting refers to a topology that isn't in <paramref name="names"/>.</exception>
    public TopologySection(IConfiguration configuration, string[] names)
    {
        _section = configuration.GetSection("Topologies");
        string[] keys = [.. names, SampleSettings.SingleServer, SampleSettings.Cache, "Defaults", "Enabled"];
        if (_section.GetChildren().FirstOrDefault(child => !keys.Contains(child.Key, StringComparer.OrdinalIgnoreCase)) is { } section)
        {
            throw new DistributedApplicationException(
                $"{section.Path}: There is no such topology. Use one of {string.Join(", ", names)}, "
                + $"{SampleSettings.SingleServer}, or the Defaults section for all topologies.");
        }

        _enabled = ReadEnabled(configuration);
        if (_enabled.Except(names, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknown)
        {
            throw new DistributedApplicationException(
                $"{EnabledPath}: '{unknown}' isn't a known topology. Choose from {string.Join(", ", names)}.");
        }
    }

    /// <summary>Returns the names in the <see cref="EnabledPath"/> setting, which can also be an array in appsettings.json.</summary>
    public static string[] ReadEnabled(IConfiguration configuration) =>
    [
        .. configuration.GetSection(EnabledPath).AsEnumerable()
            .SelectMany(item => item.Value?.Split([',', ';', ' '], StringSplitOptions.RemoveEmptyEntries) ?? []),
    ];

    public bool IsEnabled(string name) => _enabled.Length == 0 || _enabled.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns a declaration of the topology with the configured node counts, or null if no count is configured.</summary>
    /// <exception cref="DistributedApplicationException">A count isn't a number in the valid range.</exception>
    public Func<IResourceBuilder<RedisResource>, IResourceBuilder<RedisResource>>? ReadSize(IResourceBuilder<RedisResource> redis)
    {
        int? Read(string key, int min) => ReadCount(redis.Resource.Name, key, min);

        switch (redis.AsTopology().Resource)
        {
            case RedisReplicationResource when Read("Replicas", min: 0) is { } replicas:
                return added => added.WithReplication(replicas: replicas);
            case RedisSentinelResource when (Read("Replicas", min: 1), Read("Sentinels", min: 1)) is (var replicas, var sentinels)
                && (replicas ?? sentinels) is not null:
                return added => added.WithSentinel(replicas: replicas ?? 2, sentinels: sentinels ?? 3);
            case RedisClusterResource when (Read("Masters", min: 3), Read("ReplicasPerMaster", min: 0)) is (var masters, var replicas)
                && (masters ?? replicas) is not null:
                return added => added.WithCluster(cluster => cluster.WithSpareNodes(SpareNodes), masters ?? 3, replicas ?? 1);
            case RedisRaftResource when Read("Nodes", min: 1) is { } nodes:
                return added => added.WithRaft(nodes: nodes, spareNodes: SpareNodes);
            default:
                return null;
        }
    }

    /// <summary>Enables fault injection, drills and the redis-cli REPL, and applies a topology's configuration section.</summary>
    public void Configure(IResourceBuilder<RedisTopologyResource> topology)
    {
        if (topology.Resource is RedisRaftResource group)
        {
            ConfigureBackup(topology.ApplicationBuilder.CreateResourceBuilder(group));
        }

        // The Monitoring setting is true, false, or the URL of an OTLP endpoint.
        var monitoring = GetOwnSetting(topology.Resource.Name, "Monitoring").Value;
        if (bool.TryParse(monitoring, out var isEnabled) ? isEnabled : !string.IsNullOrEmpty(monitoring))
        {
            topology.PublishWithMonitoring(isEnabled ? null : monitoring);
        }

        topology.WithFaultInjection().WithConfiguration(GetSettings(topology.Resource.Name)).WithRepl()
            .WithDrill(drill => SampleDrills.WriteAndRead(drill, topology.Resource.Name));
    }

    /// <summary>
    /// Applies a Raft group's <c>Backup</c> setting: <c>volume</c> or an object store's location. <c>BackupVariables</c> lists the store's
    /// environment variables, separated by commas.
    /// </summary>
    private void ConfigureBackup(IResourceBuilder<RedisRaftResource> group)
    {
        var variables = GetOwnSetting(group.Resource.Name, "BackupVariables").Value?.Split(',', StringSplitOptions.RemoveEmptyEntries);
        _ = GetOwnSetting(group.Resource.Name, "Backup").Value switch
        {
            null or "" => group,
            var location when location.Equals("volume", StringComparison.OrdinalIgnoreCase) => group.PublishWithBackupVolume(),
            var location => group.PublishWithBackup(location, variables ?? []),
        };
    }

    private int? ReadCount(string name, string key, int min)
    {
        var setting = GetOwnSetting(name, key);
        return string.IsNullOrEmpty(setting.Value) ? null
            : int.TryParse(setting.Value, CultureInfo.InvariantCulture, out var count) && count >= min && count <= MaxCount ? count
            : throw new DistributedApplicationException(
                $"{setting.Path}: '{setting.Value}' is not a valid count. Use a whole number from {min} to {MaxCount}.");
    }

    private IConfigurationSection GetOwnSetting(string name, string key)
    {
        var setting = _section.GetSection(name).GetSection(key);
        _ownPaths.Add(setting.Path);
        return setting;
    }

    /// <summary>Returns a topology's configuration section without the settings that the AppHost reads itself.</summary>
    private IConfigurationSection GetSettings(string name)
    {
        var section = _section.GetSection(name);
        var settings = section.AsEnumerable().Where(setting => !_ownPaths.Contains(setting.Key));
        return new ConfigurationBuilder().AddInMemoryCollection(settings).Build().GetSection(section.Path);
    }
}
