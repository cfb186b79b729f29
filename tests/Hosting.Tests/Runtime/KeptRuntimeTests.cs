using RedisLib;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Files;

namespace Hosting.Tests.Runtime;

/// <summary>Tests which runtime is selected when persistent data exists, regardless of the runtimes available on the machine.</summary>
public sealed class KeptRuntimeTests : IDisposable
{
    private readonly string _path = Path.Combine(Path.GetTempPath(), $"hosting-tests-{Guid.NewGuid():N}");

    [Theory]
    [InlineData(RedisRuntime.Container)]
    [InlineData(RedisRuntime.Process)]
    public void Automatically_nodes_stay_what_they_were_when_the_data_was_written(RedisRuntime kept)
    {
        var topology = Add(kept).Resource;
        Assert.All(topology.Nodes, node => Assert.Equal(kept == RedisRuntime.Container, node is RedisNodeContainerResource));
        Assert.EndsWith("because the persisted data was written by that runtime", topology.CreatePlan().Decision.Reason);
    }

    [Fact]
    public void A_runtime_that_is_set_wins_over_what_the_nodes_were()
    {
        var topology = Add(RedisRuntime.Container).WithRuntime(RedisRuntime.Process).Resource;
        Assert.All(topology.Nodes, node => Assert.IsType<RedisNodeProcessResource>(node));
    }

    public void Dispose() => TemporaryRoot.Remove(_path);

    private IResourceBuilder<RedisReplicationResource> Add(RedisRuntime kept)
    {
        using (var directory = new TopologyDirectory(_path, "cache", isKept: true))
        {
            directory.WriteState(new KeptState(
                "cache",
                RedisMode.MasterReplica,
                kept,
                new Dictionary<string, NodePorts> { ["cache-1"] = new(20001, null) },
                "cache-1",
                ["cache-1"]));
        }

        return TestApplication.NewBuilder().AddRedisReplication("cache", replicas: 0).WithDataDirectory(_path);
    }
}
