using RedisLib.Administration;
using RedisLib.Modes.Raft;
using static RedisLib.Tests.Administration.Reports;
using static RedisLib.Tests.Modes.Raft.RaftReports;

namespace RedisLib.Tests.Modes.Raft;

public sealed class RaftHealthEvaluatorTests
{
    [Fact]
    public void A_group_is_healthy_if_all_nodes_follow_the_leader()
    {
        var description = RaftHealthEvaluator.Describe([Follower(1, of: 2, 2, 3), Leader(2, 1, 3), Follower(3, of: 2, 1, 2)]);

        Assert.Equal(TopologyHealth.Healthy, description.Health);
        Assert.Equal([At(2)], description.Masters);
        Assert.Equal([At(1), At(3)], description.Replicas);
        Assert.Equal([NodeRole.Replica, NodeRole.Master, NodeRole.Replica], description.Nodes.Select(node => node.Role));
        Assert.Equal(At(2), description.Nodes[0].MasterEndpoint);
        Assert.Empty(description.Problems);
    }

    [Fact]
    public void Each_node_reports_its_term_and_lag()
    {
        var description = RaftHealthEvaluator.Describe([Leader(1, 2), Follower(2, of: 1, 1).With(info => info with { AppliedIndex = 7 })]);

        Assert.Equal(
            new RaftMemberState(1, "up", "leader", IsVoting: true, Term: 1, CommitIndex: 10, AppliedIndex: 10, Lag: 0),
            description.Nodes[0].Raft);
        Assert.Equal(3, description.Nodes[1].Raft!.Lag);
    }

    [Fact]
    public void A_group_without_a_leader_is_unhealthy_and_reports_no_lag()
    {
        var description = RaftHealthEvaluator.Describe([Unresponsive(1), Follower(2, of: -1, 1, 3), Follower(3, of: -1, 1, 2)]);

        Assert.Equal(TopologyHealth.Unhealthy, description.Health);
        Assert.Empty(description.Masters);
        Assert.Empty(description.Replicas);
        Assert.StartsWith("the group has no primary", description.Problems[0], StringComparison.Ordinal);
        Assert.Null(description.Nodes[1].Raft!.Lag);
    }

    [Fact]
    public void A_group_is_unhealthy_until_its_leader_is_ready_to_serve() =>
        Assert.Equal(
            TopologyHealth.Unhealthy,
            RaftHealthEvaluator.Describe([Leader(1, 2) with { IsServing = false }, Follower(2, of: 1, 1)]).Health);

    [Fact]
    public void An_unresponsive_node_degrades_the_group_and_is_reported_once()
    {
        var leader = Leader(1, 2, 3).With(info => info with { Peers = [info.Peers[0], info.Peers[1] with { IsConnected = false }] });

        var description = RaftHealthEvaluator.Describe([leader, Follower(2, of: 1, 1, 3), Unresponsive(3)]);

        Assert.Equal(TopologyHealth.Degraded, description.Health);
        Assert.Equal(["h:3 is silent"], description.Problems);
        Assert.Equal(NodeRole.Unknown, description.Nodes[2].Role);
    }

    [Fact]
    public void An_unresponsive_server_outside_the_group_does_not_affect_its_health()
    {
        var description = RaftHealthEvaluator.Describe([Leader(1, 2), Follower(2, of: 1, 1), Unresponsive(3)]);

        Assert.Equal(TopologyHealth.Healthy, description.Health);
        Assert.Equal([At(1), At(2)], description.Nodes.Select(node => node.Endpoint));
        Assert.Equal(3, RaftHealthEvaluator.Describe([Follower(1, of: -1, 2), Follower(2, of: -1, 1), Unresponsive(3)]).Nodes.Count);
        Assert.Equal(["h:3 is silent"], RaftHealthEvaluator.Describe([Leader(1), Unresponsive(3) with { IsAuthFailure = true }]).Problems);
    }

    [Fact]
    public void A_node_that_only_the_leader_cannot_reach_is_reported()
    {
        var leader = Leader(1, 2).With(info => info with { Peers = [info.Peers[0] with { IsConnected = false }] });

        Assert.Equal(["h:2: is unreachable from the primary h:1"], RaftHealthEvaluator.Describe([leader, Follower(2, of: 1, 1)]).Problems);
    }

    [Fact]
    public void A_learner_is_reported_as_catching_up()
    {
        var learner = Follower(2, of: 1, 1).With(info => info with { IsVoting = false });

        Assert.Equal(["h:2: is catching up and is not a voter yet"], RaftHealthEvaluator.Describe([Leader(1, 2), learner]).Problems);
    }

    [Fact]
    public void A_node_known_only_from_the_leaders_peer_list_is_also_checked()
    {
        var leader = Leader(1, 2).With(info => info with { Peers = [info.Peers[0] with { IsVoting = false }] });

        Assert.Equal(["h:2: is not a voter yet"], RaftHealthEvaluator.Describe([leader]).Problems);
    }

    [Fact]
    public void The_leader_with_the_higher_term_wins_if_two_nodes_claim_leadership()
    {
        var old = Leader(1, 2, 3);
        var now = Leader(2, 1, 3).With(info => info with { Term = 2 });

        var description = RaftHealthEvaluator.Describe([old, now, Follower(3, of: 2, 1, 2)]);

        Assert.Equal([At(2)], description.Masters);
        Assert.Equal([At(3)], description.Replicas);
        Assert.Equal(["h:1: claims leadership in term 1, but h:2 was elected later"], description.Problems);
    }

    [Fact]
    public void A_leader_that_is_not_a_known_node_is_reported() => Assert.StartsWith(
        "the primary is h:3, which is not one of the known nodes",
        RaftHealthEvaluator.Describe([Follower(1, of: 3, 2, 3), Follower(2, of: 3, 1, 3)]).Problems[0],
        StringComparison.Ordinal);

    [Theory]
    [InlineData("uninitialized", "h:2: does not belong to a Raft group")]
    [InlineData("joining", "h:2: is joining the group")]
    [InlineData("loading", "h:2: is loading its log")]
    public void A_server_that_has_not_joined_the_group_yet_is_reported(string state, string problem)
    {
        var description = RaftHealthEvaluator.Describe([Leader(1), NewNode(2, state)]);

        Assert.Equal([problem], description.Problems);
        Assert.Empty(description.Replicas);
    }

    [Fact]
    public void A_node_of_another_group_is_reported_and_not_listed_as_a_replica()
    {
        var description = RaftHealthEvaluator.Describe([Leader(1), Follower(2, of: 1).With(info => info with { ClusterId = "other" })]);

        Assert.Equal(["h:2: belongs to a different Raft group than h:1"], description.Problems);
        Assert.Empty(description.Replicas);
    }
}
