using Xunit.Abstractions;

namespace Simulation.Tests.Failover;

public enum Topology { MasterReplica, Sentinel, Cluster }

/// <summary>
/// Checks the protocol in docs/design/failover.md. Each case states its bounds: the data nodes, the operations (graceful stops and planned
/// failovers), and the faults. To read the counterexamples, run the tests with <c>--logger "console;verbosity=detailed"</c>.
/// </summary>
public sealed class FailoverModelTests(ITestOutputHelper output)
{
    public static TheoryData<Rules, Topology, int, int, int> NecessaryRules => new()
    {
        { Rules.StartClosed, Topology.MasterReplica, 2, 2, 1 },
        { Rules.ProveThenOpen, Topology.Sentinel, 2, 0, 2 },
        { Rules.SaveDataFirst, Topology.MasterReplica, 2, 2, 1 },
        { Rules.HearFromAll, Topology.MasterReplica, 2, 2, 1 },
        { Rules.ChooseByRecord, Topology.MasterReplica, 2, 2, 1 },
        { Rules.DeclareThenCheck, Topology.Sentinel, 2, 1, 1 },
        { Rules.DetachCandidate, Topology.Sentinel, 2, 0, 2 },
        { Rules.HandOverAtomically, Topology.MasterReplica, 2, 2, 1 },
        { Rules.NameSuccessor, Topology.Sentinel, 2, 2, 0 },
        { Rules.SettleHandover, Topology.MasterReplica, 3, 1, 1 },
        { Rules.StepDown, Topology.Sentinel, 2, 1, 1 },
        { Rules.CloseBeforeStopping, Topology.MasterReplica, 2, 2, 1 },
        { Rules.LeaveNotice, Topology.Sentinel, 2, 1, 1 },
        { Rules.LeaveNotice, Topology.Cluster, 2, 2, 1 },
        { Rules.PauseBeforeLeaving, Topology.Cluster, 2, 2, 1 },
        { Rules.CloseReplicasOnStop, Topology.Sentinel, 2, 2, 0 },
        { Rules.CloseReplicasOnStop, Topology.Cluster, 2, 2, 1 },
        { Rules.RejectSlaveOf, Topology.Sentinel, 2, 0, 2 },
        { Rules.OpenWhenHealthy, Topology.Sentinel, 2, 2, 0 },
        { Rules.AwaitLeader, Topology.Sentinel, 2, 2, 0 },
        { Rules.CloseOtherReplicas, Topology.Sentinel, 2, 1, 1 },
        { Rules.HoldBeforeResuming, Topology.Sentinel, 2, 0, 2 },
        { Rules.HoldBeforeHandover, Topology.Sentinel, 3, 1, 0 },
        { Rules.MuteSentinel, Topology.Sentinel, 2, 2, 0 },
        { Rules.Announce, Topology.Sentinel, 3, 1, 0 },
        { Rules.AnnounceFirst, Topology.Sentinel, 2, 1, 1 },
        { Rules.AnnounceOnce, Topology.Sentinel, 2, 0, 2 },
        { Rules.AskBeforeClaiming, Topology.Sentinel, 2, 0, 2 },
        { Rules.AuthenticateByName, Topology.Cluster, 2, 0, 2 },
        { Rules.ConfirmOwnership, Topology.Cluster, 2, 2, 1 },
        { Rules.CloseBeforeResuming, Topology.Cluster, 2, 2, 1 },
        { Rules.TakeOver, Topology.Cluster, 2, 2, 1 },
        { Rules.NoFailoverByDefault, Topology.Cluster, 2, 2, 1 },
        { Rules.PauseUntilDemoted, Topology.Cluster, 2, 2, 1 },
        { Rules.ExcuseUnrecordedWrites, Topology.Cluster, 2, 0, 2 },
        { Rules.ExcuseUnreachableReplicas, Topology.Sentinel, 2, 2, 1 },
        { Rules.ExcuseUnannouncedWrites, Topology.Sentinel, 2, 1, 1 },
    };

