using System.Globalization;
using System.Text;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Reports;

/// <summary>Holds one section of a report in text or Markdown: a heading, a list with two levels, and the code of a fix.</summary>
internal sealed record ReportSection(
    string Heading, IReadOnlyList<(string Text, IReadOnlyList<string> Details)> Items, string? Code = null);

/// <summary>Writes a report as plain text, for a terminal, the dashboard or a failed test.</summary>
internal static class ReportText
{
    /// <summary>Returns everything except the summary.</summary>
    public static string WriteDetails(DrillReport report)
    {
        static string Indent(string text) => $"  {text.ReplaceLineEndings("\n  ")}";
        var sections = GetSections(report).Select(section => string.Join('\n', section.Items
            .SelectMany(item => item.Details.Select(Indent).Prepend(item.Text))
            .Concat(section.Code is { } code ? [Indent(code)] : []).Select(Indent).Prepend(section.Heading)));
        string?[] parts = [.. sections, GetHint(report), report.Path is null ? null : $"Report: {report.Path}"];
        return string.Join("\n\n", parts.OfType<string>());
    }

    /// <summary>Returns the sections that have content. If no scenario ran, only the coverage and the warnings do.</summary>
    public static IEnumerable<ReportSection> GetSections(DrillReport report) => (ReportGrid.HasResults(report) ? GetResults(report) : [])
        .Append(CreateSection("Coverage:", report.Coverage))
        .Append(CreateSection("Warnings:", report.Warnings.Except(report.Coverage)))
        .Where(section => section.Items.Count > 0);

    /// <summary>Returns advice on the arguments for the next drill, or null if there is none.</summary>
    public static string? GetHint(DrillReport report) => (
        from result in report.Results
        from finding in result.Findings
        where !finding.IsAccepted
        select $"To run one scenario again, pass '--scenarios {result.Scenario}'. To accept a finding, pass "
            + $"'--accept {result.Resource}:{result.Scenario}:{finding.Cause.Split('/')[0]}' or call {nameof(DrillOptions.AcceptCause)}.")
        .FirstOrDefault() ?? (!report.HasBudget && report.Results.Any(result => result is { Findings: [], Impact.IsAffected: true })
            ? "To make such an impact fail the drill, set a budget, such as '--max-errors 1% --max-latency 1s'."
            : null);

    /// <summary>Replaces the characters that would control a terminal or are invalid in XML. Line feeds and tabs remain.</summary>
    public static string RemoveControls(string text) => string.Concat(text.ReplaceLineEndings("\n").EnumerateRunes().Select(one =>
        (Rune.IsControl(one) && one.Value is not ('\n' or '\t')) || one.Value is 0xFFFE or 0xFFFF ? Rune.ReplacementChar : one));

    /// <summary>Returns a sentence that states the outcome of a result.</summary>
    public static string Describe(DrillResult result) => $"{result.Resource}, {result.Scenario}: " + result.Outcome switch
    {
        DrillOutcome.Passed => $"recovered{GetTime(" after ", result)}",
        DrillOutcome.Inconclusive => result.IsUncovered ? "not covered" : "inconclusive",
        _ => string.Join(" and ", result.Findings.Select(finding => finding.State).Distinct()),
    } + $"{GetMark(result.IsAccepted)}.";

    private static IEnumerable<ReportSection> GetResults(DrillReport report) =>
    [
        .. report.Comparison is { } comparison ? [Compare(report, comparison)] : Array.Empty<ReportSection>(),
        .. report.Causes.Select(cause =>
            new ReportSection(cause.Title, [.. GetFindings(report, cause), ($"Fix: {cause.Advice}", [])], cause.Code)),
        new("Impact on users:", [.. report.Results.Where(result => result is { Findings: [], Impact.IsAffected: true })
            .Where(result => report.Comparison?.Apps.Contains(result.Resource) != true)
            .Select(result => ($"{result.Resource}, {result.Scenario}:", result.Impact!.Summary))]),
        CreateSection("What the requests waited for:", report.Advice.Requests),
        .. report.Advice.Fixes.Where(fix => report.Recommendations.Contains(fix.Paragraphs.First()))
            .Select(fix => CreateSection($"Fix for {fix.App}:", fix.Sentences) with { Code = fix.Code }),
        CreateSection("Inconclusive:", GetUndecided(report, isUncovered: false)),
        CreateSection("Not covered:", GetUndecided(report, isUncovered: true)),
        CreateSection("Recovered:", report.Results.Where(result => result.Outcome == DrillOutcome.Passed)
            .GroupBy(result => result.Resource, result => $"{result.Scenario}{GetTime(" (", result, ")")}", StringComparer.Ordinal)
            .Select(same => $"{same.Key}: {string.Join(", ", same)}")),
        CreateSection("Redis traffic of each request:", report.Resources.SelectMany(resource => resource.Costs, (resource, cost) =>
            $"{resource.Name}, {cost.Request}: {Units.Count(cost.Calls, "call")}, {Units.Count(cost.RoundTrips, "round trip")}, "
            + Units.Count(cost.Bytes, "byte"))),
        CreateSection("Skipped:", report.Scenarios.Where(one => one.SkipReason is not null).Select(one => $"{one.Name}: {one.SkipReason}")),
    ];

    private static ReportSection Compare(DrillReport report, DrillComparison comparison) => new(
        $"{comparison.Original} compared with {comparison.Changed}, which adds {comparison.Change}",
        [
            .. from scenario in report.Scenarios
               from app in comparison.Apps
               from result in report.Results
               where result.Scenario == scenario.Name && result.Resource == app && result.Impact is not null
               select (Describe(result), result.Impact!.Summary),
        ]);

    /// <summary>Returns the findings of a cause. Evidence that belongs to no finding says what the drill couldn't decide.</summary>
    private static IEnumerable<(string, string[])> GetFindings(DrillReport report, DrillCause cause) =>
        from result in report.Results
        from finding in result.Findings
        where finding.Cause == cause.Id
        let doubts = finding == result.Findings[0] ? result.Evidence.Except(result.Findings.SelectMany(one => one.Evidence)) : []
        select ($"{result.Resource}, {result.Scenario}: {finding.State}{GetMark(finding.IsAccepted)}.",
            finding.Evidence.Concat(result.Impact?.Summary ?? []).Concat(doubts).ToArray());

    private static IEnumerable<string> GetUndecided(DrillReport report, bool isUncovered) => report.Results
        .Where(result => result.Outcome == DrillOutcome.Inconclusive && result.IsUncovered == isUncovered)
        .GroupBy(result => (result.Resource, result.IsAccepted, Reason: string.Join(' ', result.Evidence)), result => result.Scenario)
        .Select(same => $"{same.Key.Resource} ({string.Join(", ", same)}){GetMark(same.Key.IsAccepted)}: {same.Key.Reason}");

    private static ReportSection CreateSection(string heading, IEnumerable<string> lines) =>
        new(heading, [.. lines.Select(line => (line, Array.Empty<string>()))]);

    public static string? GetMark(bool isAccepted) => isAccepted ? " (accepted)" : null;

    private static string? GetTime(string prefix, DrillResult result, string? suffix = null) =>
        result.Seconds is { } seconds ? string.Create(CultureInfo.InvariantCulture, $"{prefix}{seconds} s{suffix}") : null;
}
