using RedisTopologies;
using RedisTopologies.Hosting.Drills;
using RedisTopologies.Hosting.Drills.CommandLine;

namespace Aspire.Hosting;

/// <summary>Provides extension methods for configuring drills.</summary>
public static class RedisDrillExtensions
{
    private const string NotExported = "The options can't be exported. Pass them as arguments of the drill command instead.";

    /// <summary>Configures the drills of an <c>AddRedis</c> resource. Call <c>WithFaultInjection</c> to enable them.</summary>
    /// <remarks>This method doesn't change what is published.</remarks>
    /// <param name="builder">The resource builder.</param>
    /// <param name="configure">A callback that runs before each drill.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExportIgnore(Reason = NotExported)]
    public static IResourceBuilder<RedisResource> WithDrill(this IResourceBuilder<RedisResource> builder, Action<DrillOptions> configure) =>
        Add(builder, configure);

    /// <summary>Configures the drills of a topology. Call <c>WithFaultInjection</c> to enable them.</summary>
    /// <inheritdoc cref="WithDrill(IResourceBuilder{RedisResource}, Action{DrillOptions})" path="/*[not(self::summary)]"/>
    [AspireExportIgnore(Reason = NotExported)]
    public static IResourceBuilder<T> WithDrill<T>(this IResourceBuilder<T> builder, Action<DrillOptions> configure)
        where T : RedisTopologyResource => Add(builder, configure);

    /// <summary>Configures the drills of an <c>AddRedis</c> resource to compare two versions of an app side by side.</summary>
    /// <remarks>
    /// A drill starts both apps if they aren't running, and runs its scenarios in the order in which you list them. Use <c>WithDrill</c>
    /// to send both the same requests. A later call replaces an earlier one. This method doesn't change what is published.
    /// </remarks>
    /// <param name="builder">The resource builder.</param>
    /// <param name="original">The app without the change. It must reference the Redis resource.</param>
    /// <param name="changed">The app with the change. It must reference the Redis resource.</param>
    /// <param name="change">The code or setting that the second app adds, which reports display.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExportIgnore(Reason = "A comparison depends on the options of WithDrill, which can't be exported.")]
    public static IResourceBuilder<RedisResource> WithDrillComparison(
        this IResourceBuilder<RedisResource> builder,
        IResourceBuilder<IResource> original,
        IResourceBuilder<IResource> changed,
        string change)
    {
        ArgumentNullException.ThrowIfNull(original);
        ArgumentNullException.ThrowIfNull(changed);
        ArgumentException.ThrowIfNullOrWhiteSpace(change);
        var comparison = new DrillComparison(original.Resource.Name, changed.Resource.Name, change);
        return original.Resource == changed.Resource
            ? throw new ArgumentException("An app can't be compared with itself. Add it again under another name.", nameof(changed))
            : Add(builder, options => options.Comparison = comparison, comparison);
    }

    private static IResourceBuilder<T> Add<T>(
        IResourceBuilder<T> builder, Action<DrillOptions> configure, DrillComparison? comparison = null)
        where T : IResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);
        CommandRegistration.AddIfRequested(builder.ApplicationBuilder);
        return builder.ApplicationBuilder.ExecutionContext.IsRunMode
            ? builder.WithAnnotation(new DrillAnnotation(configure, comparison))
            : builder;
    }
}
