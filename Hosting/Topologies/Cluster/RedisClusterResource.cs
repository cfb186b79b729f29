using System.Globalization;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Dashboard.LivePage;
using RedisTopologies.Hosting.Model;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Topologies.Cluster;
using NodeKind = NodeAgent.Core.Settings.NodeKind;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>
/// Represents a Redis Cluster, in which 16,384 hash slots are divided among several masters. Each master can have replicas for automatic
/// failover.
/// </summary>
/// <param name="name">The name of the resource.</param>
/// <param name="masters">The number of masters.</param>
/// <param name="replicasPerMaster">The number of replicas for each master.</param>
public sealed class RedisClusterResource(string name, int masters, int replicasPerMaster)
    : RedisTopologyResource(name, RedisMode.Cluster), ICustomCommands, ICustomLiveProfile, ICustomPublishing
{
    internal override TopologyShape DeclaredShape { get; } =
        new(DataNodes: masters * (1 + replicasPerMaster), Sentinels: 0, masters, HasBus: true);

    internal override string Icon => "DatabaseStack";

    internal override RedisCommand MasterQuery => ClusterNodesReply.Command;

    LiveProfile ICustomLiveProfile.LiveProfile { get; } = new ClusterLiveProfile();

    NodeTable ICustomCommands.NodeTable { get; } = new ClusterTable();

    internal override bool PersistsRoles => true;

    internal override bool IsResizable => masters > 1;

    internal override TimeSpan? FailureDetectionTime => Settings.ClusterNodeTimeout;

    internal override IReadOnlyList<FailoverPhase> FailoverPhases =>
    [
        new($"detection: no reply for {(long)Settings.ClusterNodeTimeout.TotalMilliseconds} ms", "Start of election delayed")
        {
            NeedsFailure = true,
            IsOnNewPrimary = true,
        },
        FailoverPhase.CatchUp("manual failover can start"),
        new("election delay", "Starting a failover election") { IsOnNewPrimary = true },
        new("election: the other primaries vote", "Failover election won") { IsOnNewPrimary = true },
    ];

    internal override NodeSwitch? PromotionSetting =>
        NodeSwitch.Create(Settings, "cluster-replica-no-failover", closed: "yes", defaultValue: "no");

    void ICustomCommands.AddCommands(IResourceBuilder<RedisTopologyResource> builder, RunningTopology topology) =>
        OperatorCommands.AddToTopology(builder, topology);

    internal override int ReplicasForFailover => Math.Min(1, replicasPerMaster);

    /// <summary>
    /// Returns whether the cluster needs to be repaired. Repair is skipped during a slot migration unless a node has a problem, such as
    /// having restarted without its data.
    /// </summary>
    /// <remarks>A repair could disrupt the migration and wouldn't close the open slots.</remarks>
    internal override bool NeedsRepair(TopologyDescription description) =>
        base.NeedsRepair(description) && (description.OpenSlots.Count == 0 || description.Nodes.Any(node => node.Problem is not null));

    internal override string BuildConfiguration(IRedisNodeResource node, NodeConfiguration configuration) =>
        configuration.BuildServerConfig(text =>
            ClusterConfiguration.AddTo(configuration.AddReplication(text), configuration, Settings.ClusterNodeTimeout));

    internal override string ImportAdvice =>
        "A cluster can't load those files because it spreads keys over several nodes. To copy the keys, mount that storage in a second "
        + "AddRedis resource with another name, and run 'redis-cli --cluster import' against it.";

    ManagedRedis ICustomPublishing.ManagedRedis => Service;

    internal ManagedRedis Service { get; init; } = new("OSSCluster", RedisMode.Cluster);

    internal override string ContainerAppsError =>
        "Redis Cluster nodes announce their IP addresses to clients, but container apps don't have their own IP addresses. "
        + $"Remove {nameof(RedisTopologyPublishingExtensions.PublishAsContainer)} to use Azure Managed Redis, "
        + "which supports cluster clients.";

    int? ICustomPublishing.Shards => masters;

    TimeSpan? ICustomPublishing.DetectionTime =>
        int.TryParse(Settings.GetConfigurationValue("cluster-node-timeout"), CultureInfo.InvariantCulture, out var milliseconds)
            ? TimeSpan.FromMilliseconds(milliseconds)
            : Settings.ClusterNodeTimeout;

    internal override NodeKind GetKind(IRedisNodeResource node) => NodeKind.Cluster;

    internal override IReadOnlyDictionary<string, string> FindLostFiles(
        TopologyDirectory directory, PersistedState saved, Func<string, string>? getVolumeName) =>
        getVolumeName is null ? new ClusterFiles(directory, saved).FindLost() : ClusterFiles.FindLostVolumes(saved, getVolumeName);

    internal override Func<PersistedState, IReadOnlyDictionary<string, ContainerVolume>, Task<string[]>> FindEmptyVolumes =>
        ClusterFiles.FindEmptyVolumesAsync;
}
