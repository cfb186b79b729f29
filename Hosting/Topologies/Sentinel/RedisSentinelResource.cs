using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Dashboard.LivePage;
using RedisTopologies.Hosting.Model;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Topologies.Sentinel;
using NodeKind = NodeAgent.Core.Settings.NodeKind;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>Represents a Redis master and its replicas, monitored by sentinels that promote a replica when the master fails.</summary>
/// <param name="name">The name of the resource.</param>
/// <param name="replicas">The number of replicas.</param>
/// <param name="sentinels">The number of sentinels. A majority must agree before a replica is promoted.</param>
public sealed class RedisSentinelResource(string name, int replicas, int sentinels)
    : RedisTopologyResource(name, RedisMode.Sentinel), ICustomCommands, ICustomLiveProfile, ICustomPublishing
{
    /// <summary>The name that the sentinels use for the monitored master. This matches the name in the Redis documentation.</summary>
    internal const string DefaultServiceName = "mymaster";

    /// <inheritdoc />
    public override string ServiceName => DefaultServiceName;

    /// <summary>Gets the number of sentinels that must agree that the master is down. This is a majority of the sentinels.</summary>
    internal int Quorum { get; } = (sentinels / 2) + 1;

    internal override TopologyShape DeclaredShape { get; } = new(DataNodes: 1 + replicas, sentinels, Masters: 1, HasBus: false);

    internal override string Icon => "DatabaseSearch";

    LiveProfile ICustomLiveProfile.LiveProfile { get; } = new SentinelLiveProfile();

    NodeTable ICustomCommands.NodeTable { get; } = new SentinelTable();

    /// <summary>Always false, because sentinels track only one port per server and would direct non-TLS clients to the TLS port.</summary>
    internal override bool SupportsMixedTls => false;

    internal override TimeSpan? FailureDetectionTime => Settings.DownAfter;

    internal override IReadOnlyList<FailoverPhase> FailoverPhases =>
    [
        FailoverPhase.Detection,
        FailoverPhase.Handover,
        new("election: the sentinels' agents vote", "becoming the primary") { IsOnNewPrimary = true },
        new("announcement to clients", "+switch-master") { FollowsPromotion = true },
    ];

    void ICustomCommands.AddCommands(IResourceBuilder<RedisTopologyResource> builder, RunningTopology topology) =>
        OperatorCommands.AddToTopology(builder, topology);

    internal override int ReplicasForFailover => 1;

    internal override IReadOnlyList<string> GetArguments(IRedisNodeResource node) => node.IsSentinel ? ["--sentinel"] : [];

    internal override string BuildConfiguration(IRedisNodeResource node, NodeConfiguration configuration) => node.IsSentinel
        ? SentinelConfiguration.Create(configuration)
        : configuration.BuildServerConfig(text => configuration.AddReplication(text));

    ManagedRedis ICustomPublishing.ManagedRedis { get; } = new("NoCluster", RedisMode.MasterReplica);

    internal override NodeKind GetKind(IRedisNodeResource node) => node.IsSentinel ? NodeKind.Sentinel : NodeKind.Monitored;

    string ICustomPublishing.GetRules(IRedisNodeResource node, TopologyUser user) =>
        node.IsSentinel ? SentinelConfiguration.UserRules : $"{user.Rules} {NodeUser.ClientRules}";

    internal override TopologySpecification CompleteSpecification(TopologySpecification common) => common with
    {
        ServiceName = ServiceName,
        Quorum = Quorum,
        DownAfter = Settings.DownAfter,
        FailoverTimeout = Settings.FailoverTimeout,
    };
}
