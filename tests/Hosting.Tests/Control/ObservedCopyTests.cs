using RedisLib;
using RedisTopologies.Hosting.Control.Lifecycle;

namespace Hosting.Tests.Control;

/// <summary>Tests whether a cluster replica can be promoted before it has synchronized with a new primary.</summary>
public sealed class ObservedCopyTests
{
    private static readonly ObservedCopy FirstPrimary = Lead(new(), history: "a");

    [Fact]
    public void A_replica_that_missed_failovers_in_its_own_shard_keeps_its_rank()
    {
        var paused = Follow(new(), FirstPrimary, port: 1, history: "a");
        var second = Lead(Follow(new(), FirstPrimary, port: 1, history: "a"), history: "b", previousHistory: "a");
        var third = Lead(Follow(new(), second, port: 2, history: "b"), history: "c", previousHistory: "b");

        foreach (var (primary, port) in new[] { (second, 2), (third, 3) })
        {
            var resumed = Follow(paused, primary, port, history: "a", isLinkUp: false);

            Assert.True(resumed.IsEligible);
            Assert.Equal(paused.LastCurrentPoll, resumed.LastCurrentPoll);
        }
    }

    [Fact]
    public void A_replica_from_another_shard_ranks_last_until_it_has_synchronized()
    {
        var other = Lead(new(), history: "b");

        var moved = Follow(Follow(new(), FirstPrimary, port: 1, history: "a"), other, port: 2, history: "a", isLinkUp: false);

        Assert.False(moved.IsEligible);
        Assert.True(moved.LastCurrentPoll < new ObservedCopy().LastCurrentPoll);
        Assert.False(Follow(moved, other, port: 2, history: "a", isLinkUp: false).IsEligible);
        Assert.True(Follow(moved, other, port: 2, history: "b").IsEligible);
    }

    private static ObservedCopy Lead(ObservedCopy before, string history, string previousHistory = "0") => before.Update(
        new Dictionary<string, string>
        {
            ["run_id"] = "run",
            ["role"] = "master",
            ["master_replid"] = history,
            ["master_replid2"] = previousHistory,
        },
        primary: null,
        primaryCopy: null,
        isPrimaryServing: false,
        poll: 1,
        isSharded: true);

    private static ObservedCopy Follow(
        ObservedCopy before, ObservedCopy primary, int port, string history, bool isLinkUp = true) => before.Update(
        new Dictionary<string, string>
        {
            ["run_id"] = "run",
            ["role"] = "slave",
            ["master_host"] = "127.0.0.1",
            ["master_port"] = $"{port}",
            ["master_link_status"] = isLinkUp ? "up" : "down",
            ["master_link_down_since_seconds"] = "1",
            ["master_replid"] = history,
            ["master_replid2"] = "0",
        },
        new RedisEndpoint("127.0.0.1", port),
        primary,
        isPrimaryServing: isLinkUp,
        poll: 1,
        isSharded: true);
}
