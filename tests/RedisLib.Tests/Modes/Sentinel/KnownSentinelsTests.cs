using RedisLib.Modes.Sentinel;
using static RedisLib.Tests.Administration.Reports;
using static RedisLib.Tests.Modes.Sentinel.SentinelReports;

namespace RedisLib.Tests.Modes.Sentinel;

public sealed class KnownSentinelsTests
{
    [Fact]
    public void Sentinels_are_identified_by_the_addresses_that_their_peers_report()
    {
        // The sentinels are queried on ports 21 and 22, which represent configured addresses that differ from the announced ones.
        var known = Discover(ReportWithPeers(21, 12, 13), ReportWithPeers(22, 11, 13));

        Assert.Equal([At(11), At(12), At(13)], known.All.Order(ByPort));
    }

    [Fact]
    public void A_sentinel_that_no_peer_lists_is_dropped() =>
        Assert.Equal(
            [At(11), At(12)], Discover(ReportWithPeers(11, 12), ReportWithPeers(12, 11), UnresponsiveSentinel(13)).All.Order(ByPort));

    [Fact]
    public void A_reset_sentinel_with_an_empty_peer_list_does_not_remove_other_sentinels() =>
        Assert.Equal(
            [At(11), At(12), At(13)],
            Discover(ReportWithPeers(11), ReportWithPeers(12, 11, 13), ReportWithPeers(13, 11, 12)).All.Order(ByPort));

    [Fact]
    public void The_only_reachable_sentinel_is_kept_along_with_its_peers() =>
        Assert.Equal(
            [At(11), At(12), At(13)],
            Discover(ReportWithPeers(11, 12, 13), UnresponsiveSentinel(12), UnresponsiveSentinel(13)).All.Order(ByPort));

    [Fact]
    public void A_sentinel_that_all_peers_report_as_down_is_known_but_not_reachable()
    {
        var known = KnownSentinels.Create(
            ReportWithPeers(11, 12),
            [
                ReportWithPeers(11, 12) with { Sentinels = [Instance(12, "sentinel"), Instance(13, "s_down,sentinel")] },
                ReportWithPeers(12, 11) with { Sentinels = [Instance(11, "sentinel"), Instance(13, "sentinel,disconnected")] },
            ]);

        Assert.Contains(At(13), known.All);
        Assert.DoesNotContain(At(13), known.Reachable);
    }

    [Fact]
    public void Configured_addresses_are_not_needed_once_a_majority_responds_at_announced_addresses()
    {
        var byName = new[] { ReportWithPeers(21, 12, 13), ReportWithPeers(22, 11, 13) };
        Assert.False(Discover(byName).HasMajority(byName));

        var byAddress = new[] { ReportWithPeers(11, 12, 13), ReportWithPeers(12, 11, 13), UnresponsiveSentinel(13) };
        Assert.True(Discover(byAddress).HasMajority(byAddress));
    }

    private static readonly Comparer<RedisEndpoint> ByPort =
        Comparer<RedisEndpoint>.Create((left, right) => left.Port.CompareTo(right.Port));

    private static KnownSentinels Discover(params SentinelReport[] reports) => KnownSentinels.Create(reports[0], reports);

    private static SentinelReport ReportWithPeers(int port, params int[] others) => SentinelAt(port, master: 1, [2, 3], others);
}
