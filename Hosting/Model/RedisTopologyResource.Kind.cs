using System.Collections.Immutable;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Commands;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Dashboard;
using RedisTopologies.Hosting.Files;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Publishing.Azure;

namespace Aspire.Hosting.ApplicationModel;

/// <content>
/// The questions that the shared mechanism asks a topology. Each kind overrides those whose common answer does not fit, in its own
/// folder; nothing outside that folder asks which kind a topology is.
/// </content>
public abstract partial class RedisTopologyResource
{
    /// <summary>The number of nodes of each sort.</summary>
    internal abstract TopologyShape Shape { get; }

    /// <summary>The icon of the topology's row in the dashboard.</summary>
    internal abstract string Icon { get; }

    /// <summary>The command that shows the nodes' own reports.</summary>
    internal virtual NodeTable NodeTable => ReplicationTable.Instance;

    internal virtual RoleNames RoleNames => RoleNames.OfRedis;

    /// <summary>The command that makes another node the master.</summary>
    internal virtual FailoverCommand Failover => FailoverCommand.OfRedis;

    /// <summary>The name of the endpoint at which the nodes talk to each other, where they have one.</summary>
    internal virtual string BusEndpointName => "bus";

    /// <summary>The unit in which servers count how far a replica is behind, as OpenTelemetry writes it.</summary>
    internal virtual string LagUnit => "By";

    /// <summary>Whether both Redis and RaftNode can be the server of the nodes.</summary>
    internal virtual bool RunsOnEitherServer => false;

    /// <summary>Whether clients of the clear ports still find the nodes when there are ports of TLS beside them.</summary>
    internal virtual bool ServesClearAndTlsClients => true;

    /// <summary>The secret that the nodes prove to know when they connect to each other, or null.</summary>
    internal virtual ParameterResource? PeerSecret => null;

    /// <summary>Whether the nodes keep their roles themselves, rather than getting them at every start.</summary>
    internal virtual bool RemembersItsRoles => false;

    /// <summary>Whether the servers make a master beside the master its replica, whatever that one has taken meanwhile.</summary>
    internal virtual bool DemotesSecondMaster => false;

    /// <summary>Whether a repair that is due waits for the servers to settle by themselves first.</summary>
    internal virtual bool SettlesByItself => true;

    /// <summary>The consequence of a crash of one node, as a sentence.</summary>
    internal virtual string LossInCrash => "What it has not yet written to disk or sent to a replica is lost.";

    /// <summary>A setting that means nothing to this kind of topology, and what to do instead, as a sentence; or null.</summary>
    internal virtual string? SettingsProblem => null;

    /// <summary>Whether the nodes write every change to disk before they reply, and take snapshots without being configured to.</summary>
    internal virtual bool PersistsEveryWrite => false;

    /// <summary>The name by which Sentinel clients find the primary, or null if the topology doesn't serve such clients.</summary>
    internal virtual string? DiscoveryName => ServiceName;

    /// <summary>The command that a node needs before it serves clients of the relay, or null.</summary>
    internal virtual RedisCommand? RelayPreparation => null;

    /// <summary>The way to move the data of a single server into this topology, or null if its files can simply be copied.</summary>
    internal virtual string? ImportAdvice => null;

    /// <summary>The arguments of a node's server after its configuration file.</summary>
    internal virtual IReadOnlyList<string> ArgumentsOf(IRedisNodeResource node) => [];

    internal abstract string ConfigurationOf(IRedisNodeResource node, NodeConfiguration configuration);

    /// <summary>The functions with which a published node forms the topology, mends it and leaves it.</summary>
    internal virtual NodeScript ScriptOf(IRedisNodeResource node) => NodeScript.OfServer;

    /// <summary>The managed Redis of Azure that does what this topology does, or null when none does.</summary>
    internal virtual ManagedRedis? ManagedRedis => null;

    /// <summary>The reason why the nodes can not be Azure Container Apps, and what to take instead, as a sentence; or null.</summary>
    internal virtual string? ContainerAppsProblem => null;

    /// <summary>Adds what the administrator of the mode has to know beside the nodes.</summary>
    internal virtual TopologySpecification Specify(TopologySpecification common) => common;

    /// <summary>
    /// The files that nodes have lost without which they must not come back at their old address, by the names of the nodes.
    /// </summary>
    /// <param name="directory">The directory of the kept files.</param>
    /// <param name="ports">The ports that the nodes had.</param>
    internal virtual IReadOnlyDictionary<string, string> LostFiles(
        TopologyDirectory directory, IReadOnlyDictionary<string, NodePorts> ports) =>
        ImmutableDictionary<string, string>.Empty;

    /// <summary>
    /// Whether a topology that is not healthy has to be formed again: by default when all nodes are up and still do not come together.
    /// </summary>
    internal virtual bool NeedsRepair(TopologyDescription description) => description.Nodes.All(node => node.Role != NodeRole.Unknown);

    /// <summary>The role of a node that answers, as the dashboard shows it.</summary>
    internal virtual string RoleOf(NodeDescription node) => node.Role switch
    {
        NodeRole.Master => RoleNames.Master,
        NodeRole.Replica => RoleNames.Replica,
        _ => "sentinel",
    };

    /// <summary>The end of the topology's summary in the dashboard, or empty.</summary>
    internal virtual string SummaryOf(TopologyDescription description) => string.Empty;

    /// <summary>The figures of a node that the dashboard shows beside its role, by the names of their properties.</summary>
    internal virtual IReadOnlyDictionary<string, string> FiguresOf(NodeDescription node) => ImmutableDictionary<string, string>.Empty;

    /// <summary>Adds the commands that only this kind of topology has.</summary>
    internal virtual void AddCommands(IResourceBuilder<RedisTopologyResource> topology)
    {
    }

    /// <summary>Adds the commands that only nodes of this kind of topology have.</summary>
    internal virtual void AddNodeCommands(IResourceBuilder<IRedisNodeResource> node)
    {
    }
}
