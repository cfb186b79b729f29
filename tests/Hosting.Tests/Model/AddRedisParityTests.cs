using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;

namespace Hosting.Tests.Model;

/// <summary>Tests the topology methods that mirror the settings of Aspire's <c>AddRedis</c>.</summary>
public sealed class AddRedisParityTests : IDisposable
{
    private readonly string _path = Path.Combine(Path.GetTempPath(), $"hosting-tests-{Guid.NewGuid():N}");

    [Fact]
    public void WithHostPort_sets_the_first_port_and_null_restores_automatic_ports()
    {
        var topology = TestApplication.NewBuilder().AddRedisReplication("cache").WithRuntime(RedisRuntime.Process).WithHostPort(7500);
        Assert.Equal([7500, 7501, 7502], Ports(topology));
        Assert.DoesNotContain(7500, Ports(topology.WithHostPort(null)));
    }

    [Fact]
    public async Task Overlapping_fixed_ports_are_rejected_with_the_node_names()
    {
        var builder = TestApplication.NewBuilder();
        builder.AddRedisReplication("first").WithRuntime(RedisRuntime.Process).WithHostPort(7500);
        builder.AddRedisReplication("second").WithRuntime(RedisRuntime.Process).WithHostPort(7502);
        Assert.StartsWith("first-3 and second-1 have the same port 7502", await GetStartupErrorAsync(builder), StringComparison.Ordinal);
    }

    [Fact]
    public async Task WithPersistence_is_rejected_for_a_Raft_group()
    {
        var builder = TestApplication.NewBuilder();
        builder.AddRedisRaft("group").WithPersistence();
        Assert.StartsWith(
            "group: WithPersistence", await GetStartupErrorAsync(builder), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_read_only_data_mount_is_rejected(bool isVolume)
    {
        var topology = TestApplication.NewBuilder().AddRedisReplication("cache");
        var exception = Assert.Throws<DistributedApplicationException>(() =>
            isVolume ? topology.WithDataVolume("data", isReadOnly: true) : topology.WithDataBindMount(_path, isReadOnly: true));
        Assert.Contains("can't be read-only", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_node_gets_its_own_named_volume()
    {
        var topology = TestApplication.NewBuilder().AddRedisReplication("cache", replicas: 1).WithRuntime(RedisRuntime.Container)
            .WithDataVolume("orders").Resource;
        Assert.Equal(
            ["orders-cache-1", "orders-cache-2"],
            topology.DataNodes.Select(node => node.Annotations.OfType<ContainerMountAnnotation>().Single().Source));
    }

    [Fact]
    public async Task A_server_uses_the_configured_snapshot_interval()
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
    private static async Task<string> GetStartupErrorAsync(IDistributedApplicationBuilder builder)
    {
        await using var application = builder.Build();
        var subscribers = application.Services.GetServices<Aspire.Hosting.Lifecycle.IDistributedApplicationEventingSubscriber>();
        var exception = await Assert.ThrowsAsync<DistributedApplicationException>(() => Task.WhenAll(
            subscribers.Select(subscriber =>
                subscriber.SubscribeAsync(builder.Eventing, builder.ExecutionContext, CancellationToken.None))));
        return exception.Message;
    }
}
