using System.Globalization;
using System.Text;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Reports;

/// <summary>Writes a report as plain text, for a terminal, the dashboard or a failed test.</summary>
internal static class ReportText
{
    /// <summary>Returns everything except the summary.</summary>
    public static string WriteDetails(DrillReport report)
    {
        var text = new StringBuilder();
        void Add(int depth, IEnumerable<string> lines) =>
            text.AppendJoin(string.Empty, lines.Select(line => $"{new string(' ', 2 * depth)}{line}\n"));
        void AddSection(string heading, string[] lines)
        {
            Add(0, lines.Length > 0 ? [$"\n{heading}"] : []);
            Add(1, lines);
        }

        var findings = report.Results
            .SelectMany(result => result.Findings, (result, finding) => (Result: result, Finding: finding)).ToList();
        foreach (var cause in report.Causes)
        {
            Add(0, [$"\n{cause.Title}"]);
            foreach (var (result, finding) in findings.Where(one => one.Finding.Cause == cause.Id))
            {
                // Evidence that belongs to no finding says what the drill couldn't decide.
                var doubts = finding == result.Findings[0] ? result.Evidence.Except(result.Findings.SelectMany(one => one.Evidence)) : [];
                Add(1, [$"{result.Resource}, {result.Scenario}: {finding.State}{GetMark(finding.IsAccepted)}."]);
                Add(2, [.. finding.Evidence, .. result.Impact?.Summary ?? [], .. doubts]);
            }

            Add(1, [$"Fix: {cause.Advice}"]);
            Add(2, cause.Code?.Split('\n') ?? []);
        }

        AddSection("Impact on users:", [.. report.Results.Where(result => result is { Findings: [], Impact.IsAffected: true })
            .SelectMany(result => result.Impact!.Summary.Select(line => $"  {line}").Prepend($"{result.Resource}, {result.Scenario}:"))]);
        AddSection("Inconclusive:", [.. report.Results.Where(result => result.Outcome == DrillOutcome.Inconclusive)
            .GroupBy(result => (result.Resource, result.IsAccepted, Reason: string.Join(' ', result.Evidence)), result => result.Scenario)
            .Select(same => $"{same.Key.Resource} ({string.Join(", ", same)}){GetMark(same.Key.IsAccepted)}: {same.Key.Reason}")]);
        AddSection("Recovered:", [.. report.Results.Where(result => result.Outcome == DrillOutcome.Passed)
            .GroupBy(result => result.Resource, result => $"{result.Scenario}{GetTime(" (", result, ")")}", StringComparer.Ordinal)
            .Select(same => $"{same.Key}: {string.Join(", ", same)}")]);
        AddSection("Redis traffic of each request:", [.. report.Resources.SelectMany(resource => resource.Costs, (resource, cost) =>
            $"{resource.Name}, {cost.Request}: {Units.Count(cost.Calls, "call")}, {Units.Count(cost.RoundTrips, "round trip")}, "
            + Units.Count(cost.Bytes, "byte"))]);
        AddSection("Skipped:", [.. report.Scenarios.Where(one => one.SkipReason is not null)
            .Select(one => $"{one.Name}: {one.SkipReason}")]);
        AddSection("Warnings:", [.. report.Warnings]);
        if (findings.Find(one => !one.Finding.IsAccepted) is ({ } cell, { } open))
        {
            Add(0, [$"\nTo run one scenario again, pass '--scenarios {cell.Scenario}'. To accept a finding, pass "
                + $"'--accept {cell.Resource}:{cell.Scenario}:{open.Cause.Split('/')[0]}' or call {nameof(DrillOptions.AcceptCause)}."]);
        }
        else if (report.Results.Any(result => result is { Findings: [], Impact.IsAffected: true }))
        {
            Add(0, ["\nImpact fails a drill only if it exceeds a budget, such as '--max-errors 1% --max-latency 1s'."]);
        }

        Add(0, report.Path is null ? [] : [$"\nReport: {report.Path}"]);
        return text.ToString().Trim();
    }

    /// <summary>Returns a sentence that states the outcome of a result.</summary>
    public static string Describe(DrillResult result) => $"{result.Resource}, {result.Scenario}: " + result.Outcome switch
    {
        DrillOutcome.Passed => $"recovered{GetTime(" after ", result)}",
        DrillOutcome.Inconclusive => "inconclusive",
        _ => string.Join(" and ", result.Findings.Select(finding => finding.State).Distinct()),
    } + $"{GetMark(result.IsAccepted)}.";

    private static string? GetMark(bool isAccepted) => isAccepted ? " (accepted)" : null;

    private static string? GetTime(string prefix, DrillResult result, string? suffix = null) =>
        result.Seconds is { } seconds ? string.Create(CultureInfo.InvariantCulture, $"{prefix}{seconds} s{suffix}") : null;
}
