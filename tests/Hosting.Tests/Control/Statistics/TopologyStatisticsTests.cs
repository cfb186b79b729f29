using RedisLib;
using RedisTopologies.Hosting.Control.Statistics;

namespace Hosting.Tests.Control.Statistics;

public sealed class TopologyStatisticsTests
{
    private static readonly RedisEndpoint Master = new("127.0.0.1", 7001);
    private static readonly RedisEndpoint Replica = new("127.0.0.1", 7002);

    private static readonly TopologyStatistics Statistics = new(new Dictionary<RedisEndpoint, NodeStatistics>
    {
        [Master] = NodeStatistics.Read(new Dictionary<string, string>
        {
            ["role"] = "master", ["master_repl_offset"] = "5000", ["used_memory"] = "1234567", ["instantaneous_ops_per_sec"] = "12345",
            ["db0"] = "keys=1200,expires=3,avg_ttl=0", ["db1"] = "keys=34,expires=0,avg_ttl=0", ["db1_distrib_strings_sizes"] = "2=34",
        }),
        [Replica] = NodeStatistics.Read(new Dictionary<string, string>
        {
            ["role"] = "slave",
            ["master_host"] = "127.0.0.1",
            ["master_port"] = "7001",
            ["slave_repl_offset"] = "3800",
            ["master_repl_offset"] = "3800",
            ["used_memory"] = "900000",
        }),
    });

    [Theory]
    [InlineData("2", "3 clients cache 1,201 keys")]
    [InlineData("0", "1 client caches 1 key")]
    public void A_topology_shows_near_cache_totals_for_servers_that_have_tracking_clients(string clients, string shown)
    {
        var statistics = new TopologyStatistics(new Dictionary<RedisEndpoint, NodeStatistics>
        {
            [Master] = NodeStatistics.Read(new Dictionary<string, string> { ["tracking_clients"] = "1", ["tracking_total_keys"] = "1" }),
            [Replica] = NodeStatistics.Read(
                new Dictionary<string, string> { ["tracking_clients"] = clients, ["tracking_total_keys"] = "1200" }),
        });
        Assert.Equal(shown, statistics.GetProperties([Master])["redis.near-caches"]);
    }

    [Fact]
    public void A_master_shows_its_keys_memory_and_operations() => Assert.Equal(
        new Dictionary<string, string>
        {
            ["redis.keys"] = "1,234",
            ["redis.memory"] = "1.2 MB",
            ["redis.operations-per-second"] = "12,000",
        },
        Statistics.GetProperties(Master));

    [Fact]
    public void A_replica_shows_its_replication_lag() =>
        Assert.Equal("1.2 kB", Statistics.GetProperties(Replica)["redis.lag"]);

    [Fact]
    public void Replication_lag_is_unknown_while_the_master_is_unresponsive() => Assert.Null(
        new TopologyStatistics(new Dictionary<RedisEndpoint, NodeStatistics> { [Replica] = Statistics.Nodes[Replica] }).GetLag(Replica));

    [Fact]
    public void A_topology_sums_keys_across_masters_and_memory_across_all_nodes() => Assert.Equal(
        new Dictionary<string, string>
        {
            ["redis.keys"] = "1,234",
            ["redis.memory"] = "2.1 MB",
            ["redis.operations-per-second"] = "12,000",
        },
        Statistics.GetProperties([Master]));

    [Fact]
    public void A_topology_of_idle_servers_is_shown_as_idle() => Assert.Equal(
        "under 20",
        new TopologyStatistics(Enumerable.Range(1, 6)
            .ToDictionary(port => new RedisEndpoint("127.0.0.1", port), _ => Statistics.Nodes[Replica] with { Operations = 12 }))
            .GetProperties([Master])["redis.operations-per-second"]);

    [Theory]
    [InlineData(0, "0 B")]
    [InlineData(999, "999 B")]
    [InlineData(9_940, "9.9 kB")]
    [InlineData(45_600_000, "46 MB")]
    public void Sizes_are_shown_with_two_significant_digits(long bytes, string text) =>
        Assert.Equal(text, TopologyStatistics.FormatBytes(bytes));

    [Theory]
    [InlineData(19, "under 20")]
    [InlineData(20, "20")]
    [InlineData(129, "120")]
    [InlineData(98_765, "98,000")]
    public void Operation_rates_are_shown_with_two_significant_digits(long operations, string text) =>
        Assert.Equal(text, TopologyStatistics.FormatOperations(operations));
}
