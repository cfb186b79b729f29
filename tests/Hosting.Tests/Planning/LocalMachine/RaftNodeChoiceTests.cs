using Hosting.Tests.Publishing;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace Hosting.Tests.Planning.LocalMachine;

/// <summary>
/// Tests the ways that RaftNode can replace Redis: through a method call, through configuration, or as a fallback when Redis isn't
/// installed.
/// </summary>
public sealed class RaftNodeChoiceTests
{
    [Fact]
    public void The_RaftNode_default_applies_only_to_topologies_that_support_both_servers()
    {
        var builder = TestApplication.NewBuilder("--Topologies:Defaults:RaftNode=true", "--Topologies:own:RaftNode=false");
        string GetExecutable(IResourceBuilder<RedisTopologyResource> topology) => topology
            .WithConfiguration(builder.Configuration.GetSection($"Topologies:{topology.Resource.Name}")).Resource.Settings.Executable;

        Assert.Contains("RaftNode", GetExecutable(builder.AddRedisReplication("pair")), StringComparison.Ordinal);
        Assert.Contains("RaftNode", GetExecutable(builder.AddRedisServer("single")), StringComparison.Ordinal);
        Assert.Equal("redis-server", GetExecutable(builder.AddRedisServer("own").WithRaftNode()));
        Assert.Equal("redis-server", GetExecutable(builder.AddRedisSentinel("watched")));
    }

    [Fact]
    public void An_unsupported_server_choice_is_rejected_with_the_setting_name()
    {
        var builder = TestApplication.NewBuilder("--Topologies:cluster:RaftNode=true");
        static void AssertRejected(string text, Func<object> choose) =>
            Assert.StartsWith(text, Assert.Throws<DistributedApplicationException>(choose).Message, StringComparison.Ordinal);

        AssertRejected("WithRaftNode: watched requires Redis or Valkey", () => builder.AddRedisSentinel("watched").WithRaftNode());
        AssertRejected("WithRaftNode: group requires RaftNode", () => builder.AddRedisRaft("group").WithRaftNode(enabled: false));
        AssertRejected(
            "Topologies:cluster:RaftNode: cluster requires Redis or Valkey",
            () => builder.AddRedisCluster("cluster").WithConfiguration(builder.Configuration.GetSection("Topologies:cluster")));
    }

    [Fact]
    public void WithImage_and_WithRaftNode_work_in_either_order_and_containers_require_an_image()
    {
        var builder = TestApplication.NewBuilder();
        var before = builder.AddRedisServer("before").WithImage("registry.example/ours").WithRaftNode().Resource.Settings;
        var after = builder.AddRedisServer("after").WithRaftNode().WithImage("registry.example/ours").Resource.Settings;
        var without = builder.AddRedisServer("without").WithValkeyImage().WithRaftNode().WithRuntime(RedisRuntime.Container).Resource;

        Assert.All(
            [before, after], one => Assert.Equal("registry.example/ours /app/RaftNode", $"{one.Image!.Name} {one.CommandInContainer}"));
        Message.Names(without.StartProblem, "no default image", "WithImage");
    }

    [Theory]
    [InlineData(false, "redis-server", null, true)]
    [InlineData(false, "redis-server", false, false)]
    [InlineData(false, "valkey-server", null, false)]
    [InlineData(true, "redis-server", null, false)]
    public void RaftNode_replaces_a_missing_server_unless_settings_or_persistent_containers_prevent_it(
        bool isContainer, string executable, bool? raftNode, bool isReplaced)
    {
        var settings = new TopologySettings { Executable = executable, RaftNode = raftNode };

        var decision = new RuntimeDecision(isContainer, "a reason", "a problem")
            .WithRaftNodeFallback(settings, program => program == executable ? "it is missing" : null);

        Assert.Equal(isReplaced ? null : "a problem", decision.Error);
        Assert.Equal(isReplaced, decision.GetExecutable(settings) != executable);
    }

    [Fact]
    public async Task Published_RaftNode_replication_uses_the_RaftNode_image()
    {
        using var app = new PublishedApp();

        var files = await app.PublishAsync("compose", builder => builder.AddRedisReplication("pair").WithRaftNode());

        var text = string.Concat(files.Values);
        Assert.All(["raftnode:latest", "/app/RaftNode"], part => Assert.Contains(part, text, StringComparison.Ordinal));
        Assert.DoesNotMatch("is ignored|exclude|isn't published|No nodes are published|without TLS", app.Log);
    }
}
