using RedisTopologies.Hosting.Drills.Advice;
using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Judging;

namespace RedisTopologies.Hosting.Drills.Reports;

/// <summary>Writes the short report for a terminal. If the parts don't all fit, it omits whole parts, least important first.</summary>
/// <param name="report">The report.</param>
/// <param name="width">The number of columns, at which text is wrapped.</param>
internal sealed class ReportScreen(DrillReport report, int width)
{
    public const int MaxLines = 40;

    private readonly List<Part> _parts = [];

    private enum Priority
    {
        Required,
        Highest,
        High,
        Medium,
        Low,
    }

    public string Write()
    {
        Add("grid", Priority.Required, ReportGrid.Write(report, width));
        foreach (var (index, request) in report.Advice.Requests.Index())
        {
            string[] heading = index == 0 ? ["What users saw:"] : [];
            Add("requests", index == 0 ? Priority.Highest : Priority.Low, [.. heading, .. Wrap(request)]);
        }

        // The fixes explain an exceeded budget.
        var causes = report.Causes.Where(cause => cause.Id != BudgetCheck.Exceeded.Id || report.Advice.Fixes.Count == 0);
        foreach (var (index, cause) in causes.Index())
        {
            AddFinding(cause, index == 0 ? Priority.High : Priority.Medium);
        }

        report.Advice.Fixes.ToList().ForEach(AddFix);
        foreach (var (index, harm) in report.Harms.Index())
        {
            Add("end", index == 0 ? Priority.Highest : Priority.Low, Wrap($"Warning: {harm}", indent: ""));
        }

        Add("end", Priority.Required, GetNextStep() is { } step ? Wrap($"Next step: {step}", indent: "") : []);
        Add("end", Priority.Required, report.Path is null ? [] : [$"Full report: {report.Path}"]);

        HashSet<Part> shown = [];
        foreach (var part in _parts.OrderBy(part => part.Priority))
        {
            // The terminal wraps the lines that must stay whole, such as the path.
            if (part.Priority == Priority.Required || Render([.. shown, part]).Sum(line => 1 + ((line.Length - 1) / width)) <= MaxLines)
            {
                shown.Add(part);
            }
        }

        return string.Join('\n', Render(shown));
    }

    private string[] Render(HashSet<Part> shown) =>
    [
        .. _parts.Where(shown.Contains).GroupBy(part => part.Section)
            .SelectMany(section => section.SelectMany(part => part.Lines).Prepend(string.Empty)),
        shown.Count < _parts.Count ? $"Omitted for space: {_parts.Count - shown.Count} more. Add --full-report to see everything." : "",
        report.Summary,
    ];

    private void Add(string section, Priority priority, IEnumerable<string> lines) =>
        _parts.AddRange(lines.ToArray() is [_, ..] all ? [new Part(section, priority, all)] : []);

    private void AddFinding(DrillCause cause, Priority priority)
    {
        var (result, finding) = report.Results.SelectMany(one => one.Findings, (result, finding) => (result, finding))
            .First(one => one.finding.Cause == cause.Id);
        var advice = cause.Advice.Split(ResilienceFix.Alternative);
        var code = cause.Code is not null && advice.Length == 1 ? " The code is in the full report." : null;
        var evidence = finding.Evidence.Take(1).Prepend($"{result.Resource}, {result.Scenario}:");
        Add(cause.Id, finding.IsAccepted ? Priority.Low : priority,
            [.. Wrap(cause.Title, indent: ""), .. Wrap(string.Join(' ', evidence)), .. Wrap($"Fix: {advice[0].TrimEnd()}{code}")]);
    }

    /// <summary>Adds a fix as one part, so that its code is never shown without its conditions.</summary>
    private void AddFix(AppFix fix) => Add($"fix {fix.App}", fix.Code is null ? Priority.Medium : Priority.High,
    [
        $"Fix for {fix.App}:", .. Wrap(string.Join(' ', fix.Steps)), .. fix.Code?.Split('\n').Select(line => $"    {line}") ?? [],
        .. fix.Limits.SelectMany(limit => Wrap(limit)),
    ]);

    private string? GetNextStep()
    {
        if (report.Advice.Fixes.Any(fix => fix.Code is not null))
        {
            return "Apply the fix, and run the drill again with these options:\n"
                + "--scenarios outage,slow-redis --max-errors 1% --max-latency 1s";
        }

        if (report.Outcome == DrillOutcome.Inconclusive && ReportGrid.HasResults(report) && report.Results
            .FirstOrDefault(one => one is { Outcome: DrillOutcome.Inconclusive, IsUncovered: false, IsAccepted: false }) is { } undecided)
        {
            var reason = string.Join(' ', undecided.Evidence.Take(2));
            return $"Find out why {undecided.Resource} has no verdict in {undecided.Scenario}. {reason}";
        }

        return ReportText.GetHint(report) ?? report.Coverage.Select(CoverageAdvice.FindStep).FirstOrDefault(step => step is not null);
    }

    /// <summary>Breaks text at spaces. A word that's longer than a line stays whole.</summary>
    private IEnumerable<string> Wrap(string text, string indent = "  ")
    {
        foreach (var paragraph in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var line = string.Empty;
            foreach (var word in paragraph.Split(' '))
            {
                if (line.Length > 0 && line.Length + word.Length >= width)
                {
                    yield return line;
                    line = string.Empty;
                }

                line = line.Length == 0 ? indent + word : $"{line} {word}";
            }

            yield return line;
        }
    }

    private sealed record Part(string Section, Priority Priority, string[] Lines);
}
