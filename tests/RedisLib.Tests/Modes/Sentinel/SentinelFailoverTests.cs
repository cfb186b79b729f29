using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Modes.Sentinel;
using static RedisLib.Tests.Administration.Reports;
using static RedisLib.Tests.Modes.Sentinel.SentinelReports;

namespace RedisLib.Tests.Modes.Sentinel;

public sealed class SentinelFailoverTests
{
    [Theory]
    [InlineData("master", "slave", false)]
    [InlineData("master", "slave,disconnected", false)]
    [InlineData("master", "slave,s_down,disconnected", true)]
    [InlineData("slave", "slave", true)]
    public void A_replica_is_not_promoted_while_a_sentinel_still_sees_it_as_a_master(string role, string flags, bool mayBePromoted)
    {
        var replica = new SentinelInstance(At(2), flags.Split(','), new Dictionary<string, string> { ["role-reported"] = role });

        Assert.Equal(mayBePromoted, SentinelFailover.GetPromotionBlocker(
            [SentinelAt(7, 1, [2], [8]), SentinelAt(8, 1, [], [7]) with { Replicas = [replica] }]) is null);
    }

    [Fact]
    public void A_failover_does_not_start_until_the_previous_one_has_ended()
    {
        var idle = SentinelAt(7, 1, [2], [8]);
        var busy = idle with { Master = idle.Master! with { Flags = ["master", "failover_in_progress"] } };

        Assert.NotNull(SentinelFailover.GetPromotionBlocker([busy]));
        Assert.NotNull(SentinelFailover.FindUndemotedMaster([Master(1), Master(2)], [idle]));
        Assert.Null(SentinelFailover.FindUndemotedMaster([Master(1, 2), Replica(2, of: 1)], [idle]));
    }

    [Theory]
    [InlineData(1, 5, "master", false)]
    [InlineData(1, 5, "master,failover_in_progress", false)]
    [InlineData(2, 6, "master", false)]
    [InlineData(2, 6, "master,failover_in_progress", true)]
    [InlineData(1, 7, "master", true)]
    [InlineData(3, 7, "master", true)]
    public void A_new_master_is_not_announced_after_the_sentinels_have_moved_on(int named, int epoch, string flags, bool isOvertaken) =>
        Assert.Equal(isOvertaken, SentinelFailover.IsOvertaken(new(At(1), At(2), Epoch: 5), [SentinelAt(7, named, [], [], epoch, flags)]));

    [Fact]
    public void A_failover_is_complete_when_all_nodes_and_sentinels_report_the_new_master() =>
        Assert.Null(GetFailoverError([Replica(1, of: 2), Master(2, 1)]));

    [Fact]
    public void A_failover_is_not_complete_until_the_old_master_reports_the_replica_role()
    {
        Assert.Equal("h:1 has not switched to its new role yet", GetFailoverError([UnresponsiveNode(1), Master(2)]));
        Assert.Equal("h:1 has not switched to its new role yet", GetFailoverError([Master(1), Master(2)]));
    }

    [Fact]
    public void A_master_is_unannounced_only_if_the_one_that_the_sentinels_name_replicates_it()
    {
        SentinelReport[] sentinels = [SentinelAt(7, 1, [2], [8]), SentinelAt(8, 1, [2], [7])];

        Assert.Equal(At(2), SentinelFailover.FindUnannouncedMaster([Replica(1, of: 2), Master(2, 1)], sentinels));
        Assert.Null(SentinelFailover.FindUnannouncedMaster([UnresponsiveNode(1), Master(2)], sentinels));
        Assert.Null(SentinelFailover.FindUnannouncedMaster([Master(1), Master(2)], sentinels));
    }

    [Theory]
    [InlineData(4, true)]
    [InlineData(3, false)]
    public void A_master_is_announced_to_a_dissenting_sentinel_that_its_peers_cannot_overrule(long epoch, bool isAnnounced)
    {
        SentinelReport[] sentinels =
            [SentinelAt(7, 2, [1], [8, 9], epoch), SentinelAt(8, 1, [2], [7, 9], epoch: 4), SentinelAt(9, 1, [2], [7, 8], epoch: 4)];

        Assert.Equal(isAnnounced, SentinelFailover.FindUnannouncedMaster([Master(1, 2), Replica(2, of: 1)], sentinels) == At(1));
    }

    private static string? GetFailoverError(DataNodeReport[] roles) => SentinelFailover.GetPendingReason(
        At(1), TopologyHealth.Unhealthy, roles, [SentinelAt(7, 2, [1], [8], epoch: 1), SentinelAt(8, 2, [1], [7], epoch: 1)]);
}
