using RedisLib.Modes.Raft;
using static RedisLib.Tests.Modes.Raft.RaftReports;

namespace RedisLib.Tests.Modes.Raft;

public sealed class RaftPlanTests
{
    [Fact]
    public void The_first_node_bootstraps_the_group_if_all_nodes_are_uninitialized() =>
        Assert.Equal("h:1 RAFT.CLUSTER INIT", Next(NewNode(1), NewNode(2), NewNode(3)));

    [Fact]
    public void No_group_is_bootstrapped_while_a_node_is_unresponsive_joining_or_loading()
    {
        Assert.Null(Next(NewNode(1), NewNode(2), Unresponsive(3)));
        Assert.Null(Next(NewNode(1), NewNode(2), NewNode(3, "joining")));
        Assert.Null(Next(NewNode(1), NewNode(2), NewNode(3, "loading")));
    }

    [Fact]
    public void No_second_group_is_bootstrapped_while_the_existing_group_has_no_leader() =>
        Assert.Null(Next(NewNode(1), Follower(2, of: 3, 1, 3), Unresponsive(3)));

    [Fact]
    public void Nodes_join_one_at_a_time_and_contact_the_leader_first()
    {
        Assert.Equal("h:2 RAFT.CLUSTER JOIN h:1", Next(Leader(1), NewNode(2), NewNode(3)));
        Assert.Equal("h:3 RAFT.CLUSTER JOIN h:2 h:1", Next(Follower(1, of: 2, 2), Leader(2, 1), NewNode(3)));
    }

    [Fact]
    public void A_node_joins_even_if_another_node_is_unresponsive() =>
        Assert.Equal("h:3 RAFT.CLUSTER JOIN h:1", Next(Leader(1, 2), Unresponsive(2), NewNode(3)));

    [Fact]
    public void No_node_joins_while_another_is_joining_or_catching_up()
    {
        Assert.Null(Next(Leader(1), NewNode(2, "joining"), NewNode(3)));
        Assert.Null(Next(Leader(1, 2), Follower(2, of: 1, 1).With(info => info with { IsVoting = false }), NewNode(3)));
    }

    [Fact]
    public void No_node_joins_until_the_leader_is_ready() =>
        Assert.Null(Next(Leader(1) with { IsServing = false }, NewNode(2), NewNode(3)));

    [Fact]
    public void A_node_that_lost_its_data_is_removed_before_it_rejoins() =>
        Assert.Equal("h:1 RAFT.NODE REMOVE 3", Next(Leader(1, 2, 3), Follower(2, of: 1, 1, 3), NewNode(3)));

    [Fact]
    public void A_formed_group_needs_no_steps() => Assert.Null(Next(Leader(1, 2, 3), Follower(2, of: 1, 1, 3), Follower(3, of: 1, 1, 2)));

    [Fact]
    public void Two_groups_are_not_merged()
    {
        var error = Assert.Throws<RedisAdministrationException>(() =>
            Next(Leader(1), Leader(2).With(info => info with { ClusterId = "other" })));

        Assert.Contains("h:2 in other", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_unresponsive_nodes_remain_pending_once_all_reachable_nodes_are_voters()
    {
        Assert.True(RaftPlan.AreOnlyUnresponsiveLeft([Leader(1, 2, 3), Follower(2, of: 1, 1, 3), Unresponsive(3)]));
        Assert.False(RaftPlan.AreOnlyUnresponsiveLeft(
            [Leader(1, 2), Follower(2, of: 1, 1).With(info => info with { IsVoting = false }), Unresponsive(3)]));
        Assert.False(RaftPlan.AreOnlyUnresponsiveLeft([Leader(1, 2), Follower(2, of: -1, 1), Unresponsive(3)]));
        Assert.False(RaftPlan.AreOnlyUnresponsiveLeft([Leader(1), NewNode(2), Unresponsive(3)]));
        Assert.False(RaftPlan.AreOnlyUnresponsiveLeft([Follower(1, of: 3, 3), Unresponsive(3)]));
    }

    private static string? Next(params RaftNodeReport[] reports) => FormatStep(RaftPlan.Next(reports));
}
