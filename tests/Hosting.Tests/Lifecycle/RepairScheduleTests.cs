using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Lifecycle;

namespace Hosting.Tests.Lifecycle;

public sealed class RepairScheduleTests
{
    private static readonly RedisTopologyResource Topology = new RedisReplicationResource("cache", replicas: 0);

    private readonly ManualTime _time = new();

    [Fact]
    public void A_topology_whose_nodes_are_all_up_and_still_not_healthy_is_repaired_after_a_while()
    {
        var schedule = new RepairSchedule(Topology, _time);
        Assert.False(schedule.IsDue(Describe(TopologyHealth.Degraded, NodeRole.Master)));
        _time.Advance(TimeSpan.FromSeconds(4));
        Assert.False(schedule.IsDue(Describe(TopologyHealth.Degraded, NodeRole.Master)));
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.True(schedule.IsDue(Describe(TopologyHealth.Degraded, NodeRole.Master)));
    }

    [Fact]
    public void A_node_that_is_down_is_left_to_the_servers_own_failover()
    {
        var schedule = new RepairSchedule(Topology, _time);
        schedule.IsDue(Describe(TopologyHealth.Unhealthy, NodeRole.Unknown));
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.False(schedule.IsDue(Describe(TopologyHealth.Unhealthy, NodeRole.Unknown)));
    }

    [Fact]
    public void A_topology_that_has_settled_by_itself_is_left_alone()
    {
        var schedule = new RepairSchedule(Topology, _time);
        schedule.IsDue(Describe(TopologyHealth.Degraded, NodeRole.Master));
        schedule.IsDue(Describe(TopologyHealth.Healthy, NodeRole.Master));
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.False(schedule.IsDue(Describe(TopologyHealth.Degraded, NodeRole.Master)));
    }

    [Fact]
    public void A_repair_that_did_not_help_is_not_tried_again_at_once()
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
    public void Of_a_raft_group_only_a_server_that_is_no_member_is_seen_to_and_at_once(string state, bool isDue)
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
