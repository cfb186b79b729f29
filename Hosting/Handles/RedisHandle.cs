using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Handles;

/// <summary>
/// Links Aspire's <see cref="RedisResource"/> to the topology that takes its place in the model. The resource stays outside the model as a
/// handle: references to it lead to the topology, and calls on it are carried over, whether they come before or after the upgrade.
/// </summary>
internal sealed class RedisHandle : IResourceAnnotation
{
    private readonly IResourceBuilder<RedisResource> _redis;
    private readonly IResourceBuilder<RedisTopologyResource> _topology;
    private readonly HashSet<IResourceAnnotation> _builtIn;

    /// <summary>The result of a call such as <c>PublishAsContainer</c> that was made for the single server, before the upgrade.</summary>
    private readonly IResourceAnnotation? _earlierPublishChoice;
    private HandleSettings _applied;
    private bool _isApplying;

    private RedisHandle(IResourceBuilder<RedisResource> redis, IResourceBuilder<RedisTopologyResource> topology)
    {
        (_redis, _topology) = (redis, topology);
        if (!redis.Resource.HasAnnotationOfType<ConnectionStringRedirectAnnotation>())
        {
            redis.WithConnectionStringRedirection(topology.Resource);
        }

        redis.WithAnnotation(this);
        _builtIn = [.. BuiltInAnnotations(redis.Resource), this];
        _earlierPublishChoice = PublishChoice;
        _applied = HandleSettings.None;
        topology.Resource.Handle = this;
    }

    public RedisResource Resource => _redis.Resource;

    private RedisTopologyResource Topology => _topology.Resource;

    private IResourceAnnotation? PublishChoice => Resource.Annotations.OfType<ManifestPublishingCallbackAnnotation>().LastOrDefault();

    /// <summary>The annotations that the AppHost's own calls have added.</summary>
    private IResourceAnnotation[] UserAnnotations => [.. Resource.Annotations.Where(annotation => !_builtIn.Contains(annotation))];

    /// <summary>Returns the topology that a resource is or represents, or null.</summary>
    public static RedisTopologyResource? TopologyOf(IResource resource) =>
        resource as RedisTopologyResource ?? resource.Annotations.OfType<RedisHandle>().FirstOrDefault()?.Topology;

    /// <summary>Replaces an <c>AddRedis</c> resource with a topology of the same name.</summary>
    /// <exception cref="DistributedApplicationException">The resource is already a topology, or isn't in the model.</exception>
    public static IResourceBuilder<RedisResource> Upgrade<T>(
        IResourceBuilder<RedisResource> redis,
        Func<IDistributedApplicationBuilder, string, IResourceBuilder<T>> add,
        Action<IResourceBuilder<T>>? configure)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(redis);
        var (application, name) = (redis.ApplicationBuilder, redis.Resource.Name);
        if (!application.Resources.Remove(redis.Resource))
        {
            throw new DistributedApplicationException(TopologyOf(redis.Resource) is null
                ? $"{name} can't become a topology because it isn't in the application model. Use the resource that AddRedis returns."
                : $"{name} is already a topology. Call only one of WithReplication, WithSentinel, WithCluster and WithRaft.");
        }

