using RedisLib.Administration.Replication;
using static RedisLib.Tests.Administration.Reports;

namespace RedisLib.Tests.Administration.Replication;

public sealed class ReplicaSelectionTests
{
    [Fact]
    public void The_replica_with_the_highest_offset_is_promoted_by_default() =>
        Assert.Equal(At(3), ReplicaSelection.Choose([Master(1, 2, 3), Replica(2, of: 1, offset: 5), Replica(3, of: 1, offset: 7)], null));

    [Fact]
    public void An_out_of_sync_replica_cannot_replace_a_live_master() =>
        Assert.Throws<RedisAdministrationException>(() => ReplicaSelection.Choose([Master(1), Replica(2, of: 1, isLinkUp: false)], At(2)));

    [Fact]
    public void The_replica_with_the_highest_offset_replaces_a_dead_master() => Assert.Equal(
        At(3), ReplicaSelection.ChooseAfterFailure(
            [UnresponsiveNode(1), Replica(2, of: 1, isLinkUp: false, offset: 5), Replica(3, of: 1, isLinkUp: false, offset: 7)], null));

    [Fact]
    public void The_requested_replica_is_promoted_when_offsets_are_equal() => Assert.Equal(
        At(3), ReplicaSelection.ChooseAfterFailure(
            [UnresponsiveNode(1), Replica(2, of: 1, isLinkUp: false, offset: 7), Replica(3, of: 1, isLinkUp: false, offset: 7)], At(3)));

    [Fact]
    public void A_requested_replica_that_is_behind_is_rejected_and_the_error_names_a_better_replica()
    {
        var error = Assert.Throws<RedisAdministrationException>(() => ReplicaSelection.ChooseAfterFailure(
            [UnresponsiveNode(1), Replica(2, of: 1, isLinkUp: false, offset: 5), Replica(3, of: 1, isLinkUp: false, offset: 7)], At(2)));

        Assert.Equal("h:2 is 2 bytes behind h:3, so it cannot be promoted. Fail over to h:3 instead.", error.Message);
    }

    [Fact]
    public void A_requested_replica_that_is_syncing_or_has_never_synced_is_rejected()
    {
        DataNodeReport[] reports = [UnresponsiveNode(
            1), SyncingReplica(2, of: 1), Replica(3, of: 1, isLinkUp: false, offset: 0), Replica(4, of: 1, isLinkUp: false)];

        Assert.All([2, 3], port => Assert.EndsWith(
            "Fail over to h:4 instead.",
            Assert.Throws<RedisAdministrationException>(() => ReplicaSelection.ChooseAfterFailure(reports, At(port))).Message,
            StringComparison.Ordinal));
    }

    [Fact]
    public void No_replica_is_promoted_if_none_is_known_to_have_data() => Assert.Throws<RedisAdministrationException>(
        () => ReplicaSelection.ChooseAfterFailure(
            [UnresponsiveNode(1), SyncingReplica(2, of: 1), Replica(3, of: 1, isLinkUp: false, offset: 0)], null));

    [Fact]
    public void A_replica_with_priority_0_is_promoted_only_on_request()
    {
        DataNodeReport[] reports = [Master(1, 2, 3), Replica(2, of: 1, offset: 9), Replica(3, of: 1, offset: 5)];

        Assert.Equal(At(3), ReplicaSelection.Choose(reports, null, Endpoints(2)));
        Assert.Equal(At(2), ReplicaSelection.Choose(reports, At(2), Endpoints(2)));
        Assert.Equal(At(3), ReplicaSelection.ChooseAfterFailure(reports, null, Endpoints(2)));
        Assert.Equal(At(2), ReplicaSelection.ChooseAfterFailure(reports, At(2), Endpoints(2)));
        Assert.Contains("(h:2, h:3) has a replica-priority of 0", Assert.Throws<RedisAdministrationException>(
            () => ReplicaSelection.Choose(reports, null, Endpoints(2, 3))).Message, StringComparison.Ordinal);
    }

    private static HashSet<RedisEndpoint> Endpoints(params int[] ports) => [.. ports.Select(At)];
}
