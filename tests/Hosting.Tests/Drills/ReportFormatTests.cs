using System.Xml.Linq;
using RedisTopologies;
using RedisTopologies.Hosting.Drills.CommandLine;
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
    public void The_grid_shows_the_impact_and_is_split_to_fit()
    {
        var impact = new DrillImpact { IsAffected = true, Requests = [new() { IsAffected = true, Sent = 51, Failed = 27 }] };

        Assert.Equal(
            """
            Scenario   api
            --------   ---------------------------------
            outage     Recovered in 2 s; 27 of 51 failed

            Scenario   idle
            --------   -----------
            outage     Not covered
            """.ReplaceLineEndings("\n"),
            ReportGrid.Write(new() { Results = [Passed with { Impact = impact }, Uncovered] }, width: 57));
    }

    [Fact]
    public void A_drill_that_stops_at_the_coverage_check_says_everything_once()
    {
        var report = new DrillReport { Summary = "No verdict.", Results = [NotRun], Coverage = ["api is idle."] };
        using var output = new StringWriter();
        var console = new DrillConsole(output, output, width: 80, TimeProvider.System);

        console.Announce("Coverage:\n  api is idle.");
        console.WriteReport(report);

        Assert.Equal("No verdict.\n\nCoverage:\n  api is idle.", $"{report}");
        Assert.EndsWith(
            "Coverage:\n         api is idle.\n\nNo verdict.\n", $"{output}".ReplaceLineEndings("\n"), StringComparison.Ordinal);
    }
}
