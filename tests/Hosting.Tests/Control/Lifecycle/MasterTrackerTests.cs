using Microsoft.Extensions.Logging.Abstractions;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Lifecycle;
using TestServers;

namespace Hosting.Tests.Control.Lifecycle;

public sealed class MasterTrackerTests
{
    private static readonly RedisEndpoint First = new("127.0.0.1", 1);
    private static readonly RedisEndpoint Second = new("127.0.0.1", 2);

    [Theory]
    [InlineData(RedisMode.MasterReplica, null)]
    [InlineData(RedisMode.Sentinel, "cache-2")]
    public void A_second_master_restarts_as_a_replica_only_in_a_Sentinel_topology(
        RedisMode mode, string? expectedMaster)
    {
        var builder = TestApplication.NewBuilder();
        var topology = mode == RedisMode.Sentinel
            ? EnsureNodes(builder.AddRedisSentinel("cache", replicas: 1).WithRuntime(RedisRuntime.Process).Resource)
            : EnsureNodes(builder.AddRedisReplication("cache", replicas: 1).WithRuntime(RedisRuntime.Process).Resource);
        var memory = new MasterTracker(topology.CreatePlan(), NullLogger.Instance, TimeProvider.System);

        memory.Record(
            new TopologyDescription(mode, TopologyHealth.Degraded, [], [Second], [], [Master(First), Master(Second)]),
            new Dictionary<RedisEndpoint, string> { [First] = "cache-1", [Second] = "cache-2" });

        Assert.Equal("cache-2", memory.Master);
        Assert.Equal(expectedMaster, memory.GetMasterToReplicate("cache-1"));
    }

    [Fact]
    public void A_node_that_a_resize_adds_is_saved_as_a_lagging_copy_before_it_is_observed()
    {
        using var directory = new TemporaryDirectory();
        var cache = TestApplication.NewBuilder().AddRedisReplication("cache", replicas: 1).WithRuntime(RedisRuntime.Process);
        var plan = EnsureNodes(cache.WithDataDirectory(directory.Path).Resource).CreatePlan();
        plan.Membership.Resize = new(Joining: ["cache-3"], Leaving: [], Shards: null);

        new MasterTracker(plan, NullLogger.Instance, TimeProvider.System).Save();

        var saved = plan.Directory.ReadState(RedisMode.MasterReplica)!;
        Assert.Equal(["cache-3"], saved.InSync);
        Assert.Empty(saved.Current!);
    }

    /// <summary>Forces the topology's lazily created nodes to be added to the application model, and returns the topology.</summary>
    private static RedisTopologyResource EnsureNodes(RedisTopologyResource topology)
    {
        Assert.NotEmpty(topology.Nodes);
        return topology;
    }

    private static NodeDescription Master(RedisEndpoint node) => new(node, NodeRole.Master, null, [], Problem: null);
}
