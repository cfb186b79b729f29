using RedisTopologies.Hosting.Dashboard.Commands;

namespace Hosting.Tests.Dashboard.Commands;

public sealed class KillOutcomeTests
{
    [Theory]
    [InlineData("replication", "you run Fail over on cache")]
    [InlineData("availability", "a replica takes over after 10 s")]
    [InlineData("sentinel", "the other nodes notice at once")]
    [InlineData("cluster", "the other nodes notice at once")]
    [InlineData("raft", "the other nodes elect a new primary")]
    public void The_kill_command_says_how_the_topology_replaces_its_primary(string kind, string expected)
    {
        var builder = TestApplication.NewBuilder();
        RedisTopologyResource topology = kind switch
        {
            "replication" => builder.AddRedisReplication("cache").Resource,
            "availability" => builder.AddRedisReplication("cache").WithAvailabilityAfter(TimeSpan.FromSeconds(10)).Resource,
            "sentinel" => builder.AddRedisSentinel("cache").Resource,
            "cluster" => builder.AddRedisCluster("cache").Resource,
            _ => builder.AddRedisRaft("cache").Resource,
        };
        var node = topology.DataNodes[0];

        Message.Names(KillOutcome.GetDescription(topology, hasReplicas: true, isSentinel: false), expected);
        Message.Names(KillOutcome.GetResult(topology, hasReplicas: true, node, wasPrimary: true), expected, "Start");
        Assert.DoesNotContain(expected, KillOutcome.GetResult(topology, hasReplicas: true, node, wasPrimary: false));
        Assert.DoesNotContain(expected, KillOutcome.GetResult(topology, hasReplicas: false, node, wasPrimary: true));
    }
}
