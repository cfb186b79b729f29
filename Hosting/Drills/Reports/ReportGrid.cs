using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Reports;

/// <summary>Arranges the results in a table. Scenarios are the rows, because there are too many for the width of a terminal.</summary>
internal static class ReportGrid
{
    private const string Gap = "   ";

    /// <summary>Determines whether any scenario ran. None does if the drill stops at the coverage check.</summary>
    public static bool HasResults(DrillReport report) => report.Results
        .Any(result => result is not { Outcome: DrillOutcome.Inconclusive, Evidence: [Judging.Verdicts.EndedEarly] });

    /// <summary>Returns a row of headings, followed by a row for each scenario.</summary>
    public static string[][] GetRows(DrillReport report)
    {
        string[] resources = [.. report.Results.Select(result => result.Resource).Distinct()];
        string[] GetRow(IGrouping<string, DrillResult> row) =>
            [row.Key, .. resources.Select(name => row.Where(one => one.Resource == name).Select(Describe).FirstOrDefault(string.Empty))];
        return [["Scenario", .. resources], .. report.Results.GroupBy(result => result.Scenario, StringComparer.Ordinal).Select(GetRow)];
    }

    /// <summary>Returns the lines of the table, or none if no scenario ran. If it's too wide, each row has only its worst result.</summary>
    public static string[] Write(DrillReport report, int width)
    {
        static string[] Align(string[][] rows) =>
        [
            .. rows.Select(row =>
                string.Join(Gap, row.Select((cell, column) => cell.PadRight(rows.Max(other => other[column].Length)))).TrimEnd()),
        ];

        var lines = HasResults(report) ? Align(GetRows(report)) : [];
        var worst = report.Results.GroupBy(result => result.Scenario, (_, row) => row.MaxBy(GetSeverity)!);
        return lines.All(line => line.Length <= width)
            ? lines
            : Align([["Scenario", "Worst app", "Result"], .. worst.Select(one => new[] { one.Scenario, one.Resource, Describe(one) })]);
    }

    /// <summary>Returns the text of a cell, such as <c>Recovered in 2 s; 27 of 51 failed</c>.</summary>
    public static string Describe(DrillResult result) => result switch
    {
        { IsUncovered: true } => "Not covered",
        { Outcome: DrillOutcome.Passed, Seconds: { } seconds } => $"Recovered in {Units.Number(seconds)} s",
        { Outcome: DrillOutcome.Passed } => "Passed",
        { Outcome: DrillOutcome.Failed } => "FAILED",
        { Outcome: DrillOutcome.Exited } => "EXITED",
        _ => "No verdict",
    } + (result.IsAccepted ? " (accepted)" : null) + (result.Impact is { IsAffected: true } impact ? $"; {Describe(impact)}" : null);

    private static (bool, bool, int?, int?, bool) GetSeverity(DrillResult result) => (
        result is { Findings.Count: > 0, IsAccepted: false },
        result is { Outcome: DrillOutcome.Inconclusive, IsUncovered: false },
        result.Impact?.Requests.Sum(request => request.Failed),
        result.Impact?.Requests.Max(request => (int?)request.MaxMilliseconds),
        !result.IsUncovered);

    private static string Describe(DrillImpact impact)
    {
        var affected = impact.Requests.Where(request => request.IsAffected).ToList();
        var failing = affected.FindAll(request => request.Failed > 0);
        return failing.Count > 0 ? $"{failing.Sum(one => one.Failed)} of {impact.Requests.Sum(one => one.Sent)} failed"
            : affected.Count > 0 && affected.TrueForAll(one => one is { Slow: 0, NotSent: > 0 }) ? "steps not sent"
            : affected.Count > 0 ? $"slow, {Units.Time(affected.Max(one => one.MaxMilliseconds) / 1000.0)}"
            : "unhealthy";
    }
}
