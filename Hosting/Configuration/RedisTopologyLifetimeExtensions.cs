using System.Diagnostics.CodeAnalysis;
using RedisTopologies.Hosting.Configuration;

/// <summary>Sets how long the nodes of a Redis topology run.</summary>
/// <remarks>
/// Aspire has methods with the same names that compile on every resource but throw for a topology. This class is in the global namespace
/// because the compiler then prefers its methods to Aspire's. In <c>Aspire.Hosting</c>, the calls would be ambiguous.
/// </remarks>
[SuppressMessage("Design", "CA1050:Declare types in namespaces", Justification = "See the remarks.")]
[SuppressMessage("Design", "MA0047:Declare types in namespaces", Justification = "See the remarks.")]
[SuppressMessage("Design", "RCS1110:Declare type inside namespace", Justification = "See the remarks.")]
public static class RedisTopologyLifetimeExtensions
{
    /// <summary>
    /// Keeps the nodes running after the AppHost exits. The next run attaches to them. Unless the topology has a data directory, its data
    /// is stored as with <c>WithDataVolume()</c>.
    /// </summary>
    /// <param name="builder">The topology.</param>
    [AspireExportIgnore(Reason = "Aspire's export with the same name takes precedence. Use withLifetime.")]
    public static IResourceBuilder<T> WithPersistentLifetime<T>(this IResourceBuilder<T> builder)
        where T : RedisTopologyResource => With(builder, NodeLifetime.Of(isPersistent: true));

    /// <summary>Stops the nodes when the AppHost exits. This is the default.</summary>
    /// <param name="builder">The topology.</param>
    [AspireExportIgnore(Reason = "Aspire's export with the same name takes precedence. Use withLifetime.")]
    public static IResourceBuilder<T> WithSessionLifetime<T>(this IResourceBuilder<T> builder)
        where T : RedisTopologyResource => With(builder, NodeLifetime.Of(isPersistent: false));

    /// <summary>Sets the lifetime of the nodes, whether they run as containers or as processes.</summary>
    /// <param name="builder">The topology.</param>
    /// <param name="lifetime">The lifetime.</param>
    [AspireExport]
    public static IResourceBuilder<T> WithLifetime<T>(this IResourceBuilder<T> builder, ContainerLifetime lifetime)
        where T : RedisTopologyResource => With(builder, NodeLifetime.Of(lifetime == ContainerLifetime.Persistent));

    /// <summary>Gives the nodes the same lifetime as another resource.</summary>
    /// <param name="builder">The topology.</param>
    /// <param name="sourceBuilder">The resource whose lifetime to use.</param>
    [AspireExportIgnore(Reason = "Two type parameters can't be exported.")]
    public static IResourceBuilder<T> WithLifetimeOf<T, TSource>(this IResourceBuilder<T> builder, IResourceBuilder<TSource> sourceBuilder)
        where T : RedisTopologyResource
        where TSource : IResource
    {
        ArgumentNullException.ThrowIfNull(sourceBuilder);
        return With(builder, NodeLifetime.SameAs(sourceBuilder.Resource));
    }

    private static IResourceBuilder<T> With<T>(IResourceBuilder<T> builder, IResourceAnnotation lifetime)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.Handle?.ApplyChanges();
        builder.Resource.Annotations.Add(lifetime);
        builder.Resource.NodesInModel?.Reset();
        return builder;
    }
}
