using RedisLib;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Files;
using RedisTopologies.Hosting.Planning;

namespace Hosting.Tests.Planning;

public sealed class MembershipTests
{
    private static readonly TopologyShape Group = new(DataNodes: 5, Sentinels: 0, Masters: 1, HasBus: true) { Spares = 2 };

    [Fact]
    public void All_nodes_are_members_but_the_spare_ones()
    {
        Assert.Equal(["cache-1", "cache-2", "cache-3"], Membership.Of(Group, "cache", kept: null).Members);
        Assert.Equal(
            ["cache-1", "cache-2", "cache-sentinel-1"],
            Membership.Of(new TopologyShape(DataNodes: 2, Sentinels: 1, Masters: 1, HasBus: false), "cache", kept: null).Members);
    }

    [Fact]
    public void Spare_nodes_are_taken_in_order_and_each_once()
    {
        var membership = Membership.Of(Group, "cache", kept: null);
        membership.Leave("cache-2");
        Assert.Equal(["cache-2", "cache-4", "cache-5", null], new[] { 1, 2, 3, 4 }.Select(_ => membership.TakeSpare()));
        Assert.False(membership.HasSpare);
        Assert.False(membership.Join("cache-2"));
        Assert.Equal(1, membership.Departures["cache-2"]);
    }

    [Fact]
    public void Kept_data_has_the_members_that_it_had_and_nodes_that_were_declared_since()
    {
        var kept = Kept("cache-1", "cache-2", "cache-4") with
        {
            Members = ["cache-2", "cache-4"],
            Departures = new Dictionary<string, int> { ["cache-1"] = 1 },
        };

        var membership = Membership.Of(Group, "cache", KeptState.Parse(kept.ToJson()));

        Assert.Equal(["cache-2", "cache-3", "cache-4"], membership.Members);
        Assert.Equal(1, membership.Departures["cache-1"]);
    }

    [Fact]
    public void Data_of_before_there_were_spare_nodes_has_its_first_ones() =>
        Assert.Equal(["cache-1", "cache-2", "cache-3"], Membership.Of(Group, "cache", Kept("cache-1", "cache-2", "cache-3")).Members);

    private static KeptState Kept(params string[] nodes) => new(
        "cache",
        RedisMode.Raft,
        RedisRuntime.Process,
        nodes.ToDictionary(node => node, node => new NodePorts(7000 + node[^1], 8000 + node[^1])),
        Master: null,
        InSync: []);
}
