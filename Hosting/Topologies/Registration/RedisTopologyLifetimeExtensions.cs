using System.Diagnostics.CodeAnalysis;
using RedisTopologies.Hosting.Model.Configuration;

/// <summary>Provides extension methods for configuring the lifetime of the nodes of a Redis topology.</summary>
/// <remarks>
/// Aspire has methods with the same names that compile for any resource but throw for a topology. This class is in the global namespace so
/// that the compiler prefers its methods over Aspire's. In the <c>Aspire.Hosting</c> namespace, the calls would be ambiguous.
/// </remarks>
[SuppressMessage("Design", "CA1050:Declare types in namespaces", Justification = "See the remarks.")]
[SuppressMessage("Design", "MA0047:Declare types in namespaces", Justification = "See the remarks.")]
[SuppressMessage("Design", "RCS1110:Declare type inside namespace", Justification = "See the remarks.")]
public static class RedisTopologyLifetimeExtensions
{
    /// <summary>
    /// Keeps the nodes running after the AppHost exits so that the next run reuses them. Unless the topology has a data directory, its data
    /// is stored as if <c>WithDataVolume()</c> had been called.
    /// </summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExportIgnore(Reason = "Aspire's export with the same name takes precedence. Use withLifetime.")]
    public static IResourceBuilder<T> WithPersistentLifetime<T>(this IResourceBuilder<T> builder)
        where T : RedisTopologyResource => With(builder, NodeLifetime.CreateAnnotation(isPersistent: true));

    /// <summary>Stops the nodes when the AppHost exits. This is the default.</summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExportIgnore(Reason = "Aspire's export with the same name takes precedence. Use withLifetime.")]
    public static IResourceBuilder<T> WithSessionLifetime<T>(this IResourceBuilder<T> builder)
        where T : RedisTopologyResource => With(builder, NodeLifetime.CreateAnnotation(isPersistent: false));

    /// <summary>Sets the lifetime of the nodes. The setting applies to both container nodes and process nodes.</summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="lifetime">The lifetime of the nodes.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithLifetime<T>(this IResourceBuilder<T> builder, ContainerLifetime lifetime)
        where T : RedisTopologyResource => With(builder, NodeLifetime.CreateAnnotation(lifetime == ContainerLifetime.Persistent));

    /// <summary>Configures the nodes to have the same lifetime as another resource.</summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="sourceBuilder">The resource whose lifetime to use.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExportIgnore(Reason = "Two type parameters can't be exported.")]
    public static IResourceBuilder<T> WithLifetimeOf<T, TSource>(this IResourceBuilder<T> builder, IResourceBuilder<TSource> sourceBuilder)
        where T : RedisTopologyResource
        where TSource : IResource
    {
        ArgumentNullException.ThrowIfNull(sourceBuilder);
        return With(builder, NodeLifetime.SameAs(sourceBuilder.Resource));
    }

    private static IResourceBuilder<T> With<T>(IResourceBuilder<T> builder, IResourceAnnotation lifetime)
        where T : RedisTopologyResource => RedisTopologySettingsExtensions.Change(builder, _ => builder.Resource.Annotations.Add(lifetime));
}
