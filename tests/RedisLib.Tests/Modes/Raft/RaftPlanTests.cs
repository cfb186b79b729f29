using RedisLib.Modes.Raft;
using static RedisLib.Tests.Modes.Raft.RaftReports;

namespace RedisLib.Tests.Modes.Raft;

public sealed class RaftPlanTests
{
    [Fact]
    public void The_first_founds_the_group_when_all_are_members_of_nothing() =>
        Assert.Equal("h:1 RAFT.CLUSTER INIT", Next(Newcomer(1), Newcomer(2), Newcomer(3)));

    [Fact]
    public void Nobody_founds_a_group_while_one_is_silent_joining_or_loading()
    {
        Assert.Null(Next(Newcomer(1), Newcomer(2), Silent(3)));
        Assert.Null(Next(Newcomer(1), Newcomer(2), Newcomer(3, "joining")));
        Assert.Null(Next(Newcomer(1), Newcomer(2), Newcomer(3, "loading")));
    }

    [Fact]
    public void Nobody_founds_a_second_group_beside_a_member_that_has_no_leader() =>
        Assert.Null(Next(Newcomer(1), Follower(2, of: 3, 1, 3), Silent(3)));

    [Fact]
    public void The_others_join_one_after_the_other_by_any_member_the_leader_first()
    {
        Assert.Equal("h:2 RAFT.CLUSTER JOIN h:1", Next(Leader(1), Newcomer(2), Newcomer(3)));
        Assert.Equal("h:3 RAFT.CLUSTER JOIN h:2 h:1", Next(Follower(1, of: 2, 2), Leader(2, 1), Newcomer(3)));
    }

    [Fact]
    public void One_joins_though_another_is_silent() => Assert.Equal("h:3 RAFT.CLUSTER JOIN h:1", Next(Leader(1, 2), Silent(2), Newcomer(3)));

    [Fact]
    public void Nobody_joins_while_another_does_or_has_not_caught_up()
    {
        Assert.Null(Next(Leader(1), Newcomer(2, "joining"), Newcomer(3)));
        Assert.Null(Next(Leader(1, 2), Follower(2, of: 1, 1).With(info => info with { IsVoting = false }), Newcomer(3)));
    }

    [Fact]
    public void Nobody_joins_while_the_leader_is_not_ready() =>
        Assert.Null(Next(Leader(1) with { IsServing = false }, Newcomer(2), Newcomer(3)));

    [Fact]
    public void The_member_that_a_server_without_its_data_was_is_removed_before_it_joins_anew() =>
        Assert.Equal("h:1 RAFT.NODE REMOVE 3", Next(Leader(1, 2, 3), Follower(2, of: 1, 1, 3), Newcomer(3)));

    [Fact]
    public void A_formed_group_is_left_alone() => Assert.Null(Next(Leader(1, 2, 3), Follower(2, of: 1, 1, 3), Follower(3, of: 1, 1, 2)));

    [Fact]
    public void Two_groups_are_not_merged()
    {
        var refusal = Assert.Throws<RedisAdministrationException>(() => Next(Leader(1), Leader(2).With(info => info with { ClusterId = "other" })));

        Assert.Contains("h:2 in other", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Nothing_but_the_silent_is_missing_when_all_who_answer_vote()
    {
        Assert.True(RaftPlan.IsLeftToTheSilent([Leader(1, 2, 3), Follower(2, of: 1, 1, 3), Silent(3)]));
        Assert.False(RaftPlan.IsLeftToTheSilent([Leader(1, 2), Follower(2, of: 1, 1).With(info => info with { IsVoting = false }), Silent(3)]));
        Assert.False(RaftPlan.IsLeftToTheSilent([Leader(1, 2), Follower(2, of: -1, 1), Silent(3)]));
        Assert.False(RaftPlan.IsLeftToTheSilent([Leader(1), Newcomer(2), Silent(3)]));
        Assert.False(RaftPlan.IsLeftToTheSilent([Follower(1, of: 3, 3), Silent(3)]));
    }

    private static string? Next(params RaftNodeReport[] reports) => TextOf(RaftPlan.Next(reports));
}
