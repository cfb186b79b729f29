using System.Globalization;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Dashboard.LivePage;
using RedisTopologies.Hosting.Model;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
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

    internal override TimeSpan? FailureDetectionTime =>
        int.TryParse(Settings.GetConfigurationValue("cluster-node-timeout"), CultureInfo.InvariantCulture, out var milliseconds)
            ? TimeSpan.FromMilliseconds(milliseconds)
            : Settings.ClusterNodeTimeout;

    internal override IReadOnlyList<FailoverPhase> FailoverPhases =>
    [
        FailoverPhase.Detection,
        FailoverPhase.Handover,
        new("election: the primaries' agents vote", "becoming the primary") { IsOnNewPrimary = true },
        new("election: the primaries' servers vote", "Failover election won") { IsOnNewPrimary = true },
    ];

    void ICustomCommands.AddCommands(IResourceBuilder<RedisTopologyResource> builder, RunningTopology topology) =>
        OperatorCommands.AddToTopology(builder, topology);

    internal override int ReplicasForFailover => Math.Min(1, replicasPerMaster);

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

    internal override NodeKind GetKind(IRedisNodeResource node) => NodeKind.Cluster;

    internal override string GetRoleText(NodeDescription node) =>
        node is { Role: NodeRole.Master, Slots: [] } ? "no slots" : base.GetRoleText(node);
}
