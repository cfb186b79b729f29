using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Modes.Cluster;
using RedisLib.Slots;
using static RedisLib.Tests.Administration.Reports;

namespace RedisLib.Tests.Modes.Cluster;

public sealed class ClusterFailoverTests
{
    private static readonly ClusterNodeReport UnresponsiveMaster = new(At(1), new Dictionary<string, string>(), [], null, "h:1 is silent");

    [Fact]
    public void An_out_of_sync_replica_cannot_force_a_failover_of_a_live_master() => Assert.Throws<RedisAdministrationException>(
        () => ClusterFailover.Choose([MasterReport(1), ReplicaReport(2, Replica(2, of: 1, isLinkUp: false))], At(2)));

    [Fact]
    public void A_replica_with_data_forces_a_failover_of_an_unresponsive_master() => Assert.Equal(
        (At(2), true), ClusterFailover.Choose([UnresponsiveMaster, ReplicaReport(2, Replica(2, of: 1, isLinkUp: false))], At(2)));

    [Fact]
    public void An_in_sync_replica_uses_a_coordinated_failover() => Assert.Equal(
        (At(2), false), ClusterFailover.Choose([MasterReport(1), ReplicaReport(2, Replica(2, of: 1))], At(2)));

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    public void A_replica_that_may_have_no_data_cannot_force_a_failover(long offset) => Assert.Throws<RedisAdministrationException>(
        () => ClusterFailover.Choose([UnresponsiveMaster, ReplicaReport(2, Replica(2, of: 1, isLinkUp: false, offset: offset))], At(2)));

    [Fact]
    public void A_syncing_replica_cannot_force_a_failover() => Assert.Throws<RedisAdministrationException>(
        () => ClusterFailover.Choose([UnresponsiveMaster, ReplicaReport(2, SyncingReplica(2, of: 1))], At(2)));

    [Theory]
    [InlineData("id1", 1, 5, true)]
    [InlineData("id1", 1, 6, true)]
    [InlineData(null, 1, 5, false)]
    [InlineData("id1", 2, 5, false)]
    [InlineData("id1", 1, 7, false)]
    public void An_election_waits_for_a_master_whose_vote_it_needs(string? masterId, long masterEpoch, long currentEpoch, bool canStart)
    {
        ClusterNodeReport[] reports = [UnresponsiveMaster, View(2), View(3), View(4, masterId, masterEpoch, currentEpoch)];

        Assert.Equal(canStart, ClusterFailover.GetElectionBlocker(reports, At(2)) is null);
    }

    [Fact]
    public void An_election_does_not_wait_for_a_minority_of_the_masters() =>
        Assert.Null(ClusterFailover.GetElectionBlocker([View(1), View(2), View(3), View(4, masterId: null)], At(2)));

    [Fact]
    public void A_takeover_does_not_wait_if_most_masters_are_down() =>
        Assert.Null(ClusterFailover.GetElectionBlocker([UnresponsiveMaster, View(2), View(4, masterId: null)], At(2)));

    /// <summary>Returns one node's view of a cluster in which node 2 replicates node 1, and the other three nodes own slots.</summary>
    private static ClusterNodeReport View(int port, string? masterId = "id1", long masterEpoch = 1, long currentEpoch = 5) => new(
        At(port),
        new Dictionary<string, string> { ["cluster_current_epoch"] = $"{currentEpoch}" },
        [
            .. Enumerable.Range(1, 4).Select(node => new ClusterNode(
                $"id{node}",
                At(node),
                0,
                node == port ? ["myself"] : [],
                node == 2 ? masterId : null,
                node == 1 ? masterEpoch : 0,
                IsLinkConnected: true,
                node == 2 ? [] : [new SlotRange(node, node)])),
        ],
        null,
        null);

    private static ClusterNodeReport MasterReport(int port) => Report(port, Master(port).Role!, masterId: null);

    private static ClusterNodeReport ReplicaReport(int port, DataNodeReport role) => Report(port, role.Role!, masterId: "id1");

    private static ClusterNodeReport Report(int port, RoleReply role, string? masterId) => new(
        At(port),
        new Dictionary<string, string>(),
        [new ClusterNode($"id{port}", At(port), 0, ["myself"], masterId, 0, IsLinkConnected: true, [])],
        role,
        null);
}
