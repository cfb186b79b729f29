using RedisLib.Administration;
using RedisTopologies;
using RedisTopologies.Hosting.Dashboard.LivePage;
using static Hosting.Tests.Dashboard.LivePage.Runs;

namespace Hosting.Tests.Dashboard.LivePage;

public sealed class VerdictTests
{
    private static readonly Dictionary<string, WriteReport> Reports = new(StringComparer.Ordinal)
    {
        ["0 lost"] = Report(WriteOutcome.Rejected, WriteOutcome.Unknown),
        ["2 lost"] = Report(WriteOutcome.Lost, WriteOutcome.Lost),
        ["1 duplicated"] = Report(WriteOutcome.Duplicated),
        ["1 unexpected"] = Report(WriteOutcome.Unexpected),
        ["didn't resume"] = Report() with { FaultEnd = TimeSpan.FromHours(1) },
        ["data erased"] = Report() with { ExistingLost = [0] },
        ["check failed"] = Report() with { NeverWritten = [99] },
    };

    public static TheoryData<string> Badges => [.. Reports.Keys];

    [Theory]
    [MemberData(nameof(Badges))]
    public void A_run_is_green_only_if_the_test_kit_would_pass_it(string badge)
    {
        var directory = Directory.CreateTempSubdirectory();
        var report = Reports[badge] with { TimelineDirectory = directory.FullName };
        var passes = Record.Exception(report.AssertNoneLostOrDuplicated) is null;
        directory.Delete(recursive: true);
        var severity = passes ? Severity.Success : Severity.Error;

        Assert.Equal(badge == "0 lost", passes);
        Assert.Equal(new Headline(severity, badge), RunView.Create(Remedy.None, report).Badge);
        Assert.Equal(severity, GetHeadline(RunView.Create(Remedy.None, report))!.Severity);
        Assert.Equal(severity, GetHeadline(Run(lost: 0), RunView.Create(Remedy.Wait, report))!.Severity);
    }

    [Theory]
    [InlineData("1 unexpected", "a lost no acknowledged writes; a stored rejected writes.", "stored 1 rejected write")]
    [InlineData("didn't resume", "a lost no acknowledged writes; a didn't resume writes.", "no write after the fault")]
    [InlineData("check failed", "a lost no acknowledged writes; a failed the check.", "never written (1): 99")]
    public void A_violation_is_named_in_the_headline_and_in_the_explanation(string badge, string headline, string explanation)
    {
        var run = RunView.Create(Remedy.None, Reports[badge]) with { TargetRole = NodeRole.Replica };

        Assert.Equal(headline, GetHeadline(run)!.Text);
        Assert.Contains(explanation, Explanation.Create(ExperimentFault.Kill, LiveProfile.Default, [run]));
    }

    [Fact]
    public void The_verdict_counts_the_topologies_that_lost_writes()
    {
        ExperimentRow[] rows = [new("a", [Run(lost: 3)], null), new("b", [Run(lost: 3)], null), new("c", [Run(lost: 0)], null)];

        Assert.Equal(new Headline(Severity.Error, "2 of 3 topologies lost acknowledged writes; c lost none."), Verdict.GetHeadline(rows));
        Assert.Equal(new Headline(Severity.Success, "c lost no acknowledged writes."), Verdict.GetHeadline(rows[2..]));
        Assert.Null(Verdict.GetHeadline([.. rows, new("e", [new RunView(Remedy.None)], null)]));
    }

    [Theory]
    [InlineData(0, nameof(Severity.Warning), "a lost no acknowledged writes. Not tested: b and c.")]
    [InlineData(1, nameof(Severity.Error), "a lost acknowledged writes. Not tested: b and c.")]
    public void The_verdict_names_skipped_topologies_and_is_not_a_pass(int lost, string severity, string text) => Assert.Equal(
        new Headline(Enum.Parse<Severity>(severity), text),
        Verdict.GetHeadline([new("a", [Run(lost)], null), new("b", [], "Skipped."), new("c", [], "Skipped.")]));

    [Theory]
    [InlineData(nameof(RunState.Failed))]
    [InlineData(nameof(RunState.Canceled))]
    public void The_verdict_is_not_a_pass_if_a_run_did_not_finish(string state)
    {
        var unfinished = new RunView(Remedy.None) { State = Enum.Parse<RunState>(state) };

        Assert.Null(unfinished.Badge);
        Assert.Equal(
            new Headline(Severity.Warning, "a lost no acknowledged writes; b didn't finish."),
            Verdict.GetHeadline([new("a", [Run(lost: 0)], null), new("b", [unfinished], null)]));
        Assert.Equal(
            new Headline(Severity.Warning, "a lost no acknowledged writes; a didn't finish with WAIT."),
            GetHeadline(Run(lost: 0), unfinished with { Remedy = Remedy.Wait }));
    }

    [Fact]
    public void The_verdict_is_not_a_pass_while_a_remedy_is_pending() =>
        Assert.Equal(Severity.Neutral, GetHeadline(Run(lost: 0), new RunView(Remedy.Wait))!.Severity);

    private static Headline? GetHeadline(params RunView[] runs) => Verdict.GetHeadline([new("a", runs, null)]);
}
