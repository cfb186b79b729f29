using RedisTopologies.Hosting.Planning.LocalMachine;
using RedisTopologies.Hosting.Topologies.Registration;

namespace Aspire.Hosting;

/// <summary><content>Contains the methods that add a Raft group.</content></summary>
public static partial class RedisTopologyBuilderExtensions
{
    /// <summary>
    /// Adds a Raft group of RaftNode servers to the application. The group commits each write on a majority of its nodes and elects a
    /// leader automatically.
    /// </summary>
    /// <remarks>
    /// By default, the nodes run as processes, using the RaftNode executable that ships with this package. Call
    /// <see cref="RedisTopologySettingsExtensions.WithExecutable"/> to use a different executable, or
    /// <see cref="RedisTopologySettingsExtensions.WithImage"/> to run the nodes as containers.
    /// </remarks>
    /// <param name="builder">The distributed application builder.</param>
    /// <param name="name">The name of the topology. Its nodes are named <c>{name}-1</c>, <c>{name}-2</c> and so on.</param>
    /// <param name="nodes">The number of nodes. Must be at least 1. At least three are needed to tolerate the loss of one.</param>
    /// <param name="spareNodes">
    /// The number of additional nodes that don't start with the application. The <c>add-node</c> command starts the next spare node and
    /// adds it to the group.
    /// </param>
    [AspireExport]
    public static IResourceBuilder<RedisRaftResource> AddRedisRaft(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int nodes = 3, int spareNodes = 0)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return TopologyRegistration.Add(builder, CreateRaft(builder, name, nodes, spareNodes));
    }

    /// <summary>
    /// Runs an <c>AddRedis</c> resource as a Raft group of RaftNode servers. A Raft group doesn't lose acknowledged writes during a
    /// failover.
    /// </summary>
    /// <param name="builder">The resource builder that <c>AddRedis</c> returned.</param>
    /// <param name="configure">An optional callback that configures the topology.</param>
    /// <param name="nodes">The number of nodes. At least three are needed to tolerate the loss of one.</param>
    /// <param name="spareNodes">The number of additional nodes that the <c>add-node</c> command can start.</param>
    /// <returns>The same builder. All references to it and calls on it, including earlier ones, apply to the topology.</returns>
    /// <exception cref="DistributedApplicationException">The resource is already a topology.</exception>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<RedisResource> WithRaft(
        this IResourceBuilder<RedisResource> builder,
        Action<IResourceBuilder<RedisRaftResource>>? configure = null,
        int nodes = 3,
        int spareNodes = 0)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var group = CreateRaft(builder.ApplicationBuilder, builder.Resource.Name, nodes, spareNodes);
        return RedisConversion.Convert(builder, group, configure);
    }

    /// <summary>
    /// Runs an <c>AddRedis</c> resource locally as a Raft group of RaftNode servers, with fault injection turned on.
    /// </summary>
    /// <remarks>Unlike <see cref="WithRaft"/>, this method doesn't change what is published.</remarks>
    /// <param name="builder">The resource builder that <c>AddRedis</c> returned.</param>
    /// <param name="configure">An optional callback that configures the topology. It isn't called in publish mode.</param>
    /// <param name="nodes">The number of nodes. At least three are needed to tolerate the loss of one.</param>
    /// <param name="spareNodes">The number of additional nodes that the <c>add-node</c> command can start.</param>
    /// <returns>The same builder. In run mode, all references to it and calls on it apply to the topology.</returns>
    /// <exception cref="DistributedApplicationException">The resource is already a topology.</exception>
    [AspireExport(RunSyncOnBackgroundThread = true)]
    public static IResourceBuilder<RedisResource> RunAsRaft(
        this IResourceBuilder<RedisResource> builder,
        Action<IResourceBuilder<RedisRaftResource>>? configure = null,
        int nodes = 3,
        int spareNodes = 0)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var group = CreateRaft(builder.ApplicationBuilder, builder.Resource.Name, nodes, spareNodes);
        return RedisConversion.RunAs(builder, group, configure);
    }

    private static RedisRaftResource CreateRaft(IDistributedApplicationBuilder builder, string name, int nodes, int spareNodes)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(nodes);
        ArgumentOutOfRangeException.ThrowIfNegative(spareNodes);
        var group = new RedisRaftResource(name, nodes, spareNodes);
        RaftNodeServer.Enable(group.Settings);
        group.SecretParameter = ParameterResourceBuilderExtensions.CreateDefaultPasswordParameter(
            builder, $"{name}-raft-secret", special: false);
        return group;
    }
}
