using RedisLib;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Files;

namespace Hosting.Tests.Planning.LocalMachine;

/// <summary>Tests which runtime is selected when persistent data exists, regardless of the runtimes available on the machine.</summary>
public sealed class PersistedRuntimeTests : IDisposable
{
    private readonly string _path = Path.Combine(Path.GetTempPath(), $"hosting-tests-{Guid.NewGuid():N}");

    [Theory]
    [InlineData(RedisRuntime.Container)]
    [InlineData(RedisRuntime.Process)]
    public void The_Auto_runtime_reuses_the_runtime_that_wrote_the_data(RedisRuntime persisted)
    {
        var topology = Add(persisted).Resource;
        Assert.All(topology.Nodes, node => Assert.Equal(persisted == RedisRuntime.Container, node is RedisNodeContainerResource));
        Message.Names(topology.CreatePlan().Decision.Reason, "persisted data");
    }

    [Fact]
    public void An_explicit_runtime_overrides_the_persisted_runtime()
    {
        var topology = Add(RedisRuntime.Container).WithRuntime(RedisRuntime.Process).Resource;
        Assert.All(topology.Nodes, node => Assert.IsType<RedisNodeProcessResource>(node));
    }

    public void Dispose() => TemporaryRoot.Remove(_path);

    private IResourceBuilder<RedisReplicationResource> Add(RedisRuntime persisted)
    {
        using (var directory = new TopologyDirectory(_path, "cache", isPersistent: true))
        {
            directory.WriteState(new PersistedState(
                "cache",
                RedisMode.MasterReplica,
                persisted,
                new Dictionary<string, NodePorts> { ["cache-1"] = new(20001, null) },
                "cache-1",
                ["cache-1"]));
        }

        return TestApplication.NewBuilder().AddRedisReplication("cache", replicas: 0).WithDataDirectory(_path);
    }
}
