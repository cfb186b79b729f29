using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Dashboard.LivePage;
using RedisTopologies.Hosting.Model;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Topologies.Raft;
using NodeKind = NodeAgent.Core.Settings.NodeKind;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>Represents a Raft group of RaftNode servers that commit each write on a majority of nodes.</summary>
/// <remarks>
/// If the leader fails and a majority of the nodes are still running, they elect a new leader, typically in about a second. No acknowledged
/// write is lost as long as a majority of the nodes retain their data.
/// </remarks>
/// <param name="name">The name of the resource.</param>
/// <param name="nodes">The initial number of nodes. At least three are needed to tolerate the loss of one.</param>
/// <param name="spareNodes">The number of additional nodes that can be added to the group later.</param>
public sealed class RedisRaftResource(string name, int nodes, int spareNodes = 0)
    : RedisTopologyResource(name, RedisMode.Raft), ICustomCommands, ICustomLiveProfile, ICustomPublishing
{
    /// <summary>Gets the parameter that holds the generated secret that the nodes use to authenticate to each other.</summary>
    internal ParameterResource? SecretParameter { get; set; }

    internal override TopologyShape DeclaredShape { get; } = new(DataNodes: nodes + spareNodes, Sentinels: 0, Masters: 1, HasBus: true)
    {
        Spares = spareNodes,
    };

    internal override string Icon => "PeopleTeam";

    LiveProfile ICustomLiveProfile.LiveProfile { get; } = new RaftLiveProfile();

    NodeTable ICustomCommands.NodeTable { get; } = new RaftTable();

    internal override RoleNames RoleNames { get; } = new("leader", "follower", "leader");

    /// <summary>
    /// Gets the dashboard command that transfers leadership. The CLI also accepts the name <c>fail-over</c>, as it does for the other
    /// topologies.
    /// </summary>
    FailoverCommand ICustomCommands.Failover { get; } =
        new("transfer-leader", "Transfer leader", "follows the new primary", "No writes are lost.");

    internal override IReadOnlyList<FailoverPhase> FailoverPhases =>
    [
        new("detection: the election timeout expires", "role is PreCandidate"),
        FailoverPhase.CatchUp("role is Candidate"),
        new("election: a majority votes", "role is Leader"),
    ];

    internal override string BusEndpointName => "raft";

    /// <summary>
    /// Gets the service name for Sentinel-style leader discovery. The connection string omits this name because <c>serviceName</c> would
    /// switch StackExchange.Redis to Sentinel mode.
    /// </summary>
    internal override string DiscoveryName => Name;

    internal override bool HasOwnMetrics => true;

    internal override string LagUnit => "{entry}";

    internal override ParameterResource? PeerSecret => SecretParameter;

    internal override string AvailabilityError => "a Raft group needs a majority of its voters, and never discards a committed write";

    internal override bool PersistsRoles => true;

    internal override bool VotesOnMembership => true;

    internal override string CrashWarning => "No acknowledged writes will be lost.";

    internal override string PartitionWarning => "Without a quorum, the node can't serve reads or writes.";

    Func<RunningTopology, IRedisNodeResource, bool, CancellationToken, Task<ExecuteCommandResult>> ICustomCommands.SelfPartition =>
        RaftCommands.SetPartitionedAsync;

    internal override bool ReplicatesOverBus => true;

    internal override bool PersistsEveryWrite => true;

    /// <summary>
    /// Gets the command that disables <c>MOVING</c> push messages when clients connect through the relay. Otherwise, clients would connect
    /// directly to the next leader and miss later failovers.
    /// </summary>
    internal override RedisCommand? RelayPreparation { get; } = RedisCommand.Create("CONFIG", "SET", "raft.moving-timeout", "0");

    internal override string ImportAdvice =>
        "A Raft group can't load those files. To migrate them, mount that storage in a second AddRedis resource with another name, pass "
        + "it to WithMigrationFrom on this topology, and run the migrate-in command.";

    internal override int AsyncReplicasPerMaster => 0;

    internal override string? SettingsError => Settings.Snapshots is null
        ? null
        : $"{nameof(RedisTopologySettingsExtensions.WithPersistence)} doesn't apply to a Raft group, because its nodes persist every write "
            + "to the Raft log and take snapshots automatically. Remove the call.";

    internal override string BuildConfiguration(IRedisNodeResource node, NodeConfiguration configuration) =>
        (configuration with { ClientRules = RaftConfiguration.ClientRules })
            .BuildServerConfig(text => RaftConfiguration.AddTo(text, configuration, DiscoveryName));

    internal override NodeKind GetKind(IRedisNodeResource node) => NodeKind.Raft;

    string ICustomPublishing.GetRules(IRedisNodeResource node, TopologyUser user) => $"{user.Rules} {RaftConfiguration.ClientRules}";

    internal override string GetRoleText(NodeDescription node) =>
        node.Raft is { } member ? RaftStatus.GetRoleText(member, isLeader: node.Role == NodeRole.Master) : base.GetRoleText(node);

    internal override string GetSummarySuffix(TopologyDescription description) =>
        description.Nodes.FirstOrDefault(node => node is { Role: NodeRole.Master, Raft: not null })?.Raft is { } leader
            ? $", term {leader.Term}"
            : string.Empty;

    internal override IReadOnlyDictionary<string, string> GetStatistics(NodeDescription node) => RaftStatus.GetStatistics(node);

    void ICustomCommands.AddCommands(IResourceBuilder<RedisTopologyResource> builder, RunningTopology topology)
    {
        MembershipCommands.AddToGroup(builder, topology);
        RaftCommands.AddToGroup(builder, topology);
    }

    void ICustomCommands.AddNodeCommands(IResourceBuilder<IRedisNodeResource> node, RunningTopology topology) =>
        MembershipCommands.AddToNode(node, topology);
}
