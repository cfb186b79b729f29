using RedisTopologies;
using RedisTopologies.Hosting.Experiments;

namespace Hosting.Tests.Experiments;

public sealed class FaultTargetingTests
{
    private static readonly string[] Sentinels = ["sentinel-1", "sentinel-2", "sentinel-3"];

    [Fact]
    public void A_fault_causes_an_election_only_if_it_cuts_the_primary_off_from_a_replica_and_most_voters()
    {
        Assert.True(CausesElection(Fault.PartitionPrimary(), Sentinels));
        Assert.True(CausesElection(Fault.Split("primary", "replica-1", "sentinel-1"), Sentinels));
        Assert.False(CausesElection(Fault.Split("replica-1", "replica-2"), Sentinels));
        Assert.False(CausesElection(Fault.Split(Sentinels), Sentinels));
        Assert.False(CausesElection(Fault.CutOffClients(), Sentinels));
    }

    [Fact]
    public void A_failed_cluster_primary_does_not_vote()
    {
        Assert.True(CausesElection(Fault.KillPrimary(), "primary", "second", "third"));
        Assert.False(CausesElection(Fault.KillPrimary(), "primary", "second"));
    }

    private static bool CausesElection(Fault fault, params string[] voters) =>
        FaultTargeting.CausesElection(fault.Definition, new("primary", new("primary", ["replica-1", "replica-2"], [])), voters);
}
