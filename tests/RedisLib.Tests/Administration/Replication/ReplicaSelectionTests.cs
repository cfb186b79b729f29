using RedisLib.Administration.Replication;
using static RedisLib.Tests.Administration.Reports;

namespace RedisLib.Tests.Administration.Replication;

public sealed class ReplicaSelectionTests
{
    [Fact]
    public void Without_a_wish_the_replica_that_has_most_is_handed_over_to() =>
        Assert.Equal(At(3), ReplicaSelection.Choose([Master(1, 2, 3), Replica(2, of: 1, offset: 5), Replica(3, of: 1, offset: 7)], null));

    [Fact]
    public void A_replica_that_is_not_in_sync_takes_nothing_over_from_a_master_that_lives() =>
        Assert.Throws<RedisAdministrationException>(() => ReplicaSelection.Choose([Master(1), Replica(2, of: 1, isLinkUp: false)], At(2)));

    [Fact]
    public void Of_the_replicas_of_a_master_that_has_ended_the_one_that_has_most_goes_on() => Assert.Equal(
        At(3), ReplicaSelection.ChooseHeir([SilentNode(1), Replica(2, of: 1, isLinkUp: false, offset: 5), Replica(3, of: 1, isLinkUp: false, offset: 7)], null));

    [Fact]
    public void Of_replicas_that_have_the_same_the_wanted_one_goes_on() => Assert.Equal(
        At(3), ReplicaSelection.ChooseHeir([SilentNode(1), Replica(2, of: 1, isLinkUp: false, offset: 7), Replica(3, of: 1, isLinkUp: false, offset: 7)], At(3)));

    [Fact]
    public void A_wanted_replica_that_is_behind_another_is_refused_and_the_better_one_named()
    {
        var refusal = Assert.Throws<RedisAdministrationException>(() => ReplicaSelection.ChooseHeir(
            [SilentNode(1), Replica(2, of: 1, isLinkUp: false, offset: 5), Replica(3, of: 1, isLinkUp: false, offset: 7)], At(2)));

        Assert.Equal("h:2 is 2 bytes behind h:3, so it cannot be promoted. Fail over to h:3 instead.", refusal.Message);
    }

    [Fact]
    public void A_wanted_replica_that_is_copying_or_has_copied_nothing_is_refused()
    {
        DataNodeReport[] reports = [SilentNode(1), Copying(2, of: 1), Replica(3, of: 1, isLinkUp: false, offset: 0), Replica(4, of: 1, isLinkUp: false)];

        Assert.All([2, 3], port => Assert.EndsWith(
            "Fail over to h:4 instead.", Assert.Throws<RedisAdministrationException>(() => ReplicaSelection.ChooseHeir(reports, At(port))).Message, StringComparison.Ordinal));
    }

    [Fact]
    public void When_no_replica_certainly_has_data_none_goes_on() => Assert.Throws<RedisAdministrationException>(
        () => ReplicaSelection.ChooseHeir([SilentNode(1), Copying(2, of: 1), Replica(3, of: 1, isLinkUp: false, offset: 0)], null));

    [Fact]
    public void A_replica_with_priority_0_is_promoted_only_when_it_is_asked_for()
    {
        DataNodeReport[] reports = [Master(1, 2, 3), Replica(2, of: 1, offset: 9), Replica(3, of: 1, offset: 5)];

        Assert.Equal(At(3), ReplicaSelection.Choose(reports, null, Endpoints(2)));
        Assert.Equal(At(2), ReplicaSelection.Choose(reports, At(2), Endpoints(2)));
        Assert.Equal(At(3), ReplicaSelection.ChooseHeir(reports, null, Endpoints(2)));
        Assert.Equal(At(2), ReplicaSelection.ChooseHeir(reports, At(2), Endpoints(2)));
        Assert.Contains("(h:2, h:3) has a replica-priority of 0", Assert.Throws<RedisAdministrationException>(
            () => ReplicaSelection.Choose(reports, null, Endpoints(2, 3))).Message, StringComparison.Ordinal);
    }

    private static HashSet<RedisEndpoint> Endpoints(params int[] ports) => [.. ports.Select(At)];
}