    /// <summary>The rules whose shortest counterexamples take hundreds of thousands of states to find.</summary>
    public static TheoryData<Rules, Topology, int, int, int> RulesWithLongCounterexamples => new()
    {
        { Rules.CatchUpFirst, Topology.MasterReplica, 3, 2, 1 },
        { Rules.RankByConfirmedEpoch, Topology.MasterReplica, 3, 2, 1 },
        { Rules.IncreasingEpochs, Topology.Sentinel, 2, 2, 1 },
        { Rules.FollowNamedOnly, Topology.Sentinel, 2, 1, 2 },
    };

    [Theory]
    [InlineData(Topology.MasterReplica, 2, 2, 1)]
    [InlineData(Topology.MasterReplica, 3, 1, 1)]
    [InlineData(Topology.Sentinel, 2, 2, 0)]
    [InlineData(Topology.Sentinel, 2, 1, 1)]
    [InlineData(Topology.Sentinel, 2, 0, 2)]
    [InlineData(Topology.Sentinel, 3, 1, 0)]
    [InlineData(Topology.Cluster, 2, 2, 1)]
    [InlineData(Topology.Cluster, 2, 0, 2)]
    [InlineData(Topology.Cluster, 3, 0, 1)]
    public void The_protocol_keeps_acknowledged_writes_and_recovers(Topology topology, int nodes, int operations, int faults) =>
        AssertCorrect(topology, new(nodes, Writes: 1, operations, faults));

    [Theory]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    [InlineData(Topology.MasterReplica, 2, 2, 2, 1)]
    [InlineData(Topology.MasterReplica, 2, 1, 2, 2)]
    [InlineData(Topology.MasterReplica, 3, 1, 2, 1)]
    [InlineData(Topology.Sentinel, 2, 2, 1, 1)]
    [InlineData(Topology.Sentinel, 2, 1, 2, 1)]
    [InlineData(Topology.Sentinel, 2, 1, 1, 2)]
    [InlineData(Topology.Sentinel, 3, 1, 0, 1)]
    [InlineData(Topology.Cluster, 2, 2, 2, 1)]
    [InlineData(Topology.Cluster, 2, 1, 2, 2)]
    [InlineData(Topology.Cluster, 3, 1, 1, 1)]
    public void The_protocol_is_correct_within_larger_bounds(Topology topology, int nodes, int writes, int operations, int faults) =>
        AssertCorrect(topology, new(nodes, writes, operations, faults));

    [Theory]
    [MemberData(nameof(NecessaryRules))]
    public void Removing_a_rule_produces_a_counterexample(Rules rule, Topology topology, int nodes, int operations, int faults) =>
        Assert.NotNull(Explore(topology, Rules.All & ~rule, new(nodes, Writes: 1, operations, faults)));

    [Theory]
    [Trait("Duration", "Long")]
    [MemberData(nameof(RulesWithLongCounterexamples))]
    public void Removing_a_rule_produces_a_long_counterexample(Rules rule, Topology topology, int nodes, int operations, int faults) =>
        Removing_a_rule_produces_a_counterexample(rule, topology, nodes, operations, faults);

    [Fact]
    public void Every_rule_is_shown_to_be_necessary() =>
        Assert.Equal(
            Rules.All, NecessaryRules.Concat(RulesWithLongCounterexamples).Aggregate(Rules.None, (all, row) => all | (Rules)row[0]));

    private void AssertCorrect(Topology topology, Bounds bounds)
    {
        var counterexample = Explore(topology, Rules.All, bounds);
        Assert.True(counterexample is null, counterexample);
    }

    private string? Explore(Topology topology, Rules rules, Bounds bounds)
    {
        Model model = topology switch
        {
            Topology.MasterReplica => new MasterReplicaModel(rules, bounds),
            Topology.Sentinel => new SentinelModel(rules, bounds),
            _ => new ClusterModel(rules, bounds),
        };
        var verdict = new Explorer(model).Run();
        output.WriteLine($"{verdict.States} states\n{verdict.Counterexample}");
        return verdict.Counterexample;
    }
}
