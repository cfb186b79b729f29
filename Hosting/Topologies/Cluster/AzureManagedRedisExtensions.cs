using RedisLib;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Topologies.Registration;

namespace Aspire.Hosting;

/// <summary><content>Contains the methods that add the Azure Managed Redis emulator.</content></summary>
public static partial class RedisTopologyBuilderExtensions
{
    /// <summary>
    /// Adds local Redis servers that emulate Azure Managed Redis. When published to Azure, the resource becomes an Azure Managed Redis
    /// instance with the same clustering policy.
    /// </summary>
    /// <remarks>
    /// Like the Azure service, the emulator requires TLS, has a single database, and exposes one endpoint, on port 10000 if that port is
    /// available. The clustering policy determines whether it returns <c>MOVED</c> and <c>CROSSSLOT</c> errors.
    /// </remarks>
    /// <param name="builder">The distributed application builder.</param>
    /// <param name="name">The name of the topology. Its nodes are named <c>{name}-1</c>, <c>{name}-2</c> and so on.</param>
    /// <param name="policy">
    /// The clustering policy. With <c>EnterpriseCluster</c>, the emulator is stricter than Azure, which allows DEL, EXISTS, MGET, MSET,
    /// TOUCH and UNLINK across slots.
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
            AzureManagedRedisClusteringPolicy.EnterpriseCluster => TopologyRegistration.Add(
                builder,
                new RedisClusterResource(name, masters: 1, replicasPerMaster: 0) { Service = new($"{policy}", RedisMode.MasterReplica) }),
            AzureManagedRedisClusteringPolicy.NoCluster => builder.AddRedisServer(name),
            _ => throw new ArgumentOutOfRangeException(nameof(policy)),
        };
        emulator.WithTls().WithRedisConfiguration("databases", "1").Resource.Settings.ServicePort = ManagedRedis.Port;
        emulator.Resource.Publication?.Omissions.MarkSettingsAsDefaults();
        return emulator;
    }
}

/// <summary>Specifies how Azure Managed Redis exposes its shards to clients. The names match Azure's clustering policies.</summary>
public enum AzureManagedRedisClusteringPolicy
{
    /// <summary>
    /// Clients follow <c>MOVED</c> redirections to the shards, and all keys in a command must be in the same hash slot. This is the Azure
    /// default.
    /// </summary>
    OSSCluster,

    /// <summary>
    /// Clients use a single endpoint and aren't redirected. Commands with keys in different hash slots fail with <c>CROSSSLOT</c>.
    /// </summary>
    EnterpriseCluster,

    /// <summary>Clients connect to a single server that doesn't use hash slots.</summary>
    NoCluster,
}
