using RedisLib.Administration.Replication;

namespace RedisLib.Tests.Administration.Replication;

public sealed class KeyCountsTests
{
    private static readonly RedisEndpoint Master = new("127.0.0.1", 1);
    private static readonly RedisEndpoint Replica = new("127.0.0.1", 2);
    private static readonly RedisEndpoint Third = new("127.0.0.1", 3);
    private static readonly RedisEndpoint Old = new("127.0.0.1", 4);

    [Theory]
    [InlineData("# Keyspace\r\ndb0:keys=3,expires=0,avg_ttl=0\r\ndb15:keys=4,expires=1,avg_ttl=7\r\n", 7)]
    [InlineData("# Keyspace\r\n", 0)]
    [InlineData("", 0)]
    public void The_keys_of_all_databases_are_counted(string info, long keys) => Assert.Equal(keys, KeyCounts.Parse(info));

    [Theory]
    [InlineData(10, 10)]
    [InlineData(9, 10)]
    [InlineData(1, 1000)]
    [InlineData(0, 0)]
    public void The_last_master_is_chosen_even_if_a_replica_has_more_keys(long master, long replica) =>
        Assert.Equal(Master, new KeyCounts([(Replica, replica), (Master, master)]).ChooseMaster(Master, [Master, Replica]));

    [Fact]
    public void An_up_to_date_node_is_chosen_if_the_last_master_lost_its_data() =>
        Assert.Equal(
            Replica, new KeyCounts([(Master, 0), (Replica, 5), (Third, 5), (Old, 1000)]).ChooseMaster(Master, [Master, Replica, Third]));

    [Fact]
    public void A_stale_node_is_not_chosen_even_if_it_was_the_last_master() =>
        Assert.Equal(Replica, new KeyCounts([(Old, 1000), (Replica, 5)]).ChooseMaster(Old, [Replica]));

    [Fact]
    public void No_master_is_chosen_if_only_stale_nodes_have_data() =>
        AssertRejected($"Only {Old} holds data", new([(Master, 0), (Replica, 0), (Old, 1000)]), [Master, Replica]);

    [Fact]
    public void No_master_is_chosen_if_the_up_to_date_nodes_differ() => AssertRejected(
        $"{Replica} (keys: 5) and {Third} (keys: 4)", new([(Master, 0), (Replica, 5), (Third, 4)]), [Master, Replica, Third]);

    [Fact]
    public void No_master_is_chosen_among_differing_nodes_if_staleness_is_unknown() =>
        AssertRejected($"{Replica} (keys: 5) and {Old} (keys: 1000)", new([(Master, 0), (Replica, 5), (Old, 1000)]), current: null);

    private static void AssertRejected(string expected, KeyCounts counts, RedisEndpoint[]? current) => Assert.Contains(
        expected,
        Assert.Throws<RedisAdministrationException>(() => counts.ChooseMaster(Master, current)).Message,
        StringComparison.Ordinal);
}
