namespace RedisTopologies.Hosting.Handles;

/// <summary>Replaces <c>AddRedis</c> resources with topologies, and creates the <see cref="RedisHandle"/> that links the two.</summary>
internal static class RedisConversion
{
    /// <summary>Replaces an <c>AddRedis</c> resource with a topology of the same name.</summary>
    /// <exception cref="DistributedApplicationException">The resource is already a topology or isn't in the application model.</exception>
    public static IResourceBuilder<RedisResource> Convert<T>(
        IResourceBuilder<RedisResource> redis,
        Func<IDistributedApplicationBuilder, string, IResourceBuilder<T>> add,
        Action<IResourceBuilder<T>>? configure)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(redis);
        var (application, name) = (redis.ApplicationBuilder, redis.Resource.Name);
        ThrowIfNotConvertible(redis);
        application.Resources.Remove(redis.Resource);
        var defaults = RedisDefaults.Probe(application, name);
        var topology = add(application, name);
        var handle = topology.Resource.Handle = new RedisHandle(redis, topology, defaults, isReplaced: true);
        topology.Resource.PasswordParameter = redis.Resource.PasswordParameter;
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
        IResourceBuilder<RedisResource> redis,
        Func<IDistributedApplicationBuilder, string, IResourceBuilder<T>> add,
        Action<IResourceBuilder<T>>? configure)
        where T : RedisTopologyResource
    {
        if (redis.ApplicationBuilder.ExecutionContext.IsPublishMode)
        {
            ThrowIfNotConvertible(redis);
            LocalTopologies.Add(redis.Resource);
            return redis;
        }

        return Convert(redis, add, topology =>
        {
            LocalTopologies.Add(redis.Resource);
            topology.WithFaultInjection();
            configure?.Invoke(topology);
        });
    }

    /// <summary>
    /// Creates a <see cref="RedisResource"/> handle for a topology that was added directly rather than converted from <c>AddRedis</c>.
    /// </summary>
    public static RedisHandle CreateHandle(IResourceBuilder<RedisTopologyResource> topology)
    {
        // Call AddRedis, because persistence and module settings can't be read from a resource that it didn't create.
        // Temporarily remove the topology from the model so that AddRedis can use its name.
        var resources = topology.ApplicationBuilder.Resources;
        var index = resources.IndexOf(topology.Resource);
        resources.RemoveAt(index);
        var password = topology.Resource.PasswordParameter ?? new ParameterResource("none", _ => string.Empty);
        var redis = topology.ApplicationBuilder.AddRedis(
            topology.Resource.Name, password: topology.ApplicationBuilder.CreateResourceBuilder(password));
        resources.Remove(redis.Resource);
        resources.Insert(index, topology.Resource);

        var handle = topology.Resource.Handle = new RedisHandle(redis, topology, RedisDefaults.Read(redis.Resource), isReplaced: false);
        handle.SharePassword();
        return handle;
    }

    private static void ThrowIfNotConvertible(IResourceBuilder<RedisResource> redis)
    {
        var name = redis.Resource.Name;
        if (RedisHandle.GetTopology(redis.Resource) is not null || LocalTopologies.Contains(redis.Resource))
        {
            throw new DistributedApplicationException(
                $"{name} is already a topology. Call only one of RunAsReplication, RunAsSentinel, RunAsCluster, RunAsRaft, "
                + "WithReplication, WithSentinel, WithCluster and WithRaft. To run one topology and publish another, choose the call "
                + "based on builder.ExecutionContext.IsRunMode.");
        }

        if (!redis.ApplicationBuilder.Resources.Contains(redis.Resource))
        {
            throw new DistributedApplicationException(
                $"{name} can't become a topology because it isn't in the application model. Use the resource that AddRedis returns.");
        }
    }
}
