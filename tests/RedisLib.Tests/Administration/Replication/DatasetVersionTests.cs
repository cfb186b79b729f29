using RedisLib.Administration.Replication;

namespace RedisLib.Tests.Administration.Replication;

public sealed class DatasetVersionTests
{
    private static readonly DatasetVersion Master = new(HasKeys: true, "new", Offset: 200, PreviousId: "old", PreviousEnd: 101);
    private static readonly DatasetVersion EmptyMaster = Master with { HasKeys = false };

    [Theory]
    [InlineData("db0:keys=1,expires=0,avg_ttl=0", true)]
    [InlineData("db15:keys=7,expires=0,avg_ttl=0", true)]
    [InlineData("db_of_another_kind:3", false)]
    [InlineData("", false)]
    public void Keys_are_detected_in_any_database(string line, bool hasKeys) =>
        Assert.Equal(hasKeys, DatasetVersion.Parse($"# Keyspace\r\n{line}\r\n").HasKeys);

    [Fact]
    public void Both_replication_IDs_are_parsed_and_an_all_zero_previous_ID_is_null()
    {
        var version = DatasetVersion.Parse("master_replid:8f\r\nmaster_replid2:a0\r\nmaster_repl_offset:14\r\nsecond_repl_offset:15\r\n");

        Assert.Equal(new DatasetVersion(HasKeys: false, "8f", 14, "a0", 15), version);
        Assert.Null(DatasetVersion.Parse("master_replid:8f\r\nmaster_replid2:0000\r\nsecond_repl_offset:-1\r\n").PreviousId);
    }

    [Fact]
    public void An_empty_node_has_nothing_to_lose() =>
        Assert.False(new DatasetVersion(HasKeys: false, "x", 500).WouldLoseData(Master, isMaster: true));

    [Theory]
    [InlineData("x", 1, true)]
    [InlineData("old", 100, false)]
    [InlineData("old", 101, true)]
    [InlineData("new", 200, false)]
    [InlineData("new", 201, true)]
    public void A_demoted_master_loses_writes_that_are_not_in_the_new_masters_history(string replicationId, long offset, bool isLost) =>
        Assert.Equal(isLost, new DatasetVersion(HasKeys: true, replicationId, offset).WouldLoseData(Master, isMaster: true));

    [Fact]
    public void A_promoted_replica_would_lose_data_by_replicating_its_former_master() =>
        Assert.True(Master.WouldLoseData(new DatasetVersion(HasKeys: true, "old", 500), isMaster: true));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replica_of_another_master_is_protected_only_if_the_new_master_is_empty(bool isMasterEmpty) =>
        Assert.Equal(
            isMasterEmpty, new DatasetVersion(HasKeys: true, "x", 1).WouldLoseData(isMasterEmpty ? EmptyMaster : Master, isMaster: false));
}
