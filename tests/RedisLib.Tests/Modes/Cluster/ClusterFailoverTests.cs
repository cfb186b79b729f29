using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Modes.Cluster;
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

    private static ClusterNodeReport MasterReport(int port) => Report(port, Master(port).Role!, masterId: null);

    private static ClusterNodeReport ReplicaReport(int port, DataNodeReport role) => Report(port, role.Role!, masterId: "id1");

    private static ClusterNodeReport Report(int port, RoleReply role, string? masterId) => new(
        At(port),
        new Dictionary<string, string>(),
        [new ClusterNode($"id{port}", At(port), 0, ["myself"], masterId, 0, IsLinkConnected: true, [])],
        role,
        null);
}
