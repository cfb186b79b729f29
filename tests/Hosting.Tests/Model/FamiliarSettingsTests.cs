using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;

namespace Hosting.Tests.Model;

/// <summary>Tests the topology methods that mirror the settings of Aspire's <c>AddRedis</c>.</summary>
public sealed class FamiliarSettingsTests : IDisposable
{
    private readonly string _path = Path.Combine(Path.GetTempPath(), $"hosting-tests-{Guid.NewGuid():N}");

    [Fact]
    public void A_host_port_is_that_of_the_first_node_and_null_gives_free_ones_again()
    {
        var topology = TestApplication.NewBuilder().AddRedisReplication("cache").WithRuntime(RedisRuntime.Process).WithHostPort(7500);
        Assert.Equal([7500, 7501, 7502], Ports(topology));
        Assert.DoesNotContain(7500, Ports(topology.WithHostPort(null)));
    }

    [Fact]
    public async Task Two_topologies_whose_fixed_ports_overlap_are_refused_by_name()
    {
        var builder = TestApplication.NewBuilder();
        builder.AddRedisReplication("first").WithRuntime(RedisRuntime.Process).WithHostPort(7500);
        builder.AddRedisReplication("second").WithRuntime(RedisRuntime.Process).WithHostPort(7502);
        Assert.StartsWith("first-3 and second-1 have the same port 7502", await RefusalAsync(builder), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Snapshots_are_refused_for_a_raft_group_which_has_its_own()
    {
        var builder = TestApplication.NewBuilder();
        builder.AddRedisRaft("group").WithPersistence();
        Assert.StartsWith("group: WithPersistence doesn't apply to a Raft group", await RefusalAsync(builder), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Data_that_can_only_be_read_is_refused(bool isVolume)
    {
        var topology = TestApplication.NewBuilder().AddRedisReplication("cache");
        var refusal = Assert.Throws<DistributedApplicationException>(() =>
            isVolume ? topology.WithDataVolume("data", isReadOnly: true) : topology.WithDataBindMount(_path, isReadOnly: true));
        Assert.Contains("can't be read-only", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_named_volume_is_one_for_each_node()
    {
        var topology = TestApplication.NewBuilder().AddRedisReplication("cache", replicas: 1).WithRuntime(RedisRuntime.Container)
            .WithDataVolume("orders").Resource;
        Assert.Equal(
            ["orders-cache-1", "orders-cache-2"],
            topology.DataNodes.Select(node => node.Annotations.OfType<ContainerMountAnnotation>().Single().Source));
    }

    [Fact]
    public async Task A_server_saves_snapshots_as_it_was_told()
    {
        await using var application = await TestApplication.StartAsync(builder =>
            builder.AddRedisServer("cache").WithPersistence(TimeSpan.FromSeconds(30), keysChangedThreshold: 5).WithDataBindMount(_path));
        var reply = await application.RunAsync("cache-1", "CONFIG", "GET", "save");
        Assert.Equal("30 5", reply.AsMap()["save"].AsString());
        Assert.True(File.Exists(Path.Combine(_path, "topology.json")));
    }

    public void Dispose()
    {
        if (Directory.Exists(_path))
        {
            Directory.Delete(_path, recursive: true);
        }
    }

    private static IEnumerable<int?> Ports(IResourceBuilder<RedisTopologyResource> topology) => topology.Resource.DataNodes.Select(node =>
        node.Annotations.OfType<EndpointAnnotation>().Single(endpoint => endpoint.Protocol == ProtocolType.Tcp).Port);

    /// <summary>Asserts that application startup fails, and returns the error message.</summary>
    private static async Task<string> RefusalAsync(IDistributedApplicationBuilder builder)
    {
        await using var application = builder.Build();
        var subscribers = application.Services.GetServices<Aspire.Hosting.Lifecycle.IDistributedApplicationEventingSubscriber>();
        var refusal = await Assert.ThrowsAsync<DistributedApplicationException>(() => Task.WhenAll(
            subscribers.Select(subscriber =>
                subscriber.SubscribeAsync(builder.Eventing, builder.ExecutionContext, CancellationToken.None))));
        return refusal.Message;
    }
}
