namespace Aspire.Hosting;

/// <content>Adds replication.</content>
public static partial class RedisTopologyBuilderExtensions
{
    /// <summary>Adds a master with replicas. Only an operator, or the command <c>fail-over</c>, promotes a replica.</summary>
    /// <param name="builder">The application's builder.</param>
    /// <param name="name">The name of the topology; its nodes are named <c>{name}-1</c> and so on.</param>
    /// <param name="replicas">The number of replicas, at least 0.</param>
    public static IResourceBuilder<RedisReplicationResource> AddRedisReplication(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int replicas = 2)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentOutOfRangeException.ThrowIfNegative(replicas);
        return Add(builder, new RedisReplicationResource(name, replicas));
    }
}
