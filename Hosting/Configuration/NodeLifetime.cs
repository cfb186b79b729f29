// Aspire marks resource lifetimes as experimental. This is the only file that uses them.
#pragma warning disable ASPIREPERSISTENCE001

namespace RedisTopologies.Hosting.Configuration;

/// <summary>Reads and sets the lifetime of a topology. Aspire's own annotation stores it, and the nodes inherit that annotation.</summary>
internal static class NodeLifetime
{
    /// <summary>The longest chain of <c>WithLifetimeOf</c> calls that is followed. Aspire reports cycles.</summary>
    private const int MaxDepth = 32;

    /// <summary>Whether the resource keeps running after the AppHost exits.</summary>
    public static bool IsPersistent(IResource resource, int depth = 0) => AnnotationOf(resource) is PersistenceAnnotation lifetime
        && lifetime.Mode switch
        {
            PersistenceMode.Resource => depth < MaxDepth && lifetime.SourceResource is { } source && IsPersistent(source, depth + 1),
            var mode => mode != PersistenceMode.Session,
        };

    public static IResourceAnnotation? AnnotationOf(IResource resource) =>
        resource.Annotations.OfType<PersistenceAnnotation>().LastOrDefault();

    public static IResourceAnnotation Of(bool isPersistent) =>
        new PersistenceAnnotation { Mode = isPersistent ? PersistenceMode.Persistent : PersistenceMode.Session };

    public static IResourceAnnotation SameAs(IResource source) =>
        new PersistenceAnnotation { Mode = PersistenceMode.Resource, SourceResource = source };
}
