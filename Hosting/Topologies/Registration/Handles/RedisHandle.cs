using RedisTopologies.Hosting.Model;

namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>Links an Aspire <see cref="RedisResource"/> to the topology that replaces it in the application model.</summary>
/// <remarks>
/// The resource is removed from the model and acts as a handle for the topology. References to it resolve to the topology, and its
/// configuration is copied to the topology, whether the calls are made before or after the conversion.
/// </remarks>
internal sealed class RedisHandle : IResourceAnnotation, IRedisLink
{
    private readonly IResourceBuilder<RedisResource> _redis;
    private readonly HashSet<IResourceAnnotation> _builtIn;

    /// <summary>
    /// The annotation added by a call such as <c>PublishAsContainer</c> before the resource was converted to a topology, or null.
    /// </summary>
    private readonly IResourceAnnotation? _earlierPublishChoice;

    public RedisHandle(
        IResourceBuilder<RedisResource> redis, IResourceBuilder<RedisTopologyResource> topology, RedisDefaults defaults, bool isReplaced)
    {
        (_redis, TopologyBuilder, Defaults, IsReplaced) = (redis, topology, defaults, isReplaced);
        if (!redis.Resource.HasAnnotationOfType<ConnectionStringRedirectAnnotation>())
        {
            redis.WithConnectionStringRedirection(topology.Resource);
        }

        redis.WithAnnotation(this);
        _builtIn = [.. defaults.FindBuiltIn(redis.Resource), this];
        _earlierPublishChoice = PublishChoice;
        Copied = isReplaced ? HandleSettings.None : HandleSettings.Read(redis, UserAnnotations);
    }

    public RedisResource Resource => _redis.Resource;

    public bool IsReplaced { get; }

    public IResourceBuilder<RedisTopologyResource> TopologyBuilder { get; }

    public RedisDefaults Defaults { get; }

    /// <summary>Gets the settings of the resource as they were last copied to the topology.</summary>
    public HandleSettings Copied { get; private set; }

    /// <summary>Gets a value indicating whether a call such as <c>PublishAsContainer</c> was made after the conversion.</summary>
    public bool HasNewPublishChoice => PublishChoice != _earlierPublishChoice;

    /// <summary>Gets a value indicating whether the callback of a <c>RunAs...</c> method configured storage for the topology.</summary>
    /// <remarks>In that case, the resource's data isn't imported, and its storage is used only for publishing.</remarks>
    public bool SkipsStorage => Topology.Settings.HasOwnStorage && LocalTopologies.Contains(Resource);

    /// <summary>Gets the annotations that were added by the AppHost's code rather than by <c>AddRedis</c>.</summary>
    public IResourceAnnotation[] UserAnnotations => [.. Resource.Annotations.Where(annotation => !_builtIn.Contains(annotation))];

    private RedisTopologyResource Topology => TopologyBuilder.Resource;

    private IResourceAnnotation? PublishChoice => Resource.Annotations.OfType<ManifestPublishingCallbackAnnotation>().LastOrDefault();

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
        var hasChanged = current with { Password = Copied.Password } != Copied;
        if (hasChanged && Topology.NodesInModel?.Plan is not null)
        {
            throw new DistributedApplicationException(
                $"The image, port, data, lifetime or TLS of {Topology.Name} changed after its nodes were read. "
                + "Move that call before the first use of DataNodes, Sentinels or Nodes.");
        }

        current.CopyTo(Topology, SkipsStorage ? Copied with { Data = current.Data } : Copied, _redis.ApplicationBuilder);
        Copied = current;
        SharePassword();
        if (hasChanged)
        {
            Topology.NodesInModel?.Reset();
        }
    }

    /// <summary>Copies the topology's password to the <see cref="RedisResource"/>, which uses it in its URI.</summary>
    public void SharePassword()
    {
        var password = Topology.PasswordParameter;
        _redis.WithPassword(password is null ? null : _redis.ApplicationBuilder.CreateResourceBuilder(password));
        Copied = Copied with { Password = password };
    }
}

internal static class TopologyHandle
{
    extension(RedisTopologyResource topology)
    {
        /// <summary>Gets the handle of the topology, or null if no <see cref="RedisResource"/> represents it.</summary>
        public RedisHandle? Handle => (RedisHandle?)topology.Link;
    }
}
