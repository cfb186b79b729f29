using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Modes.Cluster;
using RedisLib.Slots;

namespace RedisLib.Tests.Modes.Cluster;

public sealed class ClusterPlanTests
{
    private static readonly TopologySpecification Specification = new()
    {
        Mode = RedisMode.Cluster,
        DataNodes = [Node(1, busPort: 901), Node(2), Node(3)],
        Masters = 2,
    };

    [Fact]
    public void New_nodes_get_slots_and_epochs_and_are_introduced_to_each_other()
    {
        var steps = ClusterPlan.Next(Specification, [New(1), New(2), New(3)]).Select(step => step.ToString());

        Assert.Equal(
            [
                "h:1: CLUSTER ADDSLOTSRANGE 0 8191",
                "h:2: CLUSTER ADDSLOTSRANGE 8192 16383",
                "h:1: CLUSTER SET-CONFIG-EPOCH 1",
                "h:2: CLUSTER SET-CONFIG-EPOCH 2",
                "h:3: CLUSTER SET-CONFIG-EPOCH 3",
                "h:1: CLUSTER MEET h 2",
                "h:1: CLUSTER MEET h 3",
                "h:2: CLUSTER MEET h 3",
            ],
            steps);
    }

    [Fact]
    public void Nodes_without_slots_become_replicas_after_all_nodes_have_met()
    {
        ClusterNode[] all = [Line(1, slots: new SlotRange(0, 8191)), Line(2, slots: new SlotRange(8192, 16383)), Line(3)];

        var step = Assert.Single(ClusterPlan.Next(Specification, [Report(1, all), Report(2, all), Report(3, all)]));

        Assert.Equal("h:3: CLUSTER REPLICATE id1", step.ToString());
    }

    [Fact]
    public void A_formed_cluster_needs_no_steps_even_after_a_failover()
    {
        ClusterNode[] all = [Line(1, masterId: "id3"), Line(2, slots: new SlotRange(8192, 16383)), Line(3, slots: new SlotRange(0, 8191))];
        ClusterNodeReport[] reports = [Report(1, all), Report(2, all), Report(3, all)];

        Assert.Empty(ClusterPlan.Next(Specification, reports));
        Assert.Null(ClusterPlan.GetPendingReason(reports));
    }

    [Fact]
    public void A_cluster_is_not_formed_until_each_replica_has_the_epoch_of_its_master()
    {
        ClusterNode[] old = [Line(1, slots: new SlotRange(0, 8191)), Line(2, slots: new SlotRange(8192, 16383)), Line(3, masterId: "id1")];
        ClusterNode[] now = [old[0] with { ConfigEpoch = 4 }, .. old[1..]];

        Assert.StartsWith("h:3 ", ClusterPlan.GetPendingReason([Report(1, now), Report(2, now), Report(3, old)]), StringComparison.Ordinal);
        Assert.Null(ClusterPlan.GetPendingReason([Report(1, now), Report(2, old), Report(3, now)]));
    }

    [Theory]
    [InlineData("127.0.0.2", 3, "h:1: CLUSTER REPLICATE id3")]
    [InlineData("127.0.0.3", 4, "h:1: CLUSTER REPLICATE id3")]
    [InlineData("127.0.0.3", 3, null)]
    public void A_replica_that_uses_its_masters_old_address_is_reconfigured(string host, int port, string? step) =>
        Assert.Equal(
            step, ClusterPlan.Next(Specification, DisconnectedReplica(new(host, port), isCopying: false)).SingleOrDefault()?.ToString());

    [Fact]
    public void A_replica_that_is_syncing_from_another_port_of_its_master_is_not_reconfigured() =>
        Assert.Empty(ClusterPlan.Next(Specification, DisconnectedReplica(new("127.0.0.3", 4), isCopying: true)));

