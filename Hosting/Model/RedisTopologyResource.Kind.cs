using System.Collections.Immutable;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Model;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using NodeKind = NodeAgent.Core.Settings.NodeKind;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>
/// <content>Contains the members that each topology type can override. Shared code uses these members instead of checking the type of a
/// topology.</content>
/// </summary>
public abstract partial class RedisTopologyResource
{
    /// <summary>Gets the number of data nodes, sentinels and masters that the topology was added with.</summary>
    internal abstract TopologyShape DeclaredShape { get; }

    /// <summary>Gets a value indicating whether nodes can be added to the topology.</summary>
    internal virtual bool IsResizable => true;

    /// <summary>Gets the number of hidden servers on which a drill runs in place of the nodes. It is 0 if it uses the nodes.</summary>
    internal virtual int DrillServers => 0;

    /// <summary>Gets the number of replicas that each master must keep, so that it can be replaced automatically.</summary>
    internal virtual int ReplicasForFailover => 0;

    /// <summary>Gets a value indicating whether the nodes vote on each removal, so that a node must keep running until then.</summary>
    internal virtual bool VotesOnMembership => false;

    /// <summary>Gets the name of the icon shown for the topology in the dashboard.</summary>
    internal abstract string Icon { get; }

    internal virtual RoleNames RoleNames => RoleNames.Default;

    /// <summary>Gets the name of the endpoint used for node-to-node communication, if the topology has one.</summary>
    internal virtual string BusEndpointName => "bus";

    /// <summary>Gets the command that the observer sends to each master in addition to <c>INFO</c>, or null.</summary>
    internal virtual RedisCommand? MasterQuery => null;

    /// <summary>Gets the OpenTelemetry unit of the replication lag metric.</summary>
    internal virtual string LagUnit => "By";

    /// <summary>Gets a value indicating whether the servers' own metrics include their roles and lag, so they need no exporter.</summary>
    internal virtual bool HasOwnMetrics => false;

    /// <summary>Gets a value indicating whether the nodes can run either Redis or RaftNode.</summary>
    internal virtual bool SupportsBothServers => false;

    /// <summary>Gets a value indicating whether non-TLS clients can still discover the nodes when TLS ports are also enabled.</summary>
    internal virtual bool SupportsMixedTls => true;

    /// <summary>Gets the shared secret that nodes use to authenticate to each other, or null if there is none.</summary>
    internal virtual ParameterResource? PeerSecret => null;

    /// <summary>Gets a value indicating whether the servers store their roles, and agree among themselves on the primaries.</summary>
    internal virtual bool PersistsRoles => false;

    /// <summary>Gets a value indicating whether local nodes run under agents, which form the topology and choose its primary.</summary>
    internal virtual bool HasLocalAgents => true;

    /// <summary>
    /// Gets a value indicating whether an operator must replace a partitioned master, by forcing a failover and later demoting that master.
    /// </summary>
    internal virtual bool NeedsOperator => false;

    /// <summary>Gets how long a primary must be unresponsive before Redis starts a failover, or null if Redis doesn't start one.</summary>
    internal virtual TimeSpan? FailureDetectionTime => null;

    /// <summary>Gets the phases that a failover can have in addition to the promotion, in order.</summary>
    internal virtual IReadOnlyList<FailoverPhase> FailoverPhases => [];

    /// <summary>
    /// Gets a sentence that describes what data is lost when a node crashes. It is shown in the confirmation for the kill command.
    /// </summary>
    internal virtual string CrashWarning => "Any data that it hasn't written to disk or replicated will be lost.";

    /// <summary>Gets a sentence that describes the effect of a partition. It is shown in the confirmation for that command.</summary>
    internal virtual string PartitionWarning => "If another node takes over, the writes that this node accepts meanwhile will be lost.";

    /// <summary>Gets a value indicating whether data is replicated over the node-to-node port instead of the client port.</summary>
    internal virtual bool ReplicatesOverBus => false;

    /// <summary>Gets the number of replicas per master that receive a write only after the master has acknowledged it.</summary>
    internal virtual int AsyncReplicasPerMaster => (DeclaredShape.Size.DataNodes / DeclaredShape.Masters) - 1;

    /// <summary>Gets the reason that the topology can't accept data loss to become available, or null if it can.</summary>
    internal virtual string? AvailabilityError => null;

    /// <summary>Gets an error message if a configured setting isn't supported by this type of topology; otherwise, null.</summary>
    internal virtual string? SettingsError => null;

    /// <summary>
    /// Gets a value indicating whether the nodes write every change to disk before replying and take snapshots automatically.
    /// </summary>
    internal virtual bool PersistsEveryWrite => false;

    /// <summary>
    /// Gets the service name that Sentinel clients use to discover the primary, or null if the topology doesn't support Sentinel clients.
    /// </summary>
    internal virtual string? DiscoveryName => ServiceName;

    /// <summary>Gets the command that must be sent to a node before the relay forwards clients to it, or null if none is needed.</summary>
    internal virtual RedisCommand? RelayPreparation => null;

    /// <summary>
    /// Gets instructions for moving the data of a single server into this topology, or null if its data files can be imported directly.
    /// </summary>
    internal virtual string? ImportAdvice => null;

    /// <summary>Returns the command-line arguments that are passed to a node's server after the configuration file path.</summary>
    internal virtual IReadOnlyList<string> GetArguments(IRedisNodeResource node) => [];

    /// <summary>Returns what a node's agent does.</summary>
    internal virtual NodeKind GetKind(IRedisNodeResource node) => NodeKind.Standalone;

    internal abstract string BuildConfiguration(IRedisNodeResource node, NodeConfiguration configuration);

    /// <summary>Gets an error message that explains why the nodes can't be deployed to Azure Container Apps, or null if they can.</summary>
    internal virtual string? ContainerAppsError => null;

    /// <summary>Adds the mode-specific settings to the specification that is passed to the topology administrator.</summary>
    internal virtual TopologySpecification CompleteSpecification(TopologySpecification common) => common;

    /// <summary>Returns the role of a responding node as shown in the dashboard.</summary>
    internal virtual string GetRoleText(NodeDescription node) => node.Role switch
    {
        NodeRole.Master => RoleNames.Primary,
        NodeRole.Replica => RoleNames.Replica,
        _ => "sentinel",
    };

    /// <summary>Returns additional text to append to the topology's summary in the dashboard, or an empty string.</summary>
    internal virtual string GetSummarySuffix(TopologyDescription description) => string.Empty;

    /// <summary>Returns the topology-specific statistics to show for a node in the dashboard, keyed by property name.</summary>
    internal virtual IReadOnlyDictionary<string, string> GetStatistics(NodeDescription node) => ImmutableDictionary<string, string>.Empty;
}
