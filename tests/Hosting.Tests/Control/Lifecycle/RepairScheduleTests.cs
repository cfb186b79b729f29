using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Lifecycle;

namespace Hosting.Tests.Control.Lifecycle;

public sealed class RepairScheduleTests
{
    private static readonly RedisTopologyResource Topology = new RedisClusterResource("cache", masters: 3, replicasPerMaster: 0);

    private readonly ManualTime _time = new();

    [Fact]
    public void A_degraded_topology_with_all_nodes_up_is_repaired_after_a_delay()
    {
        var schedule = new RepairSchedule(Topology, _time);
        Assert.False(schedule.IsDue(Describe(TopologyHealth.Degraded, NodeRole.Master)));
        _time.Advance(TimeSpan.FromSeconds(4));
        Assert.False(schedule.IsDue(Describe(TopologyHealth.Degraded, NodeRole.Master)));
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.True(schedule.IsDue(Describe(TopologyHealth.Degraded, NodeRole.Master)));
    }

    [Fact]
    public void No_repair_is_scheduled_while_a_node_is_down()
    {
        var schedule = new RepairSchedule(Topology, _time);
        schedule.IsDue(Describe(TopologyHealth.Unhealthy, NodeRole.Unknown));
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.False(schedule.IsDue(Describe(TopologyHealth.Unhealthy, NodeRole.Unknown)));
    }

    [Fact]
    public void Recovery_resets_the_repair_delay()
    {
        var schedule = new RepairSchedule(Topology, _time);
        schedule.IsDue(Describe(TopologyHealth.Degraded, NodeRole.Master));
        schedule.IsDue(Describe(TopologyHealth.Healthy, NodeRole.Master));
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.False(schedule.IsDue(Describe(TopologyHealth.Degraded, NodeRole.Master)));
    }

    [Fact]
    public void An_unsuccessful_repair_is_not_retried_immediately()
    {
        var schedule = new RepairSchedule(Topology, _time);
        schedule.IsDue(Describe(TopologyHealth.Degraded, NodeRole.Master));
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.True(schedule.IsDue(Describe(TopologyHealth.Degraded, NodeRole.Master)));
        Assert.False(schedule.IsDue(Describe(TopologyHealth.Degraded, NodeRole.Master)));
    }

    [Theory]
    [InlineData("up", false)]
    [InlineData("uninitialized", true)]
    public void A_Raft_group_is_repaired_immediately_but_only_if_a_node_is_uninitialized(string state, bool isDue)
    {
        var member = new RaftMemberState(Id: 1, state, "follower", IsVoting: true, Term: 1, CommitIndex: 1, AppliedIndex: 1, Lag: 0);
        var described = Describe(TopologyHealth.Degraded, NodeRole.Replica);
        var dead = Describe(TopologyHealth.Degraded, NodeRole.Unknown).Nodes;
        var group = described with
        {
            Mode = RedisMode.Raft,
            Nodes = [.. described.Nodes.Select(node => node with { Raft = member }), .. dead],
        };
        var schedule = new RepairSchedule(new RedisRaftResource("cache", nodes: 2), _time);
        Assert.Equal(isDue, schedule.IsDue(group));
        Assert.False(schedule.IsDue(group));
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(isDue, schedule.IsDue(group));
    }

    private static TopologyDescription Describe(TopologyHealth health, NodeRole role) => new(
        RedisMode.MasterReplica, health, [], [], [], [new(new RedisEndpoint("127.0.0.1", 1), role, null, [], null)]);
}
