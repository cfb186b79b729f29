using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Lifecycle;

namespace Hosting.Tests.Control.Lifecycle;

public sealed class ReplicationStateTests
{
    private static readonly RedisEndpoint[] Nodes = [new("127.0.0.1", 1), new("127.0.0.1", 2), new("127.0.0.1", 3)];
    private static readonly Dictionary<RedisEndpoint, string> Names = new() { [Nodes[0]] = "a", [Nodes[1]] = "b", [Nodes[2]] = "c" };

    [Fact]
    public void A_node_that_has_been_down_for_a_long_time_is_considered_stale()
    {
        var state = Poll(new ReplicationState(), 0, Master(0), Replica(1, of: 0), Replica(2, of: 0));
        state = Poll(state, 1, Unresponsive(0), Master(1), Replica(2, of: 1));
        Assert.Equal("b", state.Master);
        Assert.Equal(["a", "b", "c"], state.Current.Order());

        state = Poll(state, 7, Unresponsive(0), Master(1), Replica(2, of: 1));
        Assert.Equal(["b", "c"], state.Current.Order());
        Assert.Equal(["a", "b", "c"], state.InSync.Order());
    }

    [Fact]
    public void A_disconnected_replica_is_stale_until_it_resynchronizes()
    {
        var state = Poll(new ReplicationState(), 0, Master(0), Replica(1, of: 0));
        state = Poll(state, 1, Master(0), Replica(1, of: 0, problem: "its link is down"));
        state = Poll(state, 6, Master(0), Replica(1, of: 0, problem: "its link is down"));
        Assert.Equal(["a"], state.Current);
        Assert.Equal(["a", "b"], Poll(state, 7, Master(0), Replica(1, of: 0)).Current.Order());
    }

    [Fact]
    public void Replicas_do_not_become_stale_while_the_master_is_unresponsive()
    {
        var state = Poll(new ReplicationState(), 0, Master(0), Replica(1, of: 0));
        state = Poll(state, 1, Master(0), Unresponsive(1));
        state = Poll(state, 60, Unresponsive(0), Unresponsive(1));
        state = Poll(state, 61, Master(0), Unresponsive(1));
        Assert.Equal(["a", "b"], state.Current.Order());
    }

    [Fact]
    public void A_node_from_an_earlier_run_that_no_longer_exists_is_not_current()
    {
        var state = Poll(new ReplicationState { InSync = ["a", "gone"], Current = ["gone"] }, 0, Master(0));
        Assert.Equal(["a"], state.Current);
    }

    [Fact]
    public void A_second_master_is_tracked_as_having_diverged_data()
    {
        var state = Poll(new ReplicationState(), 0, Master(0), Replica(1, of: 0), Replica(2, of: 0));
        state = Poll(state, 1, Master(1), Master(0), Replica(2, of: 1));
        Assert.Equal(["b", "c"], state.InSync.Order());
        Assert.Equal(["b", "c"], state.Current.Order());

        state = Poll(state, 2, Master(1), Unresponsive(0), Replica(2, of: 1));
        Assert.Equal(["a"], state.Diverged);
        Assert.Empty(Poll(state, 3, Master(1), Replica(0, of: 1), Replica(2, of: 1)).Diverged);
    }

    /// <summary>
    /// Returns the updated state after one poll of the given nodes. The first node with the master role is treated as the topology's
    /// master.
    /// </summary>
    private static ReplicationState Poll(ReplicationState state, int second, params NodeDescription[] nodes) => state.Update(
        new TopologyDescription(
            RedisMode.MasterReplica,
            TopologyHealth.Degraded,
            [],
            [.. nodes.Where(node => node.Role == NodeRole.Master).Select(node => node.Endpoint).Take(1)],
            [],
            nodes),
        Names,
        TimeSpan.FromSeconds(second));

    private static NodeDescription Master(int node) => new(Nodes[node], NodeRole.Master, null, [], null);

    private static NodeDescription Replica(int node, int of, string? problem = null) =>
        new(Nodes[node], NodeRole.Replica, Nodes[of], [], problem);

    private static NodeDescription Unresponsive(int node) => new(Nodes[node], NodeRole.Unknown, null, [], "silent");
}
