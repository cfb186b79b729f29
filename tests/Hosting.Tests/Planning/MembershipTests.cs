using RedisLib;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Files;

namespace Hosting.Tests.Planning;

public sealed class MembershipTests
{
    private static readonly TopologyShape Group = new(DataNodes: 5, Sentinels: 0, Masters: 1, HasBus: true) { Spares = 2 };

    [Fact]
    public void The_membership_includes_all_nodes_except_spares()
    {
        Assert.Equal(["cache-1", "cache-2", "cache-3"], Membership.Create(Group, "cache", saved: null).Members);
        Assert.Equal(
            ["cache-1", "cache-2", "cache-sentinel-1"],
            Membership.Create(new TopologyShape(DataNodes: 2, Sentinels: 1, Masters: 1, HasBus: false), "cache", saved: null).Members);
    }

    [Fact]
    public void A_removed_node_becomes_the_first_spare()
    {
        var membership = Membership.Create(Group, "cache", saved: null);
        membership.Leave("cache-2");
        Assert.Equal(["cache-2", "cache-4", "cache-5"], membership.Spares);
        Assert.True(membership.Join("cache-2"));
        Assert.False(membership.Join("cache-2"));
        Assert.Equal(1, membership.RemovalCounts["cache-2"]);
    }

    [Fact]
    public void Persisted_membership_is_restored_if_the_counts_are_unchanged()
    {
        var kept = CreateState("cache-1", "cache-2", "cache-3", "cache-4") with
        {
            Members = ["cache-2", "cache-4"],
            Departures = new Dictionary<string, int> { ["cache-1"] = 1 },
        };

        var membership = Membership.Create(Group, "cache", PersistedState.Parse(kept.ToJson()));

        Assert.Equal(["cache-2", "cache-4"], membership.Members);
        Assert.Equal(1, membership.RemovalCounts["cache-1"]);
        Assert.Null(membership.Resize);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Changed_counts_start_the_previous_members_and_then_resize(bool hasSavedCounts)
    {
        var saved = CreateState("cache-1", "cache-2", "cache-4") with { Declared = hasSavedCounts ? new(2, 1) : null };

        var membership = Membership.Create(Group, "cache", PersistedState.Parse(saved.ToJson()));

        Assert.Equal(["cache-1", "cache-2", "cache-4"], membership.Members);
        Assert.Equal(["cache-3"], membership.Resize!.Joining);
        Assert.Equal(["cache-4"], membership.Resize.Leaving);
        Assert.Null(membership.Resize.Shards);
    }

    [Fact]
    public void An_unfinished_resize_is_restored()
    {
        var saved = CreateState("cache-1", "cache-2", "cache-3") with { Declared = Group.Size, Resize = new(["cache-5"], [], 4) };

        var restored = PersistedState.Parse(saved.ToJson());

        Assert.Equal(5, Membership.GetHighestNumber(restored));
        Assert.Equivalent(saved.Resize, Membership.Create(Group, "cache", restored).Resize, strict: true);
    }

    [Fact]
    public void Persisted_state_without_a_membership_list_defaults_to_the_initial_nodes() =>
        Assert.Equal(
            ["cache-1", "cache-2", "cache-3"], Membership.Create(Group, "cache", CreateState("cache-1", "cache-2", "cache-3")).Members);

    private static PersistedState CreateState(params string[] nodes) => new(
        "cache",
        RedisMode.Raft,
        RedisRuntime.Process,
        nodes.ToDictionary(node => node, node => new NodePorts(7000 + node[^1], 8000 + node[^1])),
        Master: null,
        InSync: []);
}
