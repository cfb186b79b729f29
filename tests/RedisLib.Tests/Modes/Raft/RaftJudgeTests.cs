using RedisLib.Administration;
using RedisLib.Modes.Raft;
using static RedisLib.Tests.Administration.Reports;
using static RedisLib.Tests.Modes.Raft.RaftReports;

namespace RedisLib.Tests.Modes.Raft;

public sealed class RaftJudgeTests
{
    [Fact]
    public void A_leader_whom_all_members_follow_is_healthy()
    {
        var description = RaftJudge.Describe([Follower(1, of: 2, 2, 3), Leader(2, 1, 3), Follower(3, of: 2, 1, 2)]);

        Assert.Equal(TopologyHealth.Healthy, description.Health);
        Assert.Equal([At(2)], description.Masters);
        Assert.Equal([At(1), At(3)], description.Replicas);
        Assert.Equal([NodeRole.Replica, NodeRole.Master, NodeRole.Replica], description.Nodes.Select(node => node.Role));
        Assert.Equal(At(2), description.Nodes[0].MasterEndpoint);
        Assert.Empty(description.Problems);
    }

    [Fact]
    public void Each_member_says_its_term_and_how_far_behind_the_leader_it_is()
    {
        var description = RaftJudge.Describe([Leader(1, 2), Follower(2, of: 1, 1).With(info => info with { AppliedIndex = 7 })]);

        Assert.Equal(new RaftMemberState(1, "up", "leader", IsVoting: true, Term: 1, CommitIndex: 10, AppliedIndex: 10, Lag: 0), description.Nodes[0].Raft);
        Assert.Equal(3, description.Nodes[1].Raft!.Lag);
    }

    [Fact]
    public void Without_a_leader_it_is_unhealthy_and_the_lag_unknown()
    {
        var description = RaftJudge.Describe([Silent(1), Follower(2, of: -1, 1, 3), Follower(3, of: -1, 1, 2)]);

        Assert.Equal(TopologyHealth.Unhealthy, description.Health);
        Assert.Empty(description.Masters);
        Assert.Empty(description.Replicas);
        Assert.StartsWith("the group has no leader", description.Problems[0], StringComparison.Ordinal);
        Assert.Null(description.Nodes[1].Raft!.Lag);
    }

    [Fact]
    public void A_leader_that_does_not_serve_yet_takes_no_writes() =>
        Assert.Equal(TopologyHealth.Unhealthy, RaftJudge.Describe([Leader(1, 2) with { IsServing = false }, Follower(2, of: 1, 1)]).Health);

    [Fact]
    public void A_member_that_is_silent_leaves_it_degraded_and_is_named_once()
    {
        var leader = Leader(1, 2, 3).With(info => info with { Peers = [info.Peers[0], info.Peers[1] with { IsConnected = false }] });

        var description = RaftJudge.Describe([leader, Follower(2, of: 1, 1, 3), Silent(3)]);

        Assert.Equal(TopologyHealth.Degraded, description.Health);
        Assert.Equal(["h:3 is silent"], description.Problems);
        Assert.Equal(NodeRole.Unknown, description.Nodes[2].Role);
    }

    [Fact]
    public void A_server_that_is_silent_and_no_member_has_nothing_to_do_with_the_group()
    {
        var description = RaftJudge.Describe([Leader(1, 2), Follower(2, of: 1, 1), Silent(3)]);

        Assert.Equal(TopologyHealth.Healthy, description.Health);
        Assert.Equal([At(1), At(2)], description.Nodes.Select(node => node.Endpoint));
        Assert.Equal(3, RaftJudge.Describe([Follower(1, of: -1, 2), Follower(2, of: -1, 1), Silent(3)]).Nodes.Count);
        Assert.Equal(["h:3 is silent"], RaftJudge.Describe([Leader(1), Silent(3) with { IsRefusal = true }]).Problems);
    }

    [Fact]
    public void A_member_that_only_the_leader_cannot_reach_leaves_it_degraded()
    {
        var leader = Leader(1, 2).With(info => info with { Peers = [info.Peers[0] with { IsConnected = false }] });

        Assert.Equal(["h:2: is unreachable from the leader h:1"], RaftJudge.Describe([leader, Follower(2, of: 1, 1)]).Problems);
    }

    [Fact]
    public void A_member_that_does_not_vote_leaves_it_degraded()
    {
        var learner = Follower(2, of: 1, 1).With(info => info with { IsVoting = false });

        Assert.Equal(["h:2: is catching up and is not a voter yet"], RaftJudge.Describe([Leader(1, 2), learner]).Problems);
    }

    [Fact]
    public void A_member_beside_those_asked_counts_too()
    {
        var leader = Leader(1, 2).With(info => info with { Peers = [info.Peers[0] with { IsVoting = false }] });

        Assert.Equal(["h:2: is not a voter yet"], RaftJudge.Describe([leader]).Problems);
    }

    [Fact]
    public void Of_two_that_say_they_lead_the_one_elected_later_does()
    {
        var old = Leader(1, 2, 3);
        var now = Leader(2, 1, 3).With(info => info with { Term = 2 });

        var description = RaftJudge.Describe([old, now, Follower(3, of: 2, 1, 2)]);

        Assert.Equal([At(2)], description.Masters);
        Assert.Equal([At(3)], description.Replicas);
        Assert.Equal(["h:1: claims leadership in term 1, but h:2 was elected later"], description.Problems);
    }

    [Fact]
    public void A_leader_that_is_not_among_the_nodes_is_named() => Assert.StartsWith(
        "the leader is h:3, which is not one of the known nodes",
        RaftJudge.Describe([Follower(1, of: 3, 2, 3), Follower(2, of: 3, 1, 3)]).Problems[0],
        StringComparison.Ordinal);

    [Theory]
    [InlineData("uninitialized", "h:2: does not belong to a Raft group")]
    [InlineData("joining", "h:2: is joining the group")]
    [InlineData("loading", "h:2: is loading its log")]
    public void A_server_that_is_no_member_yet_is_a_problem(string state, string problem)
    {
        var description = RaftJudge.Describe([Leader(1), Newcomer(2, state)]);

        Assert.Equal([problem], description.Problems);
        Assert.Empty(description.Replicas);
    }

    [Fact]
    public void A_member_of_another_group_is_a_problem_and_no_replica()
    {
        var description = RaftJudge.Describe([Leader(1), Follower(2, of: 1).With(info => info with { ClusterId = "other" })]);

        Assert.Equal(["h:2: belongs to a different Raft group than h:1"], description.Problems);
        Assert.Empty(description.Replicas);
    }
}
