using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Commands;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Publishing.Azure;
using RedisTopologies.Hosting.Topologies.Sentinel;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>A master with replicas, watched by sentinels that promote a replica when the master is gone.</summary>
/// <param name="name">The name of the resource.</param>
/// <param name="replicas">The number of replicas.</param>
/// <param name="sentinels">The number of sentinels; a majority of them must agree before a replica is promoted.</param>
public sealed class RedisSentinelResource(string name, int replicas, int sentinels) : RedisTopologyResource(name, RedisMode.Sentinel)
{
    /// <summary>The name under which the sentinels watch the master; Redis's own documentation uses it too.</summary>
    public const string DefaultServiceName = "mymaster";

    /// <inheritdoc />
    public override string ServiceName => DefaultServiceName;

    /// <summary>The number of sentinels that must agree that the master is gone: a majority.</summary>
    public int Quorum { get; } = (sentinels / 2) + 1;

    internal override TopologyShape Shape { get; } = new(DataNodes: 1 + replicas, sentinels, Masters: 1, HasBus: false);

    internal override string Icon => "DatabaseSearch";

    internal override NodeTable NodeTable { get; } = new SentinelTable();

    /// <summary>Sentinels know one port of each server, and would send clients of clear text to that of TLS.</summary>
    internal override bool ServesClearAndTlsClients => false;

    internal override bool DemotesSecondMaster => true;

    internal override IReadOnlyList<string> ArgumentsOf(IRedisNodeResource node) => node.IsSentinel ? ["--sentinel"] : [];

    internal override string ConfigurationOf(IRedisNodeResource node, NodeConfiguration configuration) => node.IsSentinel
        ? SentinelConfiguration.Of(configuration)
        : configuration.Server(text => configuration.AddRole(configuration.AddReplication(text)));

    internal override ManagedRedis ManagedRedis { get; } = new("NoCluster", RedisMode.MasterReplica);

    internal override NodeScript ScriptOf(IRedisNodeResource node) =>
        (node.IsSentinel ? new NodeScript("sentinel.sh") : new(NodeScript.Replication, "watched.sh")) with
        {
            Variables = new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["service"] = ServiceName,
                ["quorum"] = $"{Quorum}",
                ["watch_settings"] =
                    $"down-after-milliseconds {(long)Settings.DownAfter.TotalMilliseconds} failover-timeout "
                    + $"{(long)Settings.FailoverTimeout.TotalMilliseconds}",
            },
        };

    internal override TopologySpecification Specify(TopologySpecification common) => common with
    {
        ServiceName = ServiceName,
        Quorum = Quorum,
        DownAfter = Settings.DownAfter,
        FailoverTimeout = Settings.FailoverTimeout,
    };
}
