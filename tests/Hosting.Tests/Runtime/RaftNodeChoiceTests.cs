using Hosting.Tests.Publishing;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Runtime;

namespace Hosting.Tests.Runtime;

/// <summary>
/// Tests the ways that RaftNode can replace Redis: through a method call, through configuration, or as a fallback when Redis isn't
/// installed.
/// </summary>
public sealed class RaftNodeChoiceTests
{
    [Fact]
    public void The_default_reaches_only_the_topologies_that_run_on_either_server()
    {
        var builder = TestApplication.NewBuilder("--Topologies:Defaults:RaftNode=true", "--Topologies:own:RaftNode=false");
        string ExecutableOf(IResourceBuilder<RedisTopologyResource> topology) => topology
            .WithConfiguration(builder.Configuration.GetSection($"Topologies:{topology.Resource.Name}")).Resource.Settings.Executable;

        Assert.Contains("RaftNode", ExecutableOf(builder.AddRedisReplication("pair")), StringComparison.Ordinal);
        Assert.Contains("RaftNode", ExecutableOf(builder.AddRedisServer("single")), StringComparison.Ordinal);
        Assert.Equal("redis-server", ExecutableOf(builder.AddRedisServer("own").WithRaftNode()));
        Assert.Equal("redis-server", ExecutableOf(builder.AddRedisSentinel("watched")));
    }

    [Fact]
    public void A_topology_that_needs_the_other_server_refuses_with_the_name_of_the_setting()
    {
        var builder = TestApplication.NewBuilder("--Topologies:cluster:RaftNode=true");
        static void Refuses(string text, Func<object> choose) =>
            Assert.StartsWith(text, Assert.Throws<DistributedApplicationException>(choose).Message, StringComparison.Ordinal);

        Refuses("WithRaftNode: watched requires Redis or Valkey", () => builder.AddRedisSentinel("watched").WithRaftNode());
        Refuses("WithRaftNode: group requires RaftNode", () => builder.AddRedisRaft("group").WithRaftNode(enabled: false));
        Refuses(
            "Topologies:cluster:RaftNode: cluster requires Redis or Valkey",
            () => builder.AddRedisCluster("cluster").WithConfiguration(builder.Configuration.GetSection("Topologies:cluster")));
    }

    [Fact]
    public void Containers_take_the_image_in_either_order_and_ask_for_one_that_is_missing()
    {
        var builder = TestApplication.NewBuilder();
        var before = builder.AddRedisServer("before").WithImage("registry.example/ours").WithRaftNode().Resource.Settings;
        var after = builder.AddRedisServer("after").WithRaftNode().WithImage("registry.example/ours").Resource.Settings;
        var without = builder.AddRedisServer("without").WithValkeyImage().WithRaftNode().WithRuntime(RedisRuntime.Container).Resource;

        Assert.All(
            [before, after], one => Assert.Equal("registry.example/ours /app/RaftNode", $"{one.Image!.Name} {one.CommandInContainer}"));
        Assert.StartsWith("this server has no default image. Call WithImage", without.StartProblem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "redis-server", null, true)]
    [InlineData(false, "redis-server", false, false)]
    [InlineData(false, "valkey-server", null, false)]
    [InlineData(true, "redis-server", null, false)]
    public void RaftNode_replaces_a_missing_server_unless_the_user_or_kept_containers_rule_it_out(
        bool isContainer, string executable, bool? raftNode, bool isReplaced)
    {
        var settings = new TopologySettings { Executable = executable, RaftNode = raftNode };

        var decision = new RuntimeDecision(isContainer, "a reason", "a problem")
            .OrRaftNode(settings, program => program == executable ? "it is missing" : null);

        Assert.Equal(isReplaced ? null : "a problem", decision.Problem);
        Assert.Equal(isReplaced, decision.ExecutableOf(settings) != executable);
    }

    [Fact]
    public async Task A_published_replication_has_the_image_of_RaftNode_and_needs_no_redis_cli()
    {
        using var app = new PublishedApp();

        var files = await app.PublishAsync("compose", builder => builder.AddRedisReplication("pair").WithRaftNode());

        var text = string.Concat(files.Values);
        Assert.All(
            ["raftnode:latest", "server='/app/RaftNode'", "/dev/tcp/", "me failover"],
            part => Assert.Contains(part, text, StringComparison.Ordinal));
        Assert.DoesNotMatch("is ignored|exclude|isn't published|No nodes are published|without TLS", app.Log);
    }
}
