using RedisTopologies.Hosting.Handles;
using RedisTopologies.Hosting.Runtime;

namespace Aspire.Hosting;

/// <content>Adds Raft groups.</content>
public static partial class RedisTopologyBuilderExtensions
{
    /// <summary>
    /// Adds a Raft group: RaftNode servers that agree on every write by majority and elect a leader by themselves. The nodes are processes
    /// of the RaftNode that comes with this package, or of what <see cref="RedisTopologySettingsExtensions.WithExecutable"/> says;
    /// containers where there is an image of it (<see cref="RedisTopologySettingsExtensions.WithImage"/>).
    /// </summary>
    /// <param name="builder">The application's builder.</param>
    /// <param name="name">The name of the topology; its nodes are named <c>{name}-1</c> and so on.</param>
    /// <param name="nodes">The number of nodes, at least 1. Three are the fewest that survive the loss of one.</param>
    /// <param name="spareNodes">
    /// The number of further nodes, which do not start with the application. The command <c>add-node</c> starts the next one and has it
    /// join.
    /// </param>
    [AspireExport]
    public static IResourceBuilder<RedisRaftResource> AddRedisRaft(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int nodes = 3, int spareNodes = 0)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(nodes);
        ArgumentOutOfRangeException.ThrowIfNegative(spareNodes);
        var group = new RedisRaftResource(name, nodes, spareNodes);
        RaftNodeServer.RunIn(group.Settings);
        group.SecretParameter = ParameterResourceBuilderExtensions.CreateDefaultPasswordParameter(
            builder, $"{name}-raft-secret", special: false);
        return Add(builder, group);
    }

    /// <summary>
    /// Runs an <c>AddRedis</c> resource as a Raft group of RaftNode servers, which loses no acknowledged write in a failover.
    /// </summary>
    /// <param name="builder">The resource that <c>AddRedis</c> returned.</param>
    /// <param name="configure">An optional callback that configures the topology.</param>
    /// <param name="nodes">The number of nodes. At least three are needed to tolerate the loss of one.</param>
    /// <param name="spareNodes">The number of additional nodes that the <c>add-node</c> command can start.</param>
    /// <returns>The same builder. References to it and calls on it apply to the topology, whether they come before or after.</returns>
    /// <exception cref="DistributedApplicationException">The resource is already a topology.</exception>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<RedisResource> WithRaft(
        this IResourceBuilder<RedisResource> builder,
        Action<IResourceBuilder<RedisRaftResource>>? configure = null,
        int nodes = 3,
        int spareNodes = 0) =>
        RedisHandle.Upgrade(builder, (application, name) => application.AddRedisRaft(name, nodes, spareNodes), configure);
}
