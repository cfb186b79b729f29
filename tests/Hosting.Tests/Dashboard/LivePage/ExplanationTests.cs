using RedisLib.Administration;
using RedisTopologies;
using RedisTopologies.Hosting.Dashboard.LivePage;
using RedisTopologies.Hosting.Topologies.Cluster;
using RedisTopologies.Hosting.Topologies.Raft;
using RedisTopologies.Hosting.Topologies.Replication;
using RedisTopologies.Hosting.Topologies.Sentinel;
using static Hosting.Tests.Dashboard.LivePage.Runs;

namespace Hosting.Tests.Dashboard.LivePage;

public sealed class ExplanationTests
{
    private static readonly LiveProfile[] Asynchronous =
        [new ReplicationLiveProfile(), new SentinelLiveProfile(), new ClusterLiveProfile()];

    [Fact]
    public void A_loss_is_blamed_on_a_failover_only_if_one_happened_and_older_data_survived()
    {
        RunView[] unexplained =
        [
            Run(3, role: NodeRole.Master),
            Run(3, role: NodeRole.Unknown),
            Run(3, role: null),
            Run(3) with { LostExistingData = true },
            Run(3) with { Writes = new Dictionary<WriteOutcome, double[]> { [WriteOutcome.Lost] = [-1.4, 0, 1] } },
        ];
        foreach (var (profile, fault) in Asynchronous.SelectMany(_ => Enum.GetValues<ExperimentFault>(), ValueTuple.Create))
        {
            var afterFailover = Explanation.Create(fault, profile, [Run(3)])!;
            Assert.Equal(fault != ExperimentFault.DropReply, afterFailover.StartsWith("Lost 3 writes because", StringComparison.Ordinal));
            Assert.All(unexplained, run => Assert.DoesNotMatch("because|WAIT", Explanation.Create(fault, profile, [run])));
        }
    }

    [Theory]
    [InlineData(false, "always", false, "no record of them.")]
    [InlineData(false, "everysec", true, "its last snapshot.")]
    [InlineData(true, "always", false, "although it has an append-only file (appendfsync always).")]
    [InlineData(true, "everysec", false, "although it has an append-only file (appendfsync everysec).")]
    [InlineData(true, "no", true, "although it has an append-only file (appendfsync no).")]
    [InlineData(null, null, null, "when a-1 restarted as the primary.")]
    public void A_loss_in_a_restart_is_described_with_the_persistence_settings(bool? appendOnly, string? fsync, bool? saves, string end)
    {
        var settings = new ServerSettings { HasAppendOnlyFile = appendOnly, AppendFsync = fsync, HasSnapshots = saves };

        Assert.EndsWith(end, Explain(ExperimentFault.Kill, Run(3, Remedy.None, NodeRole.Master, settings)));
        Assert.EndsWith(end, Explain(ExperimentFault.KillWithLag, Run(0), Run(3, Remedy.MinReplicas, NodeRole.Master, settings)));
    }

    [Theory]
    [InlineData(nameof(ExperimentFault.Partition), 2, "more than 2 seconds")]
    [InlineData(nameof(ExperimentFault.Partition), 10, "more than 10 seconds")]
    [InlineData(nameof(ExperimentFault.KillWithLag), 1, "allows 1 second of lag, so 200 ms never triggers it")]
    [InlineData(nameof(ExperimentFault.Kill), 2, "doesn't make a write wait")]
    [InlineData(nameof(ExperimentFault.Pause), 2, "doesn't make a write wait")]
    public void A_loss_despite_min_replicas_is_explained_by_the_fault_and_the_maximum_lag(string name, int maxLag, string reason)
    {
        var (fault, settings) = (Enum.Parse<ExperimentFault>(name), new ServerSettings { EnforcedMaxLagSeconds = maxLag });

        Message.Names(Explain(fault, Run(3, settings: settings)), "min-replicas-to-write", reason);
        Message.Names(Explain(fault, Run(3), Run(2, Remedy.MinReplicas, settings: settings)), "lost 2", reason);
        Assert.DoesNotContain("setting", Explain(fault, Run(3, settings: new())));
    }

    [Fact]
    public void The_delay_of_min_replicas_does_not_explain_later_losses() => Assert.EndsWith(
        "With min-replicas-to-write, it lost 8.",
        Explain(ExperimentFault.Partition, Run(3), Run(8, Remedy.MinReplicas, settings: new() { EnforcedMaxLagSeconds = 2 })));

    [Fact]
    public void A_run_without_a_failover_says_so()
    {
        var kept = Run(0, role: NodeRole.Master);

        Assert.Contains("isn't guaranteed", Explain(ExperimentFault.Kill, Run(0)));
        Assert.Contains("still the primary", Explain(ExperimentFault.Kill, kept));
        Assert.Contains("still the primary", Explanation.Create(ExperimentFault.Pause, new RaftLiveProfile(), [kept]));
        Assert.EndsWith("wasn't replaced in that run.", Explain(ExperimentFault.Partition, Run(3), kept with { Remedy = Remedy.Wait }));
    }

    [Fact]
    public void A_dropped_reply_is_described_by_what_the_read_back_found()
    {
        string? ExplainRaft(WriteOutcome outcome) =>
            Explanation.Create(ExperimentFault.DropReply, new RaftLiveProfile(), [RunView.Create(Remedy.None, Report(outcome))]);

        Assert.Contains("recognizes the retry", ExplainRaft(WriteOutcome.Stored));
        Assert.Contains("whether 1 write ran; the read-back found 1", ExplainRaft(WriteOutcome.Unknown));
        Assert.Equal("Lost no acknowledged writes. It stored 1 write more than once.", ExplainRaft(WriteOutcome.Duplicated));
    }

    [Fact]
    public void The_error_of_every_run_is_shown() => Assert.Equal(
        "First. The run with WAIT failed: Second.",
        Explain(
            ExperimentFault.Kill,
            new RunView(Remedy.None) { State = RunState.Failed, Error = "First." },
            new RunView(Remedy.Wait) { State = RunState.Failed, Error = "Second." }));

    private static string? Explain(ExperimentFault fault, params RunView[] runs) => Explanation.Create(fault, LiveProfile.Default, runs);
}
