using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;

namespace Hosting.Tests.Control.Resizing;

public sealed class SpareNodeTests
{
    private readonly IDistributedApplicationBuilder _builder = TestApplication.NewBuilder();

    [Fact]
    public void Spare_nodes_take_the_fixed_ports_after_those_of_the_declared_nodes()
    {
        var topology = _builder.AddRedisSentinel("cache", replicas: 1, sentinels: 1).WithSpareNodes(1).Resource;

        var ports = FixedPorts.Assign(topology, topology.Shape, 7000, new Dictionary<string, NodePorts>());

        Assert.Equal([7000, 7001, 7003, 7002], topology.Shape.NodeNames("cache").Select(node => ports[node].Port));
    }

    [Fact]
    public void Nodes_keep_their_fixed_ports_when_the_counts_change_but_not_when_the_first_port_does()
    {
        var small = _builder.AddRedisRaft("cache").Resource;
        var before = FixedPorts.Assign(small, small.Shape, 7000, new Dictionary<string, NodePorts>());
        var grown = TestApplication.NewBuilder().AddRedisRaft("cache", nodes: 4).Resource;

        var after = FixedPorts.Assign(grown, grown.Shape, 7000, before);

        Assert.All(before, node => Assert.Equal(node.Value, after[node.Key]));
        Assert.Equal(new NodePorts(7006, 7007), after["cache-4"]);
        Assert.Equal(new NodePorts(8000, 8004), FixedPorts.Assign(grown, grown.Shape, 8000, before)["cache-1"]);
    }

    [Fact]
    public void Invalid_spare_nodes_are_rejected()
    {
        var cluster = _builder.AddRedisCluster("cluster");

        Assert.Throws<ArgumentOutOfRangeException>(() => cluster.WithSpareNodes(-1));
        Assert.Throws<ArgumentOutOfRangeException>(() => cluster.WithSpareNodes(101));
        Assert.Throws<DistributedApplicationException>(() => _builder.AddRedisServer("single").WithSpareNodes(1));
    }
}