    [Fact]
    public void Slots_left_unassigned_by_an_interrupted_formation_are_assigned()
    {
        ClusterNode[] all = [Line(1, slots: new SlotRange(0, 8191)), Line(2, slots: new SlotRange(8192, 10000)), Line(3)];

        var steps = ClusterPlan.Next(Specification, [Report(1, all), Report(2, all), Report(3, all)]);

        Assert.Equal("h:2: CLUSTER ADDSLOTSRANGE 10001 16383", Assert.Single(steps).ToString());
    }

    [Fact]
    public void Two_separate_clusters_are_not_merged()
    {
        ClusterNode[] one = [Line(1, slots: new SlotRange(0, 16383)), Line(3)];
        ClusterNode[] two = [Line(2, slots: new SlotRange(0, 100))];

        var exception = Assert.Throws<RedisAdministrationException>(() =>
            ClusterPlan.Next(Specification, [Report(1, one), Report(2, two), Report(3, one)]));

        Assert.Contains("different clusters", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Nodes_that_have_not_all_met_yet_are_only_sent_CLUSTER_MEET()
    {
        ClusterNode[] one = [Line(1, slots: new SlotRange(0, 8191)), Line(3)];
        ClusterNode[] two = [Line(2, slots: new SlotRange(8192, 16383)), Line(4)];
        var specification = Specification with { DataNodes = [Node(1), Node(2), Node(3), Node(4)] };

        var steps = ClusterPlan.Next(specification, [Report(1, one), Report(2, two), Report(3, one), Report(4, two)]);

        Assert.All(steps, step => Assert.Equal("MEET", step.Arguments[0]));
    }

    [Fact]
    public void A_lost_masters_replica_is_promoted_before_the_new_node_becomes_a_replica()
    {
        // Node 1 restarted without its data, so it has a new node ID.
        ClusterNode[] all =
            [Line(1), Line(2, slots: new SlotRange(8192, 16383)), Line(
                3, masterId: "gone"), Line(1, slots: new SlotRange(0, 8191)) with { Id = "gone" }];
        ClusterNodeReport[] reports = [Report(1, all), Report(2, all), Report(3, all) with { Copy = new(Offset: 0, Keys: 1) }];

        Assert.Equal("h:3: CLUSTER FAILOVER FORCE", Assert.Single(ClusterPlan.Next(Specification, reports)).ToString());
        Assert.NotNull(ClusterPlan.GetPendingReason(reports));
    }

    [Theory]
    [InlineData(7, 1, 9, 1, 4)]
    [InlineData(9, 1, 7, 1, 3)]
    [InlineData(0, 0, 0, 5, 4)]
    [InlineData(0, 5, 0, 5, 3)]
    [InlineData(0, 4, 9, 5, 4)]
    public void The_most_up_to_date_replica_replaces_a_lost_master(
        long offset3, long keys3, long offset4, long keys4, int promoted) => Assert.Equal(
        $"h:{promoted}: CLUSTER FAILOVER FORCE",
        Assert.Single(ClusterPlan.Next(TwoOrphans, Orphans(new StaleCopy(offset3, keys3), new StaleCopy(offset4, keys4)))).ToString());

    [Fact]
    public void No_failover_is_forced_and_the_replicas_are_listed_if_none_is_clearly_best()
    {
        var error = Assert.Throws<RedisAdministrationException>(
            () => ClusterPlan.Next(TwoOrphans, Orphans(new StaleCopy(0, 5), new StaleCopy(0, 4))));

        Assert.Contains("h:3 (5 keys) and h:4 (4 keys)", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Failover_waits_until_every_replica_has_reported_its_offset_and_key_count() =>
        Assert.Empty(ClusterPlan.Next(TwoOrphans, Orphans(new StaleCopy(0, 5), null)));

    [Fact]
    public void The_slots_of_a_lost_master_without_a_replica_are_reported_when_no_other_steps_remain()
    {
        ClusterNode gone = Line(1, slots: new SlotRange(0, 8191)) with { Id = "gone" };
        ClusterNode[] all = [Line(1, masterId: "id2"), Line(2, slots: new SlotRange(8192, 16383)), Line(3, masterId: "id2"), gone];
        ClusterNodeReport[] reports = [Report(1, all), Report(2, all), Report(3, all)];

        Assert.Contains("the slots 0-8191 belong to", ClusterPlan.GetPendingReason(reports), StringComparison.Ordinal);
        Assert.Contains(
            "0-8191",
            Assert.Throws<RedisAdministrationException>(() => ClusterPlan.Next(Specification, reports)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_former_slot_owner_that_some_nodes_still_list_is_not_treated_as_data_loss()
    {
        ClusterNode gone = Line(1, slots: new SlotRange(0, 8191)) with { Id = "gone" };
        ClusterNode[] old = [Line(1, masterId: "id3"), Line(2, slots: new SlotRange(8192, 16383)), Line(3), gone];
        ClusterNode[] now = [Line(1, masterId: "id3"), Line(2, slots: new SlotRange(8192, 16383)), Line(3, slots: new SlotRange(0, 8191))];

        Assert.Empty(ClusterPlan.Next(Specification, [Report(1, old), Report(2, now), Report(3, now)]));
    }

    private static TopologySpecification TwoOrphans => Specification with { DataNodes = [Node(1), Node(2), Node(3), Node(4)] };

    /// <summary>
    /// Creates reports for a cluster in which node 1 restarted without its data and has a new node ID. Nodes 3 and 4 still replicate the
    /// old ID.
    /// </summary>
    private static ClusterNodeReport[] Orphans(StaleCopy? copy3, StaleCopy? copy4)
    {
        ClusterNode gone = Line(1, slots: new SlotRange(0, 8191)) with { Id = "gone" };
        ClusterNode[] all =
            [Line(1), Line(2, slots: new SlotRange(8192, 16383)), Line(3, masterId: "gone"), Line(4, masterId: "gone"), gone];
        return [Report(1, all), Report(2, all), Report(3, all) with { Copy = copy3 }, Report(4, all) with { Copy = copy4 }];
    }

    /// <summary>
    /// Creates reports for a cluster in which node 1 is a replica that is disconnected from its master, node 3. The master's current
    /// address is 127.0.0.3:3.
    /// </summary>
    private static ClusterNodeReport[] DisconnectedReplica(RedisEndpoint masterAddress, bool isCopying)
    {
        var moved = new RedisEndpoint("127.0.0.3", 3);
        var master = Line(3, slots: new SlotRange(0, 8191)) with { Endpoint = moved };
        ClusterNode[] all = [Line(1, masterId: "id3"), Line(2, slots: new SlotRange(8192, 16383)), master];
        var role = new RoleReply(NodeRole.Replica, masterAddress, IsLinkUp: false, isCopying, 0, []);
        return [Report(1, all) with { Role = role }, Report(2, all), Report(3, all) with { Endpoint = moved }];
    }

    private static TopologyNode Node(int port, int busPort = 0) => new(new RedisEndpoint("h", port), busPort);

    private static ClusterNode Line(int port, string? masterId = null, SlotRange? slots = null) => new(
        $"id{port}", new RedisEndpoint("h", port), 0, [masterId is null ? "master" : "slave"], masterId, 0, IsLinkConnected: true,
        slots is { } range ? [range] : []);

    private static ClusterNodeReport New(int port) => Report(port, [Line(port)]);

    private static ClusterNodeReport Report(int port, ClusterNode[] nodes) => new(
        new RedisEndpoint("h", port),
        new Dictionary<string, string> { ["cluster_state"] = "ok" },
        [.. nodes.Select(node => node.Id == $"id{port}" ? node with { Flags = [.. node.Flags, "myself"] } : node)],
        new RoleReply(NodeRole.Master, null, IsLinkUp: true, IsCopying: false, 0, []),
        null);
}
