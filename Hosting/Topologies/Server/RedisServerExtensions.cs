using RedisTopologies.Hosting.Drills.CommandLine;
using RedisTopologies.Hosting.Planning.LocalMachine;
using RedisTopologies.Hosting.Topologies.Registration;
using RedisTopologies.Hosting.Topologies.Registration.Handles;

namespace Aspire.Hosting;

/// <summary><content>Contains the methods that add standalone servers.</content></summary>
public static partial class RedisTopologyBuilderExtensions
{
    /// <summary>
    /// Adds a standalone Redis server that runs as a container or a process, like the nodes of the other topologies. Call
    /// <see cref="RedisTopologySettingsExtensions.WithValkeyImage"/> to use Valkey instead.
    /// </summary>
    /// <param name="builder">The distributed application builder.</param>
    /// <param name="name">The name of the resource. Its only node is named <c>{name}-1</c>.</param>
    [AspireExport]
    public static IResourceBuilder<RedisServerResource> AddRedisServer(
        this IDistributedApplicationBuilder builder, [ResourceName] string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return TopologyRegistration.Add(builder, new RedisServerResource(name));
    }

    /// <summary>
    /// Routes all traffic to an <c>AddRedis</c> resource through a relay in the AppHost, and adds the <c>drill</c> command and the commands
    /// that inject faults. The server runs as a container, or as a process if no container engine is available.
    /// </summary>
    /// <remarks>
    /// This method doesn't change what is published. To run a topology, call a method such as <c>RunAsSentinel</c> before this one.
    /// </remarks>
    /// <param name="builder">The resource builder that <c>AddRedis</c> returned.</param>
    /// <returns>The same builder.</returns>
    [AspireExport("withRedisFaultInjection", MethodName = "withFaultInjection")]
    public static IResourceBuilder<RedisResource> WithFaultInjection(this IResourceBuilder<RedisResource> builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        CommandRegistration.AddIfRequested(builder.ApplicationBuilder);
        if (RedisHandle.GetTopology(builder.Resource) is not null)
        {
            builder.AsTopology().WithFaultInjection();
            return builder;
        }

        return LocalTopologies.Contains(builder.Resource)
            ? builder
            : RedisConversion.RunAs(builder, new RedisServerResource(builder.Resource.Name), configure: null);
    }

    /// <summary>
    /// Adds a standalone RaftNode server that runs as a process. The server uses the RaftNode executable that ships with this package,
    /// unless you call <see cref="RedisTopologySettingsExtensions.WithExecutable"/>.
    /// </summary>
    /// <param name="builder">The distributed application builder.</param>
    /// <param name="name">The name of the resource. Its only node is named <c>{name}-1</c>.</param>
    [AspireExport]
    public static IResourceBuilder<RaftNodeServerResource> AddRaftNodeServer(
        this IDistributedApplicationBuilder builder, [ResourceName] string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var server = new RaftNodeServerResource(name) { Settings = { Runtime = RedisRuntime.Process } };
        RaftNodeServer.Enable(server.Settings);
        return TopologyRegistration.Add(builder, server);
    }
}
