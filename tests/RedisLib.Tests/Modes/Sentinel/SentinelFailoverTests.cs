using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Modes.Sentinel;
using static RedisLib.Tests.Administration.Reports;
using static RedisLib.Tests.Modes.Sentinel.SentinelReports;

namespace RedisLib.Tests.Modes.Sentinel;

public sealed class SentinelFailoverTests
{
    [Theory]
    [InlineData("master", false)]
    [InlineData("slave", true)]
    public void No_replica_is_promoted_that_a_sentinel_still_takes_for_an_old_master(string role, bool mayBePromoted)
    {
        var replica = new SentinelInstance(At(2), ["slave"], new Dictionary<string, string> { ["role-reported"] = role });

        Assert.Equal(mayBePromoted, SentinelFailover.PromotionProblem([SentinelAt(7, 1, [2], [8]), SentinelAt(8, 1, [], [7]) with { Replicas = [replica] }]) is null);
    }

    [Fact]
    public void A_failover_is_complete_when_everybody_has_taken_note() =>
        Assert.Null(FailoverProblem([Replica(1, of: 2), Master(2, 1)]));

    [Fact]
    public void A_failover_is_not_complete_before_the_old_master_says_that_it_is_a_replica()
    {
        Assert.Equal("h:1 has not switched to its new role yet", FailoverProblem([SilentNode(1), Master(2)]));
        Assert.Equal("h:1 has not switched to its new role yet", FailoverProblem([Master(1), Master(2)]));
    }

    [Fact]
    public void A_master_that_the_sentinels_go_on_with_may_take_writes_again() =>
        Assert.True(MayTakeWritesAgain(Master(1), SentinelAt(7, 1, [2], [8]), SentinelAt(8, 1, [2], [7])));

    [Fact]
    public void A_master_that_is_a_replica_now_may_take_writes_again() =>
        Assert.True(MayTakeWritesAgain(Replica(1, of: 2), SilentSentinelAt(7), SentinelAt(8, 1, [2], [7])));

    [Fact]
    public void A_master_that_is_being_replaced_takes_no_writes() =>
        Assert.False(MayTakeWritesAgain(Master(1), SentinelAt(7, 1, [2], [8], masterFlags: "master,failover_in_progress"), SentinelAt(8, 1, [2], [7])));

    [Fact]
    public void A_master_that_was_replaced_takes_no_writes_before_it_knows() =>
        Assert.False(MayTakeWritesAgain(Master(1), SentinelAt(7, 2, [1], [8], epoch: 1), SentinelAt(8, 1, [2], [7])));

    [Fact]
    public void A_master_takes_no_writes_when_nobody_knows_how_far_its_replacement_is()
    {
        Assert.False(MayTakeWritesAgain(Master(1), SilentSentinelAt(7), SentinelAt(8, 1, [2], [7])));
        Assert.False(MayTakeWritesAgain(SilentNode(1), SentinelAt(7, 1, [2], [8]), SentinelAt(8, 1, [2], [7])));
    }

    [Fact]
    public void A_master_takes_writes_again_when_the_sentinel_that_was_to_replace_it_has_ended_and_all_others_go_on_with_it()
    {
        Assert.True(MayTakeWritesWithoutLeader(SentinelAt(8, 1, [2], [7]), SentinelAt(9, 1, [2], [7])));
        Assert.False(MayTakeWritesWithoutLeader(SentinelAt(8, 1, [2], [7]), SilentSentinelAt(9)));
        Assert.False(MayTakeWritesWithoutLeader(SentinelAt(8, 1, [2], [7]), SentinelAt(9, 2, [1], [7], epoch: 1)));
        Assert.False(MayTakeWritesWithoutLeader());
    }

    private static bool MayTakeWritesWithoutLeader(params SentinelReport[] others) =>
        SentinelFailover.MayTakeWritesAgain(At(1), Master(1).Role, [SilentSentinelAt(7), .. others], leader: At(7), hasLeaderEnded: true);

    private static string? FailoverProblem(DataNodeReport[] roles) => SentinelFailover.Problem(
        At(1), TopologyHealth.Unhealthy, roles, [SentinelAt(7, 2, [1], [8], epoch: 1), SentinelAt(8, 2, [1], [7], epoch: 1)]);

    /// <summary>Returns whether master 1 may accept writes again after sentinel 7 was told to fail it over.</summary>
    private static bool MayTakeWritesAgain(DataNodeReport master, params SentinelReport[] sentinels) =>
        SentinelFailover.MayTakeWritesAgain(At(1), master.Role, sentinels, leader: At(7));
}
