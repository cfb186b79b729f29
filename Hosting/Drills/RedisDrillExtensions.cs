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

    private static IResourceBuilder<T> Add<T>(IResourceBuilder<T> builder, Action<DrillOptions> configure)
        where T : IResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);
        CommandRegistration.AddIfRequested(builder.ApplicationBuilder);
        return builder.ApplicationBuilder.ExecutionContext.IsRunMode ? builder.WithAnnotation(new DrillAnnotation(configure)) : builder;
    }
}
