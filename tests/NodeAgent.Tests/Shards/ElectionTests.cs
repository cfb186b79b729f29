using NodeAgent.Core.Messages;
using NodeAgent.Core.Shards;

namespace NodeAgent.Tests.Shards;

/// <summary>Tests the choice of a copy after combinations of faults that the simulator rarely produces. The last primary is n-1.</summary>
public sealed class ElectionTests
{
    private const long Epoch = 1;

    [Fact]
    public void A_running_replica_wins_a_tie_with_a_primary_that_lost_power() =>
        Assert.Equal("n-2", Elect(Floors(), Copy(100), Copy(100) with { IsExact = true }));

    [Fact]
    public void An_empty_replica_does_not_erase_one_with_the_same_record()
    {
        var replica = Copy(0) with { Source = null };

        Assert.Equal("n-1", Elect(Floors(), replica, replica));
        Assert.Equal("n-2", Elect(Floors(), replica with { LoadedNoKeys = true }, replica));
    }

    [Fact]
    public void A_primary_that_lost_power_outranks_the_record_of_a_replica_that_crashed() =>
        Assert.Equal("n-1", Elect(Floors(), Copy(0), Copy(80)));

    [Theory]
    [InlineData(true, "n-2")]
    [InlineData(false, "n-1")]
    public void A_replica_replaces_a_primary_that_crashed_only_if_it_was_connected_until_then(bool sawExit, string expected)
    {
        var replica = Copy(40) with { IsExact = true, IsCaughtUp = true, HasFinalWrites = sawExit };

        Assert.Equal(expected, Elect(Floors(), Copy(0) with { Integrity = Integrity.Probable }, replica));
    }

    [Theory]
    [InlineData(0, "n-3")]
    [InlineData(100, "n-2")]
    public void A_removed_node_takes_over_only_if_all_members_are_below_their_floors(long offsetOfMember, string expected)
    {
        var removed = Copy(100) with { IsExact = true, IsSurplus = true };

        Assert.Equal(expected, Elect(Floors((Ballot.AnyNode, 100)), Copy(0), Copy(offsetOfMember), removed));
    }

    private static CopyStatus Copy(long offset) =>
        new(CopyState.Standby, ShardRules.OnlyShard, new(Epoch, offset), "n-1") { SourceEpoch = Epoch, Priority = 1 };

    private static Ballot Floors(params (string Node, long Offset)[] floors) =>
        new(Epoch, "n-1", floors.ToDictionary(floor => floor.Node, floor => new Position(Epoch, floor.Offset)));

    /// <summary>Returns the only node that claims the role, if the members are n-1 and n-2.</summary>
    private static string Elect(Ballot ballot, params CopyStatus[] copies)
    {
        string[] members = ["n-1", "n-2"];
        var replies = copies
            .Select((copy, index) => new NodeStatus($"n-{index + 1}", new("", "", index)) { Copy = copy, Vote = new(ballot) }).ToList();
        return Assert.Single(
            replies, reply => new Election(reply.Name, replies, members, members) { IsOverdue = true }.Decide() is Decision.Claim).Name;
    }
}
