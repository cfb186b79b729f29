using Aspire.Hosting.Eventing;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Handles;

/// <summary>Links an Aspire <see cref="RedisResource"/> to the topology that replaces it in the application model.</summary>
/// <remarks>
/// The resource is removed from the model and acts as a handle for the topology. References to it resolve to the topology, and its
/// configuration is copied to the topology, whether the calls are made before or after the conversion.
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

    public RedisHandle(
        IResourceBuilder<RedisResource> redis, IResourceBuilder<RedisTopologyResource> topology, RedisDefaults defaults, bool isReplaced)
    {
        (_redis, _topology, _defaults, IsReplaced) = (redis, topology, defaults, isReplaced);
        if (!redis.Resource.HasAnnotationOfType<ConnectionStringRedirectAnnotation>())
        {
            redis.WithConnectionStringRedirection(topology.Resource);
        }

        redis.WithAnnotation(this);
        _builtIn = [.. defaults.FindBuiltIn(redis.Resource), this];
        _earlierPublishChoice = PublishChoice;
        _applied = isReplaced ? HandleSettings.None : HandleSettings.Read(redis, UserAnnotations);
    }

    public RedisResource Resource => _redis.Resource;

    /// <summary>Gets a value indicating whether the AppHost added the resource, rather than getting it from <c>AsRedis</c>.</summary>
    public bool IsReplaced { get; }

    private RedisTopologyResource Topology => _topology.Resource;

    /// <summary>Gets a value indicating whether the topology of a <c>RunAs...</c> method was given its own storage.</summary>
    /// <remarks>This is how a user skips the import, because the resource must keep its own storage for publishing.</remarks>
    private bool SkipsStorage => Topology.Settings.HasOwnStorage && LocalTopologies.Contains(Resource);

    private IResourceAnnotation? PublishChoice => Resource.Annotations.OfType<ManifestPublishingCallbackAnnotation>().LastOrDefault();

    /// <summary>Gets the annotations that were added by the AppHost's code rather than by <c>AddRedis</c>.</summary>
    private IResourceAnnotation[] UserAnnotations => [.. Resource.Annotations.Where(annotation => !_builtIn.Contains(annotation))];

    /// <summary>Returns the resource itself if it is a topology, the topology that it represents, or null if there is none.</summary>
    public static RedisTopologyResource? GetTopology(IResource resource) =>
        resource as RedisTopologyResource ?? resource.Annotations.OfType<RedisHandle>().FirstOrDefault()?.Topology;

    /// <summary>
    /// Copies the settings that have changed on the <see cref="RedisResource"/> to the topology. Aspire doesn't report such changes, so
    /// this is called before each change to the topology, which lets the most recent call take precedence.
    /// </summary>
    /// <exception cref="DistributedApplicationException">The topology doesn't support one of the settings.</exception>
    public void CopySettings()
    {
        var current = HandleSettings.Read(_redis, UserAnnotations);
        var hasChanged = current with { Password = _applied.Password } != _applied;
        if (hasChanged && Topology.NodesInModel?.Plan is not null)
        {
            throw new DistributedApplicationException(
                $"The image, port, data, lifetime or TLS of {Topology.Name} changed after its nodes were read. "
                + "Move that call before the first use of DataNodes, Sentinels or Nodes.");
        }

        current.CopyTo(Topology, SkipsStorage ? _applied with { Data = current.Data } : _applied, _redis.ApplicationBuilder);
        _applied = current;
        SharePassword();
        if (hasChanged)
        {
            Topology.NodesInModel?.Reset();
        }
    }

    /// <summary>
    /// Applies all remaining configuration from the <see cref="RedisResource"/> to the topology and redirects references in the model to
    /// the topology.
    /// </summary>
    /// <exception cref="DistributedApplicationException">A configuration call has no equivalent on a topology.</exception>
    public async Task CompleteAsync(DistributedApplicationModel model, ILogger logger, CancellationToken cancellationToken)
    {
        var context = _redis.ApplicationBuilder.ExecutionContext;
        CopySettings();
        var acceptsNewNodes = Topology.Publication?.HasOwnServersOnAzure is not null || PublishChoice != _earlierPublishChoice;
        await HandleArguments.ApplyAsync(Resource, _topology, cancellationToken).ConfigureAwait(false);
        await new AnnotationTransfer(Resource, _defaults, _topology, logger).RunAsync(UserAnnotations).ConfigureAwait(false);
        HandleReferences.Redirect(model, Resource, Topology, context);
        if (IsReplaced && Topology.Publication is { Existing: null } && !acceptsNewNodes && _applied.Data is { } data)
        {
            throw data.NotPublishable(Topology.Name);
        }
    }

    /// <summary>Imports the data that the resource stored before it was converted to a topology.</summary>
    public void ImportData(TopologyPlan plan, ILogger logger)
    {
        if (SkipsStorage && _applied.Data is { } skipped)
        {
            HostingLog.ImportSkipped(logger, Topology.Name, skipped, "the topology has its own storage");
        }
        else if (IsReplaced && _applied.Data is { } data)
        {
            new DataImport(plan, data, _applied.Image!, logger).Run();
        }
        else if (IsReplaced && plan.SavedState is null && NodeLifetime.IsPersistent(Resource))
        {
            HostingLog.ContainerNotImported(logger, Topology.Name);
        }
    }

    /// <summary>Gives the <see cref="RedisResource"/> the topology's connection properties and events.</summary>
    public void Connect(IDistributedApplicationEventing eventing)
    {
        // Insert the properties first, so that WithConnectionProperty can override them.
        foreach (var (index, property) in ConnectionExpressions.PropertiesForHandle(Topology).Index())
        {
            Resource.Annotations.Insert(index, new ConnectionPropertyAnnotation(property.Key, property.Value));
        }

        HandleEvents.Forward(eventing, Topology, Resource);
    }

    /// <summary>Gives the <see cref="RedisResource"/> the topology's password, which Aspire's expressions for it contain.</summary>
    public void SharePassword()
    {
        var password = Topology.PasswordParameter;
        _redis.WithPassword(password is null ? null : _redis.ApplicationBuilder.CreateResourceBuilder(password));
        _applied = _applied with { Password = password };
    }
}
