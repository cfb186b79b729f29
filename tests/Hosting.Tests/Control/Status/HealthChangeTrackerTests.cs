using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Status;

namespace Hosting.Tests.Control.Status;

public sealed class HealthChangeTrackerTests
{
    private readonly HealthChangeTracker _tracker = new();

    [Fact]
    public void A_lost_node_is_reported_immediately_and_only_once() =>
        Assert.Equal([TopologyEvent.Unhealthy, .. NoEvents(20)], Observe(20 + 1, TopologyHealth.Degraded, unresponsive: 1));

    [Fact]
    public void A_failover_after_a_node_is_lost_is_not_reported_as_a_new_problem()
    {
        Assert.Equal([TopologyEvent.Unhealthy, .. NoEvents(2)], Observe(3, TopologyHealth.Unhealthy, unresponsive: 1));
        Assert.Equal(NoEvents(2), Observe(2, TopologyHealth.Degraded, unresponsive: 1));
    }

    [Fact]
    public void A_second_lost_node_is_also_reported()
    {
        Observe(3, TopologyHealth.Degraded, unresponsive: 1);
        Assert.Equal([TopologyEvent.Unhealthy, .. NoEvents(1)], Observe(2, TopologyHealth.Degraded, unresponsive: 2));
    }

    [Fact]
    public void Degraded_health_without_a_lost_node_is_reported_only_if_it_persists()
    {
        Assert.Equal(NoEvents(4), Observe(4, TopologyHealth.Degraded, unresponsive: 0));
        Assert.Equal(NoEvents(1), Observe(1, TopologyHealth.Healthy, unresponsive: 0));
        Assert.Equal([.. NoEvents(4), TopologyEvent.Unhealthy, .. NoEvents(4)], Observe(9, TopologyHealth.Degraded, unresponsive: 0));
    }

    [Fact]
    public void Worsening_health_after_a_node_is_lost_is_reported_if_it_persists()
    {
        Observe(1, TopologyHealth.Degraded, unresponsive: 1);
        Assert.Equal([.. NoEvents(4), TopologyEvent.Unhealthy], Observe(5, TopologyHealth.Unhealthy, unresponsive: 1));
    }

    [Fact]
    public void Recovery_from_a_reported_problem_is_reported_once()
    {
        Observe(1, TopologyHealth.Degraded, unresponsive: 1);
        Assert.Equal([TopologyEvent.Recovered, .. NoEvents(3)], Observe(4, TopologyHealth.Healthy, unresponsive: 0));
    }

    private TopologyEvent[] Observe(int times, TopologyHealth health, int unresponsive) =>
        [.. Enumerable.Range(0, times).Select(_ => _tracker.Observe(new TopologyDescription(
            RedisMode.MasterReplica,
            health,
            [],
            [],
            [],
            [.. Enumerable.Range(1, 3).Select(port => new NodeDescription(
                new RedisEndpoint("127.0.0.1", port), port <= unresponsive ? NodeRole.Unknown : NodeRole.Replica, null, [], null))])))];

    private static IEnumerable<TopologyEvent> NoEvents(int times) => Enumerable.Repeat(TopologyEvent.None, times);
}
