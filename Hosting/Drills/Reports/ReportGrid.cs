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

    /// <summary>Returns the table as text, or an empty string if no scenario ran. Columns that don't fit go in further tables.</summary>
    public static string Write(DrillReport report, int width)
    {
        var rows = GetRows(report).ToList();
        int[] widths = [.. rows[0].Select((_, column) => rows.Max(row => row[column].Length))];
        rows.Insert(1, [.. widths.Select(length => new string('-', length))]);
        List<List<int>> tables = [];
        foreach (var column in Enumerable.Range(1, HasResults(report) ? widths.Length - 1 : 0))
        {
            if (tables.Count == 0 || tables[^1].Sum(one => widths[one] + Gap.Length) + widths[column] > width)
            {
                tables.Add([0]);
            }

            tables[^1].Add(column);
        }

        return string.Join("\n\n", tables.Select(columns => string.Join('\n', rows.Select(row =>
            string.Join(Gap, columns.Select(column => row[column].PadRight(widths[column]))).TrimEnd()))));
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

    private static string Describe(DrillImpact impact)
    {
        var affected = impact.Requests.Where(request => request.IsAffected).ToList();
        var failing = affected.FindAll(request => request.Failed > 0);
        return failing.Count > 0 ? $"{failing.Sum(one => one.Failed)} of {failing.Sum(one => one.Sent)} failed"
            : affected.Count > 0 ? $"slow, {Units.Time(affected.Max(one => one.MaxMilliseconds) / 1000.0)}"
            : "unhealthy";
    }
}
