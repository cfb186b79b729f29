using RedisLib;
using RedisTopologies.Hosting.Publishing.Azure;

namespace Aspire.Hosting;

/// <content>Adds the emulator of Azure Managed Redis.</content>
public static partial class RedisTopologyBuilderExtensions
{
    /// <summary>
    /// Adds local servers with the rules of an Azure Managed Redis: TLS alone, one address with port 10000 where it is free, one database,
    /// and <c>MOVED</c> and <c>CROSSSLOT</c> by the policy. Published to Azure it is the service itself, with the same policy.
    /// </summary>
    /// <param name="builder">The application's builder.</param>
    /// <param name="name">The name of the topology; its nodes are named <c>{name}-1</c> and so on.</param>
    /// <param name="policy">
    /// The clustering policy. <c>EnterpriseCluster</c> is stricter here: the service takes DEL, EXISTS, MGET, MSET, TOUCH and UNLINK across
    /// slots.
    /// </param>
    [AspireExport]
    public static IResourceBuilder<RedisTopologyResource> AddAzureManagedRedisEmulator(
        this IDistributedApplicationBuilder builder,
        [ResourceName] string name,
        AzureManagedRedisClusteringPolicy policy = AzureManagedRedisClusteringPolicy.OSSCluster)
    {
        ArgumentNullException.ThrowIfNull(builder);
        IResourceBuilder<RedisTopologyResource> emulator = policy switch
        {
            AzureManagedRedisClusteringPolicy.OSSCluster => builder.AddRedisCluster(name, replicasPerMaster: 0),
            AzureManagedRedisClusteringPolicy.EnterpriseCluster => Add(
                builder,
                new RedisClusterResource(name, masters: 1, replicasPerMaster: 0) { Service = new($"{policy}", RedisMode.MasterReplica) }),
            AzureManagedRedisClusteringPolicy.NoCluster => builder.AddRedisServer(name),
            _ => throw new ArgumentOutOfRangeException(nameof(policy)),
        };
        emulator.WithTls().WithRedisConfiguration("databases", "1").Resource.Settings.ServicePort = ManagedRedis.Port;
        emulator.Resource.Publication?.Omissions.TakeSettingsAsDefaults();
        return emulator;
    }
}

/// <summary>The ways in which an Azure Managed Redis shows its shards to clients, by Azure's names.</summary>
public enum AzureManagedRedisClusteringPolicy
{
    /// <summary>Azure's default: clients follow <c>MOVED</c> to the shards, and the keys of a command share a slot.</summary>
    OSSCluster,

    /// <summary>One address and no <c>MOVED</c>, but <c>CROSSSLOT</c> for keys of several slots.</summary>
    EnterpriseCluster,

    /// <summary>One server without slots.</summary>
    NoCluster,
}
