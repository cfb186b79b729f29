using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting;
using RedisTopologies.Hosting.Dashboard.Tools;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.LocalMachine;
using RedisTopologies.Hosting.Publishing;

namespace Aspire.Hosting;

/// <summary>Provides extension methods for adding data browsing tools to a Redis topology.</summary>
/// <remarks>
/// The tools run only as containers. If no container runtime is available, they are skipped and a message is written to the AppHost log.
/// </remarks>
public static class RedisTopologyToolExtensions
{
    /// <summary>
    /// Adds a RedisInsight container that is preconfigured with the data nodes of the topology. Multiple topologies share one container.
    /// </summary>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="configureContainer">A callback that configures the RedisInsight container resource.</param>
    /// <param name="containerName">The name of the container resource. Defaults to <c>redis-insight</c>.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<T> WithRedisInsight<T>(
        this IResourceBuilder<T> builder,
        Action<IResourceBuilder<RedisTopologyToolResource>>? configureContainer = null,
        string? containerName = null)
        where T : RedisTopologyResource =>
        With(
            builder,
            containerName ?? "redis-insight",
            new ContainerTool(DefaultRegistry.RedisInsightImage, "3.4", 5540, ToolConnections.ConfigureRedisInsight),
            configureContainer);

    /// <summary>
    /// Adds a Redis Commander container that is preconfigured with the data nodes of the topology. Multiple topologies share one container.
    /// </summary>
    /// <remarks>Redis Commander uses colons as separators in its server list, so the password should not contain a colon.</remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="configureContainer">A callback that configures the Redis Commander container resource.</param>
    /// <param name="containerName">The name of the container resource. Defaults to <c>redis-commander</c>.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<T> WithRedisCommander<T>(
        this IResourceBuilder<T> builder,
        Action<IResourceBuilder<RedisTopologyToolResource>>? configureContainer = null,
        string? containerName = null)
        where T : RedisTopologyResource =>
        With(
            builder,
            containerName ?? "redis-commander",
            new ContainerTool(DefaultRegistry.RedisCommanderImage, "latest", 8081, ToolConnections.ConfigureRedisCommander),
            configureContainer);

    /// <summary>Configures the host port on which the tool is exposed.</summary>
    /// <param name="builder">The tool resource builder.</param>
    /// <param name="port">The port to bind on the host, or <see langword="null"/> to use a random port.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport("withToolHostPort", MethodName = "withHostPort")]
    public static IResourceBuilder<RedisTopologyToolResource> WithHostPort(
        this IResourceBuilder<RedisTopologyToolResource> builder, int? port)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.WithEndpoint(RedisTopologyToolResource.EndpointName, endpoint => endpoint.Port = port);
    }

    private static IResourceBuilder<T> With<T>(
        IResourceBuilder<T> topology, string name, ContainerTool tool, Action<IResourceBuilder<RedisTopologyToolResource>>? configure)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(topology);
        var application = topology.ApplicationBuilder;
        if (application.ExecutionContext.IsPublishMode)
        {
            topology.Resource.Publication!.Omissions.Tools.Add(name);
            return topology;
        }

        var container = application.Resources.OfType<RedisTopologyToolResource>().FirstOrDefault(one => one.Name == name) is { } existing
            ? application.CreateResourceBuilder(existing)
            : Add(application, name, tool);
        container.Resource.Topologies.Add(topology.Resource);
        container.WithRelationship(topology.Resource, "Browses");
        configure?.Invoke(container);
        return topology;
    }

    private static IResourceBuilder<RedisTopologyToolResource> Add(
        IDistributedApplicationBuilder application, string name, ContainerTool tool)
    {
        var container = application.AddResource(new RedisTopologyToolResource(name))
            .WithAnnotation(new ToolConnectionAnnotation(tool.Configure))
            .WithImage(tool.Image, tool.Tag)
            .WithHttpEndpoint(targetPort: tool.Port, name: RedisTopologyToolResource.EndpointName);
        application.OnBeforeStart((starting, _) =>
        {
            // Set the registry only now, so that it isn't combined with an image that the AppHost has chosen.
            DefaultRegistry.Apply(container.Resource);
            if (Machine.ContainerRuntime.Error is { } problem)
            {
                application.Resources.Remove(container.Resource);
                HostingLog.ToolLeftOut(
                    starting.Services.GetRequiredService<ILoggerFactory>().CreateLogger(HostingLog.Category), name, problem);
            }

            return Task.CompletedTask;
        });
        return container;
    }

    /// <summary>Describes the container of a data browsing tool.</summary>
    /// <param name="Image">The image name.</param>
    /// <param name="Tag">The image tag.</param>
    /// <param name="Port">The port on which the tool listens inside its container.</param>
    /// <param name="Configure">Adds the servers to the container's environment variables.</param>
    private sealed record ContainerTool(
        string Image, string Tag, int Port, Action<IDictionary<string, object>, IEnumerable<TopologyPlan>> Configure);
}
