using RedisTopologies.Hosting.Topologies.Registration.Handles;

namespace RedisTopologies.Hosting.Topologies.Registration;

/// <summary>Replaces <c>AddRedis</c> resources with topologies, and creates the <see cref="RedisHandle"/> that links the two.</summary>
internal static class RedisConversion
{
    /// <summary>Replaces an <c>AddRedis</c> resource with a topology of the same name.</summary>
    /// <exception cref="DistributedApplicationException">The resource is already a topology or isn't in the application model.</exception>
    public static IResourceBuilder<RedisResource> Convert<T>(
        IResourceBuilder<RedisResource> redis, T resource, Action<IResourceBuilder<T>>? configure)
        where T : RedisTopologyResource
    {
        var (application, name) = (redis.ApplicationBuilder, redis.Resource.Name);
        ThrowIfNotConvertible(redis);
        application.Resources.Remove(redis.Resource);
        var defaults = RedisDefaults.Probe(application, name);
        var topology = TopologyRegistration.Add(application, resource);
        var handle = new RedisHandle(redis, topology, defaults, isReplaced: true);
        resource.Link = handle;
        resource.PasswordParameter = redis.Resource.PasswordParameter;
        handle.CopySettings();
        configure?.Invoke(topology);
        handle.SharePassword();
        return redis;
    }

    /// <summary>
    /// Replaces an <c>AddRedis</c> resource with a topology that has fault injection in run mode. In publish mode, the application model
    /// isn't changed.
    /// </summary>
    /// <inheritdoc cref="Convert" path="/exception"/>
    public static IResourceBuilder<RedisResource> RunAs<T>(
        IResourceBuilder<RedisResource> redis, T resource, Action<IResourceBuilder<T>>? configure)
        where T : RedisTopologyResource
    {
        if (redis.ApplicationBuilder.ExecutionContext.IsPublishMode)
        {
            ThrowIfNotConvertible(redis);
            LocalTopologies.Add(redis.Resource);
            return redis;
        }

        return Convert(redis, resource, topology =>
        {
            LocalTopologies.Add(redis.Resource);
            topology.WithFaultInjection();
            configure?.Invoke(topology);
        });
    }

    private static void ThrowIfNotConvertible(IResourceBuilder<RedisResource> redis)
    {
        var name = redis.Resource.Name;
        if (RedisHandle.GetTopology(redis.Resource) is not null || LocalTopologies.Contains(redis.Resource))
        {
            throw new DistributedApplicationException(
                $"{name} is already a topology. Call only one of RunAsReplication, RunAsSentinel, RunAsCluster, RunAsRaft, "
                + "WithReplication, WithSentinel, WithCluster and WithRaft, and call it before WithFaultInjection. To run one topology "
                + "and publish another, choose the call based on builder.ExecutionContext.IsRunMode.");
        }

        if (!redis.ApplicationBuilder.Resources.Contains(redis.Resource))
        {
            throw new DistributedApplicationException(
                $"{name} can't become a topology because it isn't in the application model. Use the resource that AddRedis returns.");
        }
    }
}
