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

    /// <summary>The number of affected requests that are shown in preference to the details of findings when space is limited.</summary>
    private const int MinRequests = 3;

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
            Add("requests", index < MinRequests ? Priority.Highest : Priority.Low, [.. heading, .. Wrap(request)]);
        }

        // Omit an exceeded budget if there is a fix, because the fix already explains it.
        var causes = report.Causes.Where(cause => cause.Id != BudgetCheck.Exceeded.Id || report.Advice.Fixes.Count == 0);
        foreach (var cause in causes)
        {
            AddFinding(cause);
        }

        foreach (var (index, fix) in report.Advice.Fixes.OrderBy(fix => !fix.HasCode).Index())
        {
            AddFix(fix, index == 0 ? Priority.Highest : Priority.High);
        }

        foreach (var risk in report.Risks)
        {
            Add("end", Priority.Required, Wrap($"Warning: {risk}", indent: ""));
        }

        foreach (var harm in report.Harms)
        {
            Add("end", harm.Contains(SessionCheck.Failure) ? Priority.Highest : Priority.Low, Wrap($"Warning: {harm}", indent: ""));
        }

        Add("end", Priority.Required, GetNextStep() is { } step ? Wrap($"Next step: {step}", indent: "") : []);
        Add("end", Priority.Required, report.Path is null ? [] : [$"Full report: {report.Path}"]);

        HashSet<Part> shown = [];
        foreach (var part in _parts.OrderBy(part => part.Priority))
        {
            // A line that can't be broken, such as a path, can take several rows in the terminal.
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

    private void AddFinding(DrillCause cause)
    {
        var (result, finding) = report.Results.SelectMany(one => one.Findings, (result, finding) => (result, finding))
            .Where(one => one.finding.Cause == cause.Id).MinBy(one => one.finding.IsAccepted);
        var advice = cause.Advice.Split(ResilienceFix.Alternative);
        var code = cause.Code is not null && advice.Length == 1 ? " The code is in the full report." : null;
        var evidence = finding.Evidence.Take(1).Prepend($"{result.Resource}, {result.Scenario}{ReportText.GetMark(finding.IsAccepted)}:");

        // The title has the higher priority, so that the screen names every finding even if it has no room for the details.
        Add("findings", finding.IsAccepted ? Priority.Low : Priority.Highest, Wrap(cause.Title, indent: ""));
        Add("findings", finding.IsAccepted ? Priority.Low : Priority.Medium,
            [.. Wrap(string.Join(' ', evidence)), .. Wrap($"Fix: {advice[0].TrimEnd()}{code}")]);
    }

    /// <summary>Adds a fix. Its code and steps are one part, so that the code is never shown without its conditions.</summary>
    private void AddFix(AppFix fix, Priority priority)
    {
        if (fix.Code?.Split('\n').Select(line => $"    {line}") is { } code)
        {
            Add($"fix {fix.App}", priority, [$"Fix for {fix.App}:", .. Wrap(string.Join(' ', fix.Steps)), .. code]);
        }

        foreach (var candidate in fix.Candidates.Select(text => text.Split("\n\n")))
        {
            Add($"fix {fix.App}", priority, [$"Possible fix for {fix.App}:", .. Wrap(candidate[0]), $"    {candidate[1]}"]);
        }

        if (fix.Limits.Count > 0)
        {
            var heading = !fix.HasCode ? $"No code to paste for {fix.App}:" : $"What that leaves in {fix.App}:";
            Add($"fix {fix.App}", Priority.High, [heading, .. Wrap(string.Join(' ', fix.Limits))]);
        }
    }

    private string? GetNextStep()
    {
        var coverage = report.Coverage.Select(CoverageAdvice.FindStep).FirstOrDefault(step => step is not null);
        if (coverage is not null && report.Advice.Requests.Count == 0 && report.Outcome == DrillOutcome.Passed)
        {
            return coverage;
        }

        if (report.Advice.Fixes.Any(fix => fix.HasCode))
        {
            // Suggest a budget only if the fixes cover every dependency. A request that still depends on Redis would exceed it.
            var scenarios = report.Results.Where(one => one is { Findings.Count: > 0, IsAccepted: false }).Select(one => one.Scenario)
                .Union([DrillScenario.Outage.Name, DrillScenario.SlowRedis.Name]);
            var needsBudget = !report.HasBudget && report.Advice.Fixes.All(fix => fix.Limits.Count == 0);
            var budget = needsBudget ? " --max-errors 1% --max-latency 1s" : null;
            return $"Apply the fix, and add these options to the same command:\n--scenarios {string.Join(',', scenarios)}{budget}";
        }

        if (report.Outcome == DrillOutcome.Inconclusive && ReportGrid.HasResults(report) && report.Results
            .FirstOrDefault(one => one is { Outcome: DrillOutcome.Inconclusive, IsUncovered: false, IsAccepted: false }) is { } undecided)
        {
            var reason = string.Join(' ', undecided.Evidence.Take(2));
            return $"Find out why {undecided.Resource} has no verdict in {undecided.Scenario}. {reason}";
        }

        return ReportText.GetHint(report) ?? coverage;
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
