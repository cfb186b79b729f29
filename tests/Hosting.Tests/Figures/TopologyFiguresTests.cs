using RedisLib;
using RedisTopologies.Hosting.Figures;

namespace Hosting.Tests.Figures;

public sealed class TopologyFiguresTests
{
    private static readonly RedisEndpoint Master = new("127.0.0.1", 7001);
    private static readonly RedisEndpoint Replica = new("127.0.0.1", 7002);

    private static readonly TopologyFigures Figures = new(new Dictionary<RedisEndpoint, NodeFigures>
    {
        [Master] = NodeFigures.Read(new Dictionary<string, string>
        {
            ["role"] = "master", ["master_repl_offset"] = "5000", ["used_memory"] = "1234567", ["instantaneous_ops_per_sec"] = "12345",
            ["db0"] = "keys=1200,expires=3,avg_ttl=0", ["db1"] = "keys=34,expires=0,avg_ttl=0",
        }),
        [Replica] = NodeFigures.Read(new Dictionary<string, string>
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
    public void A_topology_shows_the_near_caches_of_all_servers_that_have_caching_clients(string clients, string shown)
    {
        var figures = new TopologyFigures(new Dictionary<RedisEndpoint, NodeFigures>
        {
            [Master] = NodeFigures.Read(new Dictionary<string, string> { ["tracking_clients"] = "1", ["tracking_total_keys"] = "1" }),
            [Replica] = NodeFigures.Read(
                new Dictionary<string, string> { ["tracking_clients"] = clients, ["tracking_total_keys"] = "1200" }),
        });
        Assert.Equal(shown, figures.PropertiesOf([Master])["redis.near-caches"]);
    }

    [Fact]
    public void A_master_shows_its_keys_memory_and_operations() => Assert.Equal(
        new Dictionary<string, string>
        {
            ["redis.keys"] = "1,234",
            ["redis.memory"] = "1.2 MB",
            ["redis.operations-per-second"] = "12,000",
        },
        Figures.PropertiesOf(Master));

    [Fact]
    public void A_replica_shows_besides_how_far_it_is_behind_its_master() =>
        Assert.Equal("1.2 kB", Figures.PropertiesOf(Replica)["redis.lag"]);

    [Fact]
    public void While_its_master_does_not_answer_nobody_knows_how_far_a_replica_is_behind() => Assert.Null(
        new TopologyFigures(new Dictionary<RedisEndpoint, NodeFigures> { [Replica] = Figures.Nodes[Replica] }).LagOf(Replica));

    [Fact]
    public void A_topology_has_the_keys_of_its_masters_and_the_memory_of_all() => Assert.Equal(
        new Dictionary<string, string>
        {
            ["redis.keys"] = "1,234",
            ["redis.memory"] = "2.1 MB",
            ["redis.operations-per-second"] = "12,000",
        },
        Figures.PropertiesOf([Master]));

    [Fact]
    public void Servers_that_are_asked_by_nobody_else_are_idle_together_too() => Assert.Equal(
        "under 20",
        new TopologyFigures(Enumerable.Range(1, 6)
            .ToDictionary(port => new RedisEndpoint("127.0.0.1", port), _ => Figures.Nodes[Replica] with { Operations = 12 }))
            .PropertiesOf([Master])["redis.operations-per-second"]);

    [Theory]
    [InlineData(0, "0 B")]
    [InlineData(999, "999 B")]
    [InlineData(9_940, "9.9 kB")]
    [InlineData(45_600_000, "46 MB")]
    public void Sizes_have_two_digits_that_count(long bytes, string text) => Assert.Equal(text, TopologyFigures.Bytes(bytes));

    [Theory]
    [InlineData(19, "under 20")]
    [InlineData(20, "20")]
    [InlineData(129, "120")]
    [InlineData(98_765, "98,000")]
    public void Operations_have_two_digits_that_count(long operations, string text) =>
        Assert.Equal(text, TopologyFigures.Operations(operations));
}
