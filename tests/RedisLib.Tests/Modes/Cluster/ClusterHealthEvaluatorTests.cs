using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Modes.Cluster;
using RedisLib.Slots;
using static RedisLib.Tests.Administration.Reports;

namespace RedisLib.Tests.Modes.Cluster;

public sealed class ClusterHealthEvaluatorTests
{
    [Fact]
    public void A_cluster_is_healthy_if_all_slots_are_served_and_every_master_has_a_replica()
    {
        var description = ClusterHealthEvaluator.Describe(
            [MasterReport(1, 8192, 16383), MasterReport(2, 0, 8191), ReplicaReport(3, of: 1), ReplicaReport(4, of: 2)]);

        Assert.Equal(TopologyHealth.Healthy, description.Health);
        Assert.Equal([At(2), At(1)], description.Masters);
        Assert.Equal([At(3), At(4)], description.Replicas);
        Assert.Equal([new SlotRange(8192, 16383)], description.Nodes[2].Slots);
    }

    [Fact]
    public void The_slots_of_an_unresponsive_master_are_reported_as_not_served()
    {
        var description = ClusterHealthEvaluator.Describe(
            [MasterReport(1, 0, 8191), Unresponsive(2), ReplicaReport(3, of: 1), ReplicaReport(4, of: 2, isLinkUp: false)]);

        Assert.Equal(TopologyHealth.Unhealthy, description.Health);
        Assert.Equal("8192 of 16384 slots are not served by any reachable node", description.Problems[0]);
    }

    [Fact]
    public void The_cluster_is_unhealthy_if_a_master_reports_it_as_down() => Assert.Equal(
        TopologyHealth.Unhealthy,
        ClusterHealthEvaluator.Describe([MasterReport(1, 0, 16383) with { Info = State("fail") }, ReplicaReport(2, of: 1)]).Health);

    [Fact]
    public void The_cluster_is_degraded_if_a_replica_reports_it_as_down()
    {
        var description = ClusterHealthEvaluator.Describe(
            [MasterReport(1, 0, 16383), ReplicaReport(2, of: 1), ReplicaReport(3, of: 1) with { Info = State("fail") }]);

        Assert.Equal(TopologyHealth.Degraded, description.Health);
        Assert.Equal(["h:3: reports that the cluster is down (cluster_state:fail)"], description.Problems);
    }

    [Fact]
    public void A_cluster_configured_without_replicas_is_healthy() =>
        Assert.Equal(
            TopologyHealth.Healthy, ClusterHealthEvaluator.Describe([MasterReport(1, 0, 8000), MasterReport(2, 8001, 16383)]).Health);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_cluster_is_degraded_if_a_masters_only_replica_is_not_ready(bool isUnresponsive)
    {
        var description = ClusterHealthEvaluator.Describe(
            [MasterReport(1, 0, 16383), isUnresponsive ? Unresponsive(2) : ReplicaReport(2, of: 1, isLinkUp: false)]);

        Assert.Equal(TopologyHealth.Degraded, description.Health);
        Assert.Contains("h:1: no replica is ready for failover", description.Problems);
    }

    [Fact]
    public void Migrating_slots_degrade_the_cluster_and_are_reported_once()
    {
        OpenSlot[] open = [new(9, "id1", "id2"), new(8, "id1", "id2"), new(3, "id1", "id2"), new(5, "id1", "gone")];
        var source = WithOpenSlots(MasterReport(1, 0, 8191), open);
        var target = WithOpenSlots(MasterReport(2, 8192, 16383), open[..3]);

        var description = ClusterHealthEvaluator.Describe([source, target, ReplicaReport(3, of: 1), ReplicaReport(4, of: 2)]);

        Assert.Equal(TopologyHealth.Degraded, description.Health);
        Assert.Equal([new SlotRange(3, 3), new SlotRange(5, 5), new SlotRange(8, 9)], description.OpenSlots);
        Assert.Equal(2, description.Problems.Count);
        Assert.StartsWith("h:1: is migrating slots to h:2 (3, 8-9). ", description.Problems[0], StringComparison.Ordinal);
        Assert.StartsWith("h:1: is migrating slots to the node gone (5). ", description.Problems[1], StringComparison.Ordinal);
    }

    [Fact]
    public void The_cluster_is_unhealthy_if_no_node_responds() =>
        Assert.Equal(TopologyHealth.Unhealthy, ClusterHealthEvaluator.Describe([Unresponsive(1), Unresponsive(2)]).Health);

    private static ClusterNodeReport MasterReport(int port, int first, int last) =>
        Report(Node(port, "master", null, new SlotRange(first, last)), Master(port).Role!);

    private static ClusterNodeReport WithOpenSlots(ClusterNodeReport report, OpenSlot[] slots) =>
        report with { Nodes = [report.Myself! with { OpenSlots = slots }] };

    private static ClusterNodeReport ReplicaReport(int port, int of, bool isLinkUp = true) =>
        Report(Node(port, "slave", $"id{of}"), Replica(port, of, isLinkUp).Role!);

    private static ClusterNodeReport Unresponsive(int port) =>
        new(At(port), new Dictionary<string, string>(), [], null, $"h:{port} is silent");

    private static ClusterNodeReport Report(ClusterNode node, RoleReply role) => new(node.Endpoint!.Value, State("ok"), [node], role, null);

    private static ClusterNode Node(int port, string role, string? masterId, params SlotRange[] slots) =>
        new($"id{port}", At(port), 0, ["myself", role], masterId, 0, IsLinkConnected: true, slots);

    private static Dictionary<string, string> State(string state) => new() { ["cluster_state"] = state };
}
