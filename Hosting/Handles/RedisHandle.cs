using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Handles;

/// <summary>Links an Aspire <see cref="RedisResource"/> to the topology that replaces it in the application model.</summary>
/// <remarks>
/// The resource is removed from the model and acts as a handle for the topology. References to it resolve to the topology, and
/// configuration calls on it are applied to the topology, whether they are made before or after the conversion.
/// </remarks>
internal sealed class RedisHandle : IResourceAnnotation
{
    private readonly IResourceBuilder<RedisResource> _redis;
    private readonly IResourceBuilder<RedisTopologyResource> _topology;
    private readonly RedisDefaults _defaults;
    private readonly HashSet<IResourceAnnotation> _builtIn;

    /// <summary>
    /// The annotation added by a call such as <c>PublishAsContainer</c> before the resource was converted to a topology, or null.
    /// </summary>
    private readonly IResourceAnnotation? _earlierPublishChoice;
    private HandleSettings _applied;
    private bool _isApplying;

    /// <summary>Whether the topology of a <c>RunAs...</c> method was given storage that replaces the storage of the resource.</summary>
    private bool _hasOwnStorage;

    private RedisHandle(IResourceBuilder<RedisResource> redis, IResourceBuilder<RedisTopologyResource> topology, RedisDefaults defaults)
    {
        (_redis, _topology, _defaults) = (redis, topology, defaults);
        if (!redis.Resource.HasAnnotationOfType<ConnectionStringRedirectAnnotation>())
        {
            redis.WithConnectionStringRedirection(topology.Resource);
        }

        redis.WithAnnotation(this);
        _builtIn = [.. defaults.FindBuiltIn(redis.Resource), this];
        _earlierPublishChoice = PublishChoice;
        _applied = HandleSettings.None;
        topology.Resource.Handle = this;
    }

    public RedisResource Resource => _redis.Resource;

    private RedisTopologyResource Topology => _topology.Resource;

    private IResourceAnnotation? PublishChoice => Resource.Annotations.OfType<ManifestPublishingCallbackAnnotation>().LastOrDefault();

    /// <summary>Gets the annotations that were added by the AppHost's code rather than by <c>AddRedis</c>.</summary>
    private IResourceAnnotation[] UserAnnotations => [.. Resource.Annotations.Where(annotation => !_builtIn.Contains(annotation))];

    /// <summary>Returns the resource itself if it is a topology, the topology that it represents, or null if there is none.</summary>
    public static RedisTopologyResource? GetTopology(IResource resource) =>
        resource as RedisTopologyResource ?? resource.Annotations.OfType<RedisHandle>().FirstOrDefault()?.Topology;

    /// <summary>Replaces an <c>AddRedis</c> resource with a topology of the same name.</summary>
    /// <exception cref="DistributedApplicationException">The resource is already a topology or isn't in the application model.</exception>
    public static IResourceBuilder<RedisResource> Upgrade<T>(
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
        topology.Resource.UpgradedFrom = redis.Resource;
        var handle = new RedisHandle(redis, topology, defaults);
        topology.Resource.PasswordParameter = redis.Resource.PasswordParameter;
        handle.ApplyChanges();
        configure?.Invoke(topology);
        handle.SharePassword();
        return redis;
    }

    /// <summary>
    /// Replaces an <c>AddRedis</c> resource with a topology that has fault injection in run mode. In publish mode, the application model
    /// isn't changed.
    /// </summary>
    /// <inheritdoc cref="Upgrade" path="/exception"/>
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

