using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib;
using RedisLib.Administration;
using RedisLib.Slots;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Status;

namespace Hosting.Tests.Control.Status;

public sealed class NodeStatusTests
{
    private static readonly RedisTopologyResource Topology = new RedisReplicationResource("cache", replicas: 1);
    private static readonly RedisEndpoint First = new("127.0.0.1", 1);
    private static readonly RedisEndpoint Second = new("127.0.0.1", 2);
    private static readonly Dictionary<RedisEndpoint, string> Names = new() { [First] = "cache-1", [Second] = "cache-2" };

    [Fact]
    public void A_replica_shows_the_name_of_its_master() => Assert.Equal(
        new Dictionary<string, string> { ["redis.master"] = "cache-1", ["redis.role"] = "replica" },
        NodeStatus.GetProperties(Topology, new NodeDescription(Second, NodeRole.Replica, First, [], Problem: null), default, Names));

    [Fact]
    public void A_cluster_master_shows_its_slots() => Assert.Equal(
        new Dictionary<string, string> { ["redis.role"] = "master", ["redis.slots"] = "0-5460 7000" },
        NodeStatus.GetProperties(
            Topology, new NodeDescription(First, NodeRole.Master, null, [new(0, 5460), new(7000, 7000)], Problem: null), default, Names));

    [Fact]
    public void An_unresponsive_node_shows_its_error() => Assert.Equal(
        new Dictionary<string, string> { ["redis.problem"] = "It is gone.", ["redis.role"] = "not answering" },
        NodeStatus.GetProperties(Topology, new NodeDescription(First, NodeRole.Unknown, null, [], "It is gone."), default, Names));

    [Fact]
    public void The_summary_counts_nodes_and_names_the_master() => Assert.Equal(
        "1 of 2 up, primary cache-2", NodeStatus.GetSummary(Topology, Describe(TopologyHealth.Degraded), Names, isRetired: false));

    [Theory]
    [InlineData(true, TopologyHealth.Healthy, "1 of 1 up, retired by a migration")]
    [InlineData(false, TopologyHealth.Unhealthy, "1 of 1 up, no primary")]
    public void A_retired_topology_is_healthy_only_after_its_agents_have_elected_a_node(bool isElected, TopologyHealth health, string text)
    {
        var observed = Describe(TopologyHealth.Unhealthy) with
        {
            Masters = [],
            Nodes = [new(Second, NodeRole.Replica, isElected ? new("127.0.0.1", 0) : null, [], Problem: null)],
        };

        Assert.Equal(health, NodeStatus.AsRetired(observed).Health);
        Assert.Equal(text, NodeStatus.GetSummary(Topology, observed, Names, isRetired: true));
    }

    [Fact]
    public void Node_addresses_in_an_error_are_replaced_with_node_names() => Assert.Equal(
        "cache-1 does not follow cache-2, nor does 127.0.0.1:22 or 1.2.3.4",
        NodeStatus.ReplaceAddresses("127.0.0.1:1 does not follow 127.0.0.1:2, nor does 127.0.0.1:22 or 1.2.3.4", Names));

    [Theory]
    [InlineData(TopologyHealth.Healthy, HealthStatus.Healthy)]
    [InlineData(TopologyHealth.Degraded, HealthStatus.Degraded)]
    [InlineData(TopologyHealth.Unhealthy, HealthStatus.Unhealthy)]
    public void Topology_health_maps_to_the_matching_health_check_status(TopologyHealth health, HealthStatus status) =>
        Assert.Equal(status, TopologyHealthChecks.CheckTopology(Describe(health)).Status);

    [Fact]
    public void A_topology_that_is_not_formed_is_not_healthy() =>
        Assert.Equal(HealthStatus.Unhealthy, TopologyHealthChecks.CheckTopology(null).Status);

    [Fact]
    public void An_unhealthy_topology_reports_its_problems() => Assert.Equal(
        "cache-1 is gone; cache-2 follows nobody",
        TopologyHealthChecks.CheckTopology(
            Describe(TopologyHealth.Unhealthy) with { Problems = ["cache-1 is gone.", "cache-2 follows nobody"] }).Description);

    [Theory]
    [InlineData(NodeRole.Master, false, "primary 127.0.0.1:1")]
    [InlineData(NodeRole.Unknown, false, "not answering 127.0.0.1:1")]
    [InlineData(NodeRole.Unknown, true, "paused 127.0.0.1:1")]
    public void The_link_text_shows_the_node_role_or_state_before_the_address(NodeRole role, bool isPaused, string text) =>
        Assert.Equal(
            text,
            NodeStatus.GetLinkText(
                Topology, new NodeDescription(First, role, null, [], Problem: null), new InjectedFaults(isPaused, IsPartitioned: false)));

    [Theory]
    [InlineData(NodeRole.Replica, null, HealthStatus.Healthy)]
    [InlineData(NodeRole.Replica, "its link is down", HealthStatus.Degraded)]
    [InlineData(NodeRole.Unknown, "no answer", HealthStatus.Unhealthy)]
    public void A_node_is_healthy_when_it_responds_and_has_no_problem(NodeRole role, string? problem, HealthStatus status) =>
        Assert.Equal(status, TopologyHealthChecks.CheckNode(Topology, new NodeDescription(First, role, null, [], problem)).Status);

    private static TopologyDescription Describe(TopologyHealth health) => new(
        RedisMode.MasterReplica,
        health,
        health == TopologyHealth.Healthy ? [] : ["cache-1 is gone."],
        [Second],
        [],
        [new(First, NodeRole.Unknown, null, [], "cache-1 is gone."), new(Second, NodeRole.Master, null, Array.Empty<SlotRange>(), null)]);
}
