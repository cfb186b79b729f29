using System.Xml.Linq;
using RedisTopologies;
using RedisTopologies.Hosting.Drills.Reports;

namespace Hosting.Tests.Drills;

public sealed class ReportFormatTests
{
    private static readonly DrillResult Passed = new("api", "outage", DrillOutcome.Passed) { Seconds = 2 };
    private static readonly DrillResult Uncovered = new("idle", "outage", DrillOutcome.Inconclusive) { IsUncovered = true };
    private static readonly DrillResult NotRun =
        new("api", "failover", DrillOutcome.Inconclusive) { Evidence = ["The drill ended early."] };

    [Fact]
    public void JUnit_is_green_only_if_the_drill_passed()
    {
        var exited = Passed with { Outcome = DrillOutcome.Exited };

        Assert.Equal("system-out skipped skipped", GetCases(DrillOutcome.Passed, Passed, Uncovered, exited with { IsAccepted = true }));
        Assert.Equal("failure skipped", GetCases(DrillOutcome.Failed, exited, Uncovered));
        Assert.Equal("system-out error", GetCases(DrillOutcome.Inconclusive, Passed, Uncovered));
        Assert.Equal("skipped error", GetCases(DrillOutcome.Inconclusive, Uncovered, NotRun));
        Assert.Equal("system-out error", GetCases(DrillOutcome.Inconclusive, Passed));
        Assert.Equal("error", GetCases(DrillOutcome.Inconclusive, NotRun, NotRun));

        static string GetCases(DrillOutcome outcome, params DrillResult[] results) => string.Join(' ', XDocument
            .Parse(ReportJUnit.Write(new() { Outcome = outcome, Results = results }))
            .Descendants("testcase").Elements().Select(one => one.Name));
    }

    [Fact]
    public void A_comparison_names_the_change_and_lists_each_impact_once()
    {
        var report = new DrillReport
        {
            Comparison = new("api", "fixed", "Fix();"),
            Scenarios = [new("outage", "Redis is down.", SkipReason: null)],
            Results =
            [
                Passed with { Resource = "fixed", Impact = new() { Summary = ["Fast."] } },
                Passed with { Impact = new() { IsAffected = true, Summary = ["Slow."] } },
            ],
        };

        var sections = ReportText.GetSections(report).ToList();

        Assert.EndsWith("Fix();", sections[0].Heading, StringComparison.Ordinal);
        Assert.Equal(["Slow.", "Fast."], sections.SelectMany(section => section.Items).SelectMany(item => item.Details));
    }

    [Fact]
    public void The_text_of_users_stays_text()
    {
        var report = new DrillReport { Coverage = ["1. <b>a|b</b> [c](d) key:*\n# \0\e\ud800]]>"] };

        Assert.Contains("<b>a|b</b>", XDocument.Parse(ReportJUnit.Write(report)).Root!.Value, StringComparison.Ordinal);
        Assert.Contains(@"- 1\. \<b\>a\|b\</b\> \[c\](d) key:\* \# ", ReportMarkdown.Write(report), StringComparison.Ordinal);
    }

    [Fact]
    public void The_grid_shows_every_app_if_they_fit_and_otherwise_the_worst()
    {
        var impact = new DrillImpact { IsAffected = true, Requests = [new() { IsAffected = true, Sent = 51, Failed = 27 }] };
        var report = new DrillReport { Results = [Uncovered, Passed with { Impact = impact }] };

        Assert.Equal(
            ["Scenario   idle          api", "outage     Not covered   Recovered in 2 s; 27 of 51 failed"],
            ReportGrid.Write(report, width: 58));
        Assert.Equal(
            ["Scenario   Worst app   Result", "outage     api         Recovered in 2 s; 27 of 51 failed"],
            ReportGrid.Write(report, width: 57));
    }

    [Fact]
    public void A_drill_that_stops_at_the_coverage_check_ends_with_the_first_step()
    {
        var report = new DrillReport
        {
            Summary = "No verdict.",
            Results = [NotRun],
            Coverage = ["api is idle.", "Next step: Sign in.", "Also: Wait."],
        };

        Assert.Equal("\nNext step: Sign in.\n\nNo verdict.", new ReportScreen(report, width: 80).Write());
    }

    [Theory]
    [InlineData(80)]
    [InlineData(100)]
    [InlineData(200)]
    public void A_large_report_fits_on_a_screen_and_keeps_the_first_fix_whole(int width)
    {
        string[] apps = [.. Enumerable.Range(1, 8).Select(number => $"service-{number}")];
        var advice = string.Join(' ', Enumerable.Repeat("Confirm this first.", 12));
        var report = new DrillReport
        {
            Summary = "Users waited.",
            Path = $"/{new string('p', 150)}.html",
            Results = [.. apps.SelectMany(_ => DrillScenario.All, (app, one) => Passed with { Resource = app, Scenario = one.Name })],
            Advice = new(
                [.. apps.Select(app => $"{app}, GET /: up to 5 s.")],
                [.. apps.Select(app => new AppFix(app, [advice], "A();\nB();", []))]),
            Harms = ["Other.", "Its session commands failed."],
        };

        var text = new ReportScreen(report, width).Write();

        Assert.InRange(text.Split('\n').Sum(line => Math.Max(1, (line.Length + width - 1) / width)), 30, ReportScreen.MaxLines);
        Message.Names(text, "service-1, GET /", "Fix for service-1:", "first.\n    A();\n    B();", "session commands", report.Path);
        Message.Names(text, "Omitted");
        Assert.EndsWith("\nUsers waited.", text, StringComparison.Ordinal);
    }
}