        return Upgrade(redis, add, topology =>
        {
            LocalTopologies.Add(redis.Resource);
            topology.WithFaultInjection();
            configure?.Invoke(topology);
        });
    }

    /// <summary>
    /// Creates a <see cref="RedisResource"/> handle for a topology that was added directly rather than converted from <c>AddRedis</c>.
    /// </summary>
    public static RedisHandle Create(IResourceBuilder<RedisTopologyResource> topology)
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

        var handle = new RedisHandle(redis, topology, RedisDefaults.Read(redis.Resource));
        handle._applied = HandleSettings.Read(redis, handle.UserAnnotations);
        handle.SharePassword();
        return handle;
    }

    /// <summary>
    /// Applies the settings that have changed on the <see cref="RedisResource"/> to the topology, so that the most recent configuration
    /// call takes precedence.
    /// </summary>
    /// <exception cref="DistributedApplicationException">The topology doesn't support one of the settings.</exception>
    public void ApplyChanges()
    {
        // Prevent recursion: applying a setting calls the topology's extension methods, which call this method.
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
        try
        {
            current.ApplyTo(_topology, _hasOwnStorage ? _applied with { Data = current.Data } : _applied);
        }
        finally
        {
            _isApplying = false;
        }

        _applied = current;
        SharePassword();
    }

    /// <summary>Records that a method such as <c>WithDataVolume</c> was called on the topology.</summary>
    /// <remarks>
    /// This is how the user of a <c>RunAs...</c> method skips the import, because the resource must keep its own storage for publishing.
    /// </remarks>
    public void OnStorageConfigured() => _hasOwnStorage |= !_isApplying && LocalTopologies.Contains(Resource);

    /// <summary>
    /// Applies all remaining configuration from the <see cref="RedisResource"/> to the topology and redirects references in the model to
    /// the topology.
    /// </summary>
    /// <exception cref="DistributedApplicationException">A configuration call has no equivalent on a topology.</exception>
    public async Task CompleteAsync(DistributedApplicationModel model, ILogger logger, CancellationToken cancellationToken)
    {
        var context = _redis.ApplicationBuilder.ExecutionContext;
        ApplyChanges();
        var acceptsNewNodes = Topology.Publication?.HasOwnServersOnAzure is not null || PublishChoice != _earlierPublishChoice;
        await HandleArguments.ApplyAsync(Resource, _topology, cancellationToken).ConfigureAwait(false);
        await new AnnotationTransfer(Resource, _defaults, _topology, logger).RunAsync(UserAnnotations).ConfigureAwait(false);
        HandleReferences.Redirect(model, Resource, Topology, context);
        if (Topology is { UpgradedFrom: not null, Publication: { Existing: null } } && !acceptsNewNodes && _applied.Data is { } data)
        {
            throw data.NotPublishable(Topology.Name);
        }
    }

    /// <summary>
    /// Imports the data that the resource stored before it was converted to a topology. The nodes must already have been created.
    /// </summary>
    public void ImportData(ILogger logger)
    {
        if (_hasOwnStorage && _applied.Data is { } skipped)
        {
            HostingLog.ImportSkipped(logger, Topology.Name, skipped, "the topology has its own storage");
        }
        else if (Topology.UpgradedFrom is not null && _applied.Data is { } data)
        {
            new DataImport(Topology, data, _applied.Image!, logger).Run();
        }
        else if (Topology is { UpgradedFrom: not null, Plan.SavedState: null } && NodeLifetime.IsPersistent(Resource))
        {
            HostingLog.ContainerNotImported(logger, Topology.Name);
        }
    }

    /// <summary>
    /// Adds the topology's connection properties to the <see cref="RedisResource"/>. They are inserted first so that
    /// <c>WithConnectionProperty</c> can override them.
    /// </summary>
    public void AddConnectionProperties()
    {
        foreach (var (index, property) in Topology.PropertiesForHandle().Index())
        {
            Resource.Annotations.Insert(index, new ConnectionPropertyAnnotation(property.Key, property.Value));
        }
    }

    private static void ThrowIfNotConvertible(IResourceBuilder<RedisResource> redis)
    {
        var name = redis.Resource.Name;
        if (GetTopology(redis.Resource) is not null || LocalTopologies.Contains(redis.Resource))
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

    private void SharePassword()
    {
        var password = Topology.PasswordParameter;
        _redis.WithPassword(password is null ? null : _redis.ApplicationBuilder.CreateResourceBuilder(password));
        _applied = _applied with { Password = password };
    }
}
