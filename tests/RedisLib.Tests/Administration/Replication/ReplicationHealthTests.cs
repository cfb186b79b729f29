using RedisLib.Administration;
using RedisLib.Administration.Replication;
using static RedisLib.Tests.Administration.Reports;

namespace RedisLib.Tests.Administration.Replication;

public sealed class ReplicationHealthTests
{
    [Fact]
    public void A_master_with_all_replicas_in_sync_is_healthy()
    {
        var description = Describe(Master(1, 2, 3), Replica(2, of: 1), Replica(3, of: 1));

        Assert.Equal(TopologyHealth.Healthy, description.Health);
        Assert.Equal([At(1)], description.Masters);
        Assert.Equal([At(2), At(3)], description.Replicas);
        Assert.Empty(description.Problems);
    }

    [Fact]
    public void A_topology_without_a_master_is_unhealthy()
    {
        var description = Describe(UnresponsiveNode(1), Replica(2, of: 1, isLinkUp: false), Replica(3, of: 1, isLinkUp: false));

        Assert.Equal(TopologyHealth.Unhealthy, description.Health);
        Assert.Empty(description.Masters);
        Assert.Contains("no node is a primary", description.Problems[0], StringComparison.Ordinal);
    }

    [Fact]
    public void A_disconnected_or_unresponsive_replica_is_reported_and_degrades_the_topology()
    {
        var description = Describe(Master(1), Replica(2, of: 1, isLinkUp: false), UnresponsiveNode(3));

        Assert.Equal(TopologyHealth.Degraded, description.Health);
        Assert.Contains(
            description.Problems, problem => problem.StartsWith("h:2: its link to the primary h:1 is down", StringComparison.Ordinal));
        Assert.Contains("h:3 is silent", description.Problems);
        Assert.Equal(NodeRole.Unknown, description.Nodes[2].Role);
    }

    [Fact]
    public void With_two_masters_the_one_with_replicas_is_chosen_and_the_other_is_reported()
    {
        var description = Describe(Master(1), Master(2, 3), Replica(3, of: 2));

        Assert.Equal([At(2)], description.Masters);
        Assert.Equal(TopologyHealth.Degraded, description.Health);
        Assert.StartsWith("h:1: reports that it is the primary", Assert.Single(description.Problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "A failover may be in progress")]
    [InlineData(false, "run REPLICAOF on the node whose data should be discarded")]
    public void REPLICAOF_is_advised_for_a_second_master_only_outside_a_failover(bool isListed, string advice)
    {
        var description = Describe(isListed ? Master(1, 2) : Master(1), Master(2, 3), Replica(3, of: 2));

        Assert.EndsWith(advice, description.Problems[0], StringComparison.Ordinal);
    }

    [Fact]
    public void A_replica_of_another_master_is_reported_and_not_listed_as_a_replica()
    {
        var description = Describe(Master(1, 2), Replica(2, of: 1), Replica(3, of: 4), Master(4));

        Assert.Equal([At(1)], description.Masters);
        Assert.Equal([At(2)], description.Replicas);
        Assert.Contains("h:3: replicates from a second primary, h:4, instead of h:1", description.Problems);
    }

    [Fact]
    public void A_replica_that_uses_another_address_for_its_master_is_healthy() =>
        Assert.Equal(TopologyHealth.Healthy, Describe(Master(1, 2), Replica(2, of: 1001)).Health);

    [Fact]
    public void The_preferred_master_wins_a_tie() =>
        Assert.Equal(At(2), ReplicationHealth.FindMaster([Master(1), Master(2)], preferred: At(2))!.Endpoint);

    [Fact]
    public void A_promoted_replica_wins_over_a_partitioned_master_that_still_lists_its_replicas()
    {
        Assert.Equal(At(2), ReplicationHealth.FindMaster([Master(1, 2), Promoted(2)], preferred: At(1))!.Endpoint);
        Assert.Equal(At(2), ReplicationHealth.FindMaster([Master(1, 2, 3), Promoted(2, 3), Replica(3, of: 2)], preferred: At(1))!.Endpoint);

        static DataNodeReport Promoted(int port, params int[] replicas) =>
            Master(port) with { Role = Master(port, replicas).Role! with { Offset = 100 } };
    }

    [Fact]
    public void A_replica_that_restarts_as_an_empty_master_loses_to_the_master_that_still_lists_it()
    {
        Assert.Equal(At(1), ReplicationHealth.FindMaster([Master(1, 2), Master(2)], preferred: At(1))!.Endpoint);
        Assert.Equal(At(1), ReplicationHealth.FindMaster([Master(2), Master(1, 2)])!.Endpoint);
    }

    [Fact]
    public void A_master_without_a_replica_is_degraded_unless_it_is_the_only_configured_node()
    {
        Assert.Equal(TopologyHealth.Degraded, Describe(Master(1), UnresponsiveNode(2)).Health);
        Assert.Equal(TopologyHealth.Healthy, Describe(Master(1)).Health);
    }

    [Fact]
    public void A_sentinel_configured_as_a_data_node_is_reported()
    {
        var sentinel = new DataNodeReport(At(3), new RoleReply(NodeRole.Sentinel, null, IsLinkUp: true, IsCopying: false, 0, []), null);

        Assert.Contains(
            Describe(Master(1, 2), Replica(2, of: 1), sentinel).Problems,
            problem => problem.StartsWith("h:3: expected a data node", StringComparison.Ordinal));
    }

    private static TopologyDescription Describe(params DataNodeReport[] reports) =>
        ReplicationHealth.Describe(RedisMode.MasterReplica, reports);
}