        var topology = add(application, name);
        topology.Resource.UpgradedFrom = redis.Resource;
        var handle = new RedisHandle(redis, topology);
        topology.Resource.PasswordParameter = redis.Resource.PasswordParameter;
        handle.ApplyChanges();
        configure?.Invoke(topology);
        handle.SharePassword();
        return redis;
    }

    /// <summary>Creates the handle of a topology that was added directly.</summary>
    public static RedisHandle For(IResourceBuilder<RedisTopologyResource> topology)
    {
        // Only AddRedis creates a resource whose persistence and modules can be read. It needs the name to be free for a moment.
        var resources = topology.ApplicationBuilder.Resources;
        var index = resources.IndexOf(topology.Resource);
        resources.RemoveAt(index);
        var password = topology.Resource.PasswordParameter ?? new ParameterResource("none", _ => string.Empty);
        var redis = topology.ApplicationBuilder.AddRedis(
            topology.Resource.Name, password: topology.ApplicationBuilder.CreateResourceBuilder(password));
        resources.Remove(redis.Resource);
        resources.Insert(index, topology.Resource);

        var handle = new RedisHandle(redis, topology);
        handle._applied = HandleSettings.Read(redis, handle.UserAnnotations);
        handle.SharePassword();
        return handle;
    }

    /// <summary>Copies the settings that changed on the handle since the last call to the topology, so that the later call wins.</summary>
    /// <exception cref="DistributedApplicationException">The topology can't have one of the settings.</exception>
    public void ApplyChanges()
    {
        // The topology's own methods call this method first, and applying a setting calls them.
        if (_isApplying)
        {
            return;
        }

        var current = HandleSettings.Read(_redis, UserAnnotations);
        if (Topology.Plan is not null && current with { Password = _applied.Password } != _applied)
        {
            throw new DistributedApplicationException(
                $"The image, port, data, lifetime or TLS of {Topology.Name} changed after its nodes were read. "
                + "Move that call before the first use of DataNodes, Sentinels or Nodes.");
        }

        _isApplying = true;
        current.ApplyTo(_topology, _applied);
        (_applied, _isApplying) = (current, false);
        SharePassword();
    }

    /// <summary>Carries all calls over to the topology, and points the rest of the model at it.</summary>
    /// <exception cref="DistributedApplicationException">A call has no equivalent on a topology.</exception>
    public async Task CompleteAsync(DistributedApplicationModel model, ILogger logger, CancellationToken cancellationToken)
    {
        var context = _redis.ApplicationBuilder.ExecutionContext;
        ApplyChanges();
        var acceptsNewNodes = Topology.Publication?.HasOwnServersOnAzure is not null || PublishChoice != _earlierPublishChoice;
        await HandleArguments.ApplyAsync(Resource, _topology, cancellationToken).ConfigureAwait(false);
        await new AnnotationTransfer(Resource, _topology, logger).RunAsync(UserAnnotations).ConfigureAwait(false);
        HandleReferences.Redirect(model, Resource, Topology, context);
        if (Topology is { UpgradedFrom: not null, Publication: { Existing: null } } && !acceptsNewNodes && _applied.Data is { } data)
        {
            throw data.NotPublishable(Topology.Name);
        }
    }

    /// <summary>Imports the data that the resource stored before it became a topology. The nodes must exist.</summary>
    public void ImportData(ILogger logger)
    {
        if (Topology.UpgradedFrom is not null && _applied.Data is { } data)
        {
            new DataImport(Topology, data, _applied.Image!, logger).Run();
        }
        else if (Topology is { UpgradedFrom: not null, Plan.Kept: null } && NodeLifetime.IsPersistent(Resource))
        {
            HostingLog.ContainerNotImported(logger, Topology.Name);
        }
    }

    /// <summary>
    /// Gives references to the handle the topology's variables. They come first, so that <c>WithConnectionProperty</c> wins.
    /// </summary>
    public void AddConnectionProperties()
    {
        foreach (var (index, property) in Topology.PropertiesForHandle().Index())
        {
            Resource.Annotations.Insert(index, new ConnectionPropertyAnnotation(property.Key, property.Value));
        }
    }

    /// <summary><c>AddRedis</c> adds the first annotation of each of these types. Later calls replace the last two kinds.</summary>
    private static IEnumerable<IResourceAnnotation> BuiltInAnnotations(RedisResource redis) => redis.Annotations
        .Where(annotation => AnnotationRules.NameOf(annotation) is "Endpoint" or "HealthCheck" or "EnvironmentCallback"
            or "HttpsCertificateConfigurationCallback"
            || annotation is ResourceIconAnnotation { IconName: "Database" }
            || (annotation as CertificateTrustConfigurationCallbackAnnotation)?.Callback.Method.Module == typeof(RedisResource).Module)
        .DistinctBy(annotation => annotation.GetType());

    private void SharePassword()
    {
        var password = Topology.PasswordParameter;
        _redis.WithPassword(password is null ? null : _redis.ApplicationBuilder.CreateResourceBuilder(password));
        _applied = _applied with { Password = password };
    }
}
