using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Network.Faults;

namespace Hosting.Tests.Network.Faults;

/// <summary>Uses a cluster with masters n1 and n2, and a replica n3 of n1. Node nX announces port X and listens on X + 10.</summary>
public sealed class BypassCheckTests
{
    private static readonly Link Replication = new("n3", "n1", CanReplicate: true);
    private static readonly Link[] Bus = [new("n1", "n2"), new("n2", "n1"), new("n3", "n1"), new("n1", "n3")];
    private static readonly NetworkFault PartitionOfFirst = new NetworkFault.Partition("n1");

    [Fact]
    public void Nothing_is_missing_if_the_relay_carries_every_link() => Assert.Null(FindMissing(PartitionOfFirst, [.. Bus, Replication]));

    [Fact]
    public void A_bus_link_does_not_replace_the_replication_link() => Assert.Equal(Replication, FindMissing(PartitionOfFirst, Bus));

    [Fact]
    public void Both_masters_must_connect_through_the_relay() =>
        Assert.Equal(Bus[0], FindMissing(PartitionOfFirst, [.. Bus[1..], Replication]));

    [Fact]
    public void A_link_that_the_fault_does_not_affect_is_not_required() => Assert.Null(FindMissing(new NetworkFault.Partition("n2"), Bus));

    [Fact]
    public void A_link_that_an_active_fault_cuts_is_not_required() =>
        Assert.Null(FindMissing(PartitionOfFirst, Bus, active: new NetworkFault.Partition("n3")));

    [Fact]
    public void A_replica_with_a_problem_is_required_only_if_it_follows_a_direct_port()
    {
        Assert.Null(FindMissing(PartitionOfFirst, Bus, replica: Node(3, master: 1, "The link is down.")));
        Assert.Equal(Replication, FindMissing(PartitionOfFirst, Bus, replica: Node(3, master: 11, "It follows another master.")));
    }

    [Fact]
    public void A_master_that_has_left_the_cluster_is_not_required() =>
        Assert.Null(FindMissing(PartitionOfFirst, Bus[..2], replica: Node(3, master: null, "It isn't in the cluster.")));

    private static NodeDescription Node(int port, int? master = null, string? problem = null) => new(
        new("127.0.0.1", port),
        master is null ? NodeRole.Master : NodeRole.Replica,
        master is null ? null : new RedisEndpoint("127.0.0.1", master.Value),
        [new(port, port)],
        problem);

    private static Link? FindMissing(NetworkFault fault, Link[] relayed, NodeDescription? replica = null, NetworkFault? active = null)
    {
        var observed = new TopologyDescription(
            RedisMode.Cluster, TopologyHealth.Healthy, [], [], [], [Node(1), Node(2), replica ?? Node(3, master: 1)]);
        var expected = BypassCheck.GetExpectedLinks(observed, port => $"n{port % 10}");
        return BypassCheck.FindMissing(fault, active is null ? [] : [active], expected, relayed);
    }
}
