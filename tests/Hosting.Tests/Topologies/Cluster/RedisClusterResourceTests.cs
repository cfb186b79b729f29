using RedisLib;
using RedisLib.Administration;
using RedisLib.Slots;

namespace Hosting.Tests.Topologies.Cluster;

public sealed class RedisClusterResourceTests
{
    private static readonly TopologyDescription Degraded = new(RedisMode.Cluster, TopologyHealth.Degraded, ["a problem"], [], [], []);

    [Fact]
    public void A_cluster_that_is_migrating_slots_is_repaired_only_if_a_node_has_a_problem()
    {
        var cluster = new RedisClusterResource("cache", masters: 3, replicasPerMaster: 1);

        Assert.True(cluster.NeedsRepair(Degraded));
        Assert.False(cluster.NeedsRepair(Degraded with { OpenSlots = [new SlotRange(1, 1)] }));
        Assert.True(cluster.NeedsRepair(Degraded with
        {
            OpenSlots = [new SlotRange(1, 1)],
            Nodes = [new NodeDescription(new RedisEndpoint("a", 1), NodeRole.Master, null, [], "takes the cluster for down")],
        }));
    }
}
