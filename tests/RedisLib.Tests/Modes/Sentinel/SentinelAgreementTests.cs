using RedisLib.Modes.Sentinel;
using static RedisLib.Tests.Administration.Reports;
using static RedisLib.Tests.Modes.Sentinel.SentinelReports;

namespace RedisLib.Tests.Modes.Sentinel;

public sealed class SentinelAgreementTests
{
    [Fact]
    public void The_report_with_the_highest_epoch_wins_even_from_a_minority() =>
        Assert.Equal(
            At(2),
            Choose([Reporting(11, 1, 3), Reporting(12, 2, 4), Reporting(13, 1, 3)], named: 1, highestEpoch: 3, isSwitchRecent: true));

    [Fact]
    public void A_lower_epoch_from_a_minority_is_ignored() =>
        Assert.Null(Choose([Reporting(11, 1, 3), UnresponsiveSentinel(12), UnresponsiveSentinel(13)], named: 2, highestEpoch: 4));

    [Fact]
    public void A_lower_epoch_from_a_majority_is_accepted_as_an_epoch_reset() =>
        Assert.Equal(At(1), Choose([Reporting(11, 1, 0), Reporting(12, 1, 0), UnresponsiveSentinel(13)], named: 2, highestEpoch: 4));

    [Fact]
    public void The_majority_is_based_on_known_sentinels_and_ignores_other_unresponsive_addresses() =>
        Assert.Equal(At(1), Choose(
            [Reporting(11, 1, 0), Reporting(12, 1, 0), UnresponsiveSentinel(21), UnresponsiveSentinel(22), UnresponsiveSentinel(23)],
            named: 2,
            highestEpoch: 4));

    [Fact]
    public void A_majority_that_missed_a_recent_failover_is_ignored() =>
        Assert.Null(
            Choose([Reporting(11, 1, 3), Reporting(12, 1, 3), UnresponsiveSentinel(13)], named: 2, highestEpoch: 4, isSwitchRecent: true));

    [Fact]
    public void Conflicting_reports_with_lower_epochs_do_not_form_a_majority() =>
        Assert.Null(Choose([Reporting(11, 1, 3), Reporting(12, 2, 2), UnresponsiveSentinel(13)], named: 3, highestEpoch: 4));

    [Theory]
    [InlineData(1, 2, 2)]
    [InlineData(2, 1, 2)]
    [InlineData(2, 2, 1)]
    public void The_majority_decides_between_masters_with_equal_epochs(int first, int second, int third) =>
        Assert.Equal(
            At(2), Choose([Reporting(11, first, 0), Reporting(12, second, 0), Reporting(13, third, 0)], named: null, highestEpoch: 0));

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public void The_current_master_is_kept_if_epochs_are_equal_and_there_is_no_majority(int first, int second) =>
        Assert.Equal(
            At(2), Choose([Reporting(11, first, 5), Reporting(12, second, 5), UnresponsiveSentinel(13)], named: 2, highestEpoch: 5));

    [Fact]
    public void A_minority_does_not_replace_the_master_of_the_same_epoch() =>
        Assert.Null(Choose([Reporting(11, 1, 5), UnresponsiveSentinel(12), UnresponsiveSentinel(13)], named: 2, highestEpoch: 5));

    [Fact]
    public void No_master_is_chosen_if_no_sentinel_responds() =>
        Assert.Null(Choose([UnresponsiveSentinel(11)], named: null, highestEpoch: 0));

    [Fact]
    public void The_replica_that_a_sentinel_is_promoting_is_the_candidate() =>
        Assert.Equal(
            At(2),
            SentinelAgreement.FindCandidate([Promoting(11, 2, epoch: 3), Reporting(12, 1, 3), UnresponsiveSentinel(13)], highestEpoch: 3));

    [Fact]
    public void There_is_no_candidate_if_no_sentinel_is_promoting_a_replica() =>
        Assert.Null(SentinelAgreement.FindCandidate([Reporting(11, 1, 3), Reporting(12, 1, 3)], highestEpoch: 3));

    [Fact]
    public void A_sentinel_that_missed_a_failover_has_no_candidate() =>
        Assert.Null(SentinelAgreement.FindCandidate([Promoting(11, 2, epoch: 3)], highestEpoch: 4));

    [Fact]
    public void There_is_no_candidate_if_sentinels_are_promoting_different_replicas() =>
        Assert.Null(SentinelAgreement.FindCandidate([Promoting(11, 2, epoch: 3), Promoting(12, 3, epoch: 3)], highestEpoch: 3));

    [Theory]
    [InlineData("master,s_down,o_down,failover_in_progress", false)]
    [InlineData("master,s_down,failover_in_progress", true)]
    [InlineData("master,failover_in_progress", true)]
    public void An_unannounced_replica_may_be_demoted_unless_a_quorum_considers_the_master_down(string flags, bool expected) =>
        Assert.Equal(expected, SentinelAgreement.MayBeDemoted([Reporting(11, 1, 3), SentinelAt(12, 1, [2], [11], 3, flags)], At(2), 3));

    [Fact]
    public void A_promoted_replica_may_be_demoted_until_a_second_sentinel_announces_it()
    {
        Assert.True(SentinelAgreement.MayBeDemoted([Reporting(11, 2, 4), Reporting(12, 1, 3), Reporting(13, 1, 3)], At(2), 4));
        Assert.False(SentinelAgreement.MayBeDemoted([Reporting(11, 2, 4), Reporting(12, 2, 4), Reporting(13, 1, 3)], At(2), 4));
    }

    [Fact]
    public void A_report_from_an_older_epoch_is_not_an_announcement() =>
        Assert.True(SentinelAgreement.MayBeDemoted([Reporting(11, 2, 4), Reporting(12, 2, 2)], At(2), 4));

    [Fact]
    public void One_announcement_is_enough_if_no_other_sentinel_responds()
    {
        Assert.False(SentinelAgreement.MayBeDemoted([Reporting(11, 2, 4), UnresponsiveSentinel(12)], At(2), 4));
        Assert.True(SentinelAgreement.MayBeDemoted([UnresponsiveSentinel(11), UnresponsiveSentinel(12)], At(2), 4));
    }

    private static RedisEndpoint? Choose(
        IReadOnlyList<SentinelReport> reports, int? named, long highestEpoch, bool isSwitchRecent = false) =>
        SentinelAgreement.Choose(reports, named is { } port ? At(port) : null, highestEpoch, isSwitchRecent)?.CurrentMaster;

    /// <summary>Creates a report from sentinel 11, 12 or 13 that lists the other two as its peers.</summary>
    private static SentinelReport Reporting(int sentinel, int master, long epoch) =>
        SentinelAt(sentinel, master, [2, 3], [.. new[] { 11, 12, 13 }.Where(other => other != sentinel)], epoch);

    private static SentinelReport Promoting(int sentinel, int replica, long epoch) => Reporting(sentinel, 1, epoch) with
    {
        Master = SentinelAt(sentinel, 1, [], [], epoch, "master,s_down,o_down,failover_in_progress").Master,
        Replicas = [Instance(2, replica == 2 ? "slave,promoted" : "slave"), Instance(3, replica == 3 ? "slave,promoted" : "slave")],
    };
}
