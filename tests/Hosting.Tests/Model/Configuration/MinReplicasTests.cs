using Hosting.Tests.Publishing;
using RedisLib;
using RedisTopologies.Hosting.Model.Configuration;
using TestServers;
using Kit = RedisTopologies.Testing.TestApplication;

namespace Hosting.Tests.Model.Configuration;

public sealed class MinReplicasTests
{
    [Theory]
    [InlineData(RedisMode.MasterReplica, 3, "each primary has only")]
    [InlineData(RedisMode.Sentinel, 3, "each primary has only 2")]
    [InlineData(RedisMode.Cluster, 2, "each primary has only 1")]
    [InlineData(RedisMode.Raft, 1, "no asynchronous replicas")]
    public void Requiring_more_replicas_than_a_master_has_is_rejected(RedisMode mode, int replicas, string reason)
    {
        var builder = TestApplication.NewBuilder($"--Topologies:cache:MinReplicasToWrite={replicas}");
        var topology = TestTopologies.Add(builder, mode);

        var inCode = Assert.Throws<DistributedApplicationException>(() => topology.WithMinReplicasToWrite(replicas));
        var configured = Assert.Throws<DistributedApplicationException>(
            () => topology.WithConfiguration(builder.Configuration.GetSection("Topologies:cache")));

        Assert.Contains(reason, inCode.Message);
        Assert.Contains(reason, configured.Message);
        Assert.StartsWith("Topologies:cache:MinReplicasToWrite: ", configured.Message);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(500)]
    [InlineData(1500)]
    public void A_lag_that_is_not_a_whole_number_of_seconds_is_rejected(int milliseconds) => Assert.Throws<ArgumentOutOfRangeException>(
        () => TestApplication.NewBuilder().AddRedisSentinel("cache").WithMinReplicasToWrite(1, TimeSpan.FromMilliseconds(milliseconds)));

    [Fact]
    public void The_defaults_apply_only_to_topologies_with_asynchronous_replicas()
    {
        var builder = TestApplication.NewBuilder(
            "--Topologies:Defaults:MinReplicasToWrite=1",
            "--Topologies:Defaults:MinReplicasMaxLagSeconds=3",
            "--Topologies:off:MinReplicasToWrite=0");

        Assert.Equal([new("min-replicas-to-write", "1"), new("min-replicas-max-lag", "3")], GetLines(builder.AddRedisCluster("cluster")));
        Assert.Empty(GetLines(builder.AddRedisSentinel("off")));
        Assert.Empty(GetLines(builder.AddRedisRaft("raft")));
        Assert.Empty(GetLines(builder.AddRedisServer("server")));

        IReadOnlyList<KeyValuePair<string, string>> GetLines(IResourceBuilder<RedisTopologyResource> topology) => topology
            .WithConfiguration(builder.Configuration.GetSection($"Topologies:{topology.Resource.Name}")).Resource.Settings.GetExtraLines();
    }

    [Fact]
    public async Task The_setting_is_published_for_data_nodes()
    {
        using var application = new PublishedApp();

        var files = await application.PublishAsync("compose", builder => builder.AddRedisSentinel("cache").WithMinReplicasToWrite(2));

        var script = Assert.Single(files.Values, text => text.Contains("min-replicas-to-write 2", StringComparison.Ordinal));
        Assert.Contains($"min-replicas-max-lag {MinReplicas.DefaultMaxLagSeconds}", script);
        Assert.DoesNotContain("MinReplicas", application.Log);
    }

    [Theory]
    [InlineData(RedisMode.MasterReplica, true)]
    [InlineData(RedisMode.Sentinel, false)]
    [InlineData(RedisMode.Cluster, false)]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task After_a_planned_failover_a_master_without_replicas_still_rejects_writes(RedisMode mode, bool onRaftNode)
    {
        await using var application = await Kit.StartAsync(builder =>
        {
            var topology = onRaftNode ? builder.AddRedisReplication("cache").WithRaftNode() : TestTopologies.Add(builder, mode);
            topology.WithRuntime(RedisRuntime.Process).WithMinReplicasToWrite();
        });
        var cache = application.Topology("cache");
        await cache.FailOverAsync();
        await cache.WaitUntilHealthyAsync();
        var nodes = cache.Nodes.Where(node => !node.Resource.IsSentinel).ToList();
        foreach (var node in nodes)
        {
            var settings = (await node.AskAsync("CONFIG", "GET", "min-replicas-*")).AsMap();
            Assert.Equal("1", settings["min-replicas-to-write"].AsString());
            Assert.Equal($"{MinReplicas.DefaultMaxLagSeconds}", settings["min-replicas-max-lag"].AsString());
        }

        var timeout = TimeSpan.FromSeconds(10);
        await using var waiting = RedisConnection.Create(cache.Options with { WaitForReplicas = 1, WaitForReplicasTimeout = timeout });
        await waiting.WriteAsync("key", "before"u8.ToArray());
        foreach (var node in nodes)
        {
            if ((await node.AskAsync("ROLE")).AsArray()[0].AsString() != "master")
            {
                await node.PauseAsync();
            }
        }

        await using var redis = RedisConnection.Create(cache.Options with { OperationTimeout = TimeSpan.FromSeconds(1) });
        await Eventually.Is(async () => await Record.ExceptionAsync(() => redis.WriteAsync("key", "after"u8.ToArray()).AsTask())
            is RedisUnavailableException { MayHaveBeenApplied: false, InnerException: RedisServerException { Code: "NOREPLICAS" } });
    }
}
