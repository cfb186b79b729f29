using RedisTopologies.Hosting.Runtime;

namespace Aspire.Hosting;

/// <content>Adds single servers.</content>
public static partial class RedisTopologyBuilderExtensions
{
    /// <summary>
    /// Adds a single Redis server, as a container or a process like the nodes of the other topologies;
    /// <see cref="RedisTopologySettingsExtensions.WithValkeyImage"/> makes it one of Valkey.
    /// </summary>
    /// <param name="builder">The application's builder.</param>
    /// <param name="name">The name of the resource; its one node is named <c>{name}-1</c>.</param>
    [AspireExport]
    public static IResourceBuilder<RedisServerResource> AddRedisServer(
        this IDistributedApplicationBuilder builder, [ResourceName] string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return Add(builder, new RedisServerResource(name));
    }

    /// <summary>
    /// Adds a single RaftNode server, as a process of the RaftNode that comes with this package, or of what
    /// <see cref="RedisTopologySettingsExtensions.WithExecutable"/> says.
    /// </summary>
    /// <param name="builder">The application's builder.</param>
    /// <param name="name">The name of the resource; its one node is named <c>{name}-1</c>.</param>
    [AspireExport]
    public static IResourceBuilder<RaftNodeServerResource> AddRaftNodeServer(
        this IDistributedApplicationBuilder builder, [ResourceName] string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var server = new RaftNodeServerResource(name) { Settings = { Runtime = RedisRuntime.Process } };
        RaftNodeServer.RunIn(server.Settings);
        return Add(builder, server);
    }
}
