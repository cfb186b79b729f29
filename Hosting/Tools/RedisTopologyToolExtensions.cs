using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting;
using RedisTopologies.Hosting.Runtime;
using RedisTopologies.Hosting.Tools;

namespace Aspire.Hosting;

/// <summary>Adds tools to topologies in which people browse their data.</summary>
/// <remarks>
/// They run as containers only. Where no container runtime answers, they are left out, and one line of the AppHost's log says so.
/// </remarks>
public static class RedisTopologyToolExtensions
{
    /// <summary>Adds RedisInsight, which knows all servers of the topology. Topologies share one.</summary>
    /// <param name="builder">The topology.</param>
    /// <param name="configureContainer">Configures the container.</param>
    /// <param name="containerName">The name of the resource, where <c>redis-insight</c> is taken.</param>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<T> WithRedisInsight<T>(
        this IResourceBuilder<T> builder,
        Action<IResourceBuilder<RedisTopologyToolResource>>? configureContainer = null,
        string? containerName = null)
        where T : RedisTopologyResource =>
        With(
            builder,
            containerName ?? "redis-insight",
            new ContainerTool("redis/redisinsight", "3.4", 5540, ToolConnections.OfRedisInsight),
            configureContainer);

    /// <summary>Adds Redis Commander, which knows all servers of the topology. Topologies share one.</summary>
    /// <remarks>It reads the servers from a list whose fields are parted by colons, so that a password should have none.</remarks>
    /// <param name="builder">The topology.</param>
    /// <param name="configureContainer">Configures the container.</param>
    /// <param name="containerName">The name of the resource, where <c>redis-commander</c> is taken.</param>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<T> WithRedisCommander<T>(
        this IResourceBuilder<T> builder,
        Action<IResourceBuilder<RedisTopologyToolResource>>? configureContainer = null,
        string? containerName = null)
        where T : RedisTopologyResource =>
        With(
            builder,
            containerName ?? "redis-commander",
            new ContainerTool("rediscommander/redis-commander", "latest", 8081, ToolConnections.OfRedisCommander),
            configureContainer);

    /// <summary>Sets the port of this machine at which the tool is reached; null for a free one.</summary>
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
            .WithImage(tool.Image, tool.Tag)
            .WithHttpEndpoint(targetPort: tool.Port, name: RedisTopologyToolResource.EndpointName);
        container.WithEnvironment(context => tool.Describe(context.EnvironmentVariables, container.Resource.Topologies));
        application.OnBeforeStart((starting, _) =>
        {
            if (Machine.ContainerRuntime.Problem is { } problem)
            {
                application.Resources.Remove(container.Resource);
                HostingLog.ToolLeftOut(
                    starting.Services.GetRequiredService<ILoggerFactory>().CreateLogger(HostingLog.Category), name, problem);
            }

            return Task.CompletedTask;
        });
        return container;
    }

    /// <summary>A tool as a container.</summary>
    /// <param name="Image">The image's name.</param>
    /// <param name="Tag">The image's tag.</param>
    /// <param name="Port">The port on which the tool listens in its container.</param>
    /// <param name="Describe">Writes the servers into the variables of the container.</param>
    private sealed record ContainerTool(
        string Image, string Tag, int Port, Action<IDictionary<string, object>, IEnumerable<RedisTopologyResource>> Describe);
}
