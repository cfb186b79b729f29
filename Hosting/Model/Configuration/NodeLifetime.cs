// Aspire's resource lifetime API is experimental. This is the only file that uses it.
#pragma warning disable ASPIREPERSISTENCE001

namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>
/// Gets and sets the lifetime of a topology. The lifetime is stored in Aspire's persistence annotation, which the nodes inherit.
/// </summary>
internal static class NodeLifetime
{
    /// <summary>The maximum number of chained <c>WithLifetimeOf</c> calls to follow. Aspire itself reports cycles.</summary>
    private const int MaxDepth = 32;

    /// <summary>Determines whether a resource keeps running after the AppHost exits.</summary>
    public static bool IsPersistent(IResource resource, int depth = 0) => GetAnnotation(resource) is PersistenceAnnotation lifetime
        && lifetime.Mode switch
        {
            PersistenceMode.Resource => depth < MaxDepth && lifetime.SourceResource is { } source && IsPersistent(source, depth + 1),
            var mode => mode != PersistenceMode.Session,
        };

    public static IResourceAnnotation? GetAnnotation(IResource resource) =>
        resource.Annotations.OfType<PersistenceAnnotation>().LastOrDefault();

    public static IResourceAnnotation CreateAnnotation(bool isPersistent) =>
        new PersistenceAnnotation { Mode = isPersistent ? PersistenceMode.Persistent : PersistenceMode.Session };

    public static IResourceAnnotation SameAs(IResource source) =>
        new PersistenceAnnotation { Mode = PersistenceMode.Resource, SourceResource = source };
}
