namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>Describes what <c>AddRedis</c> itself configures, which depends on the Aspire version.</summary>
/// <param name="Entrypoint">The entrypoint of the container.</param>
/// <param name="Annotations">The annotations of a resource that has just been added.</param>
internal sealed record RedisDefaults(string? Entrypoint, IReadOnlyList<IResourceAnnotation> Annotations)
{
    /// <summary>Reads the defaults from a resource that hasn't been configured since <c>AddRedis</c> returned it.</summary>
    public static RedisDefaults Read(RedisResource redis) => new(redis.Entrypoint, [.. redis.Annotations]);

    /// <summary>Calls <c>AddRedis</c>, reads the defaults, and removes the resources and services that the call added.</summary>
    /// <param name="application">The application builder.</param>
    /// <param name="name">A resource name that isn't in use.</param>
    public static RedisDefaults Probe(IDistributedApplicationBuilder application, string name)
    {
        var (resources, services) = (application.Resources.Count, application.Services.Count);
        var password = application.CreateResourceBuilder(new ParameterResource("none", _ => string.Empty));
        var defaults = Read(application.AddRedis(name, password: password).Resource);
        Truncate(application.Resources, resources);
        Truncate(application.Services, services);
        return defaults;
    }

    /// <summary>Returns the annotations of a resource that <c>AddRedis</c> itself added and that don't apply to a topology.</summary>
    /// <remarks>
    /// The annotations of <c>AddRedis</c> come before others of the same type. The icon and certificate trust annotations are also matched
    /// by content because later calls replace them.
    /// </remarks>
    public IEnumerable<IResourceAnnotation> FindBuiltIn(RedisResource redis) => Annotations
        .Where(annotation => annotation is HealthCheckAnnotation or ResourceIconAnnotation
            || AnnotationRules.Find(annotation).Target is not (AnnotationTarget.Topology or AnnotationTarget.Settings))
        .GroupBy(annotation => annotation.GetType())
        .SelectMany(defaults => redis.Annotations
            .Where(annotation => defaults.Any(builtIn => Matches(annotation, builtIn)))
            .Take(defaults.Count()));

    private static bool Matches(IResourceAnnotation annotation, IResourceAnnotation builtIn) => (annotation, builtIn) switch
    {
        (ResourceIconAnnotation first, ResourceIconAnnotation second) => first.IconName == second.IconName,
        (CertificateTrustConfigurationCallbackAnnotation first, CertificateTrustConfigurationCallbackAnnotation second) =>
            first.Callback.Method == second.Callback.Method,
        _ => annotation.GetType() == builtIn.GetType(),
    };

    private static void Truncate<T>(IList<T> list, int count)
    {
        while (list.Count > count)
        {
            list.RemoveAt(list.Count - 1);
        }
    }
}
