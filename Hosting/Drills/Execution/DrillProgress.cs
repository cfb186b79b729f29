using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Reports;

namespace RedisTopologies.Hosting.Drills.Execution;

/// <summary>Keeps the report of a running drill up to date, and announces what's new in it.</summary>
/// <remarks>Any thread can read the report or add a warning. The other members read the timeline, so only the drill calls them.</remarks>
internal sealed class DrillProgress(ReportBuilder builder, DrillClock clock, Action<string> announce)
{
    private readonly Lock _gate = new();
    private readonly List<string> _warnings = [];
    private readonly HashSet<string> _announced = [];
    private volatile DrillReport _report = builder.Build(builder.GetVerdicts(isFinal: false));
    private volatile string _step = "Starting.";
    private volatile string[] _coverage = [];
    private Verdict[] _provisional = [];

    /// <summary>Gets the verdicts as of the last completed phase.</summary>
    public IReadOnlyList<Verdict> Verdicts { get; private set; } = [];

    public DrillReport Report => Complete(_report) with { Outcome = DrillOutcome.Running, Summary = _step };

    /// <summary>Gets or sets a callback that receives the description of each step.</summary>
    public Action<string>? StepBegan { get; set; }

    public void Begin(string step)
    {
        StepBegan?.Invoke(step.TrimEnd('.'));
        announce(_step = step);
    }

    /// <summary>Sets the report's coverage, and announces the sentences that are new under a heading.</summary>
    public void ShowCoverage(string heading, string[] sentences)
    {
        if (sentences.Except(_coverage).ToList() is [_, ..] added)
        {
            announce(string.Join("\n  ", added.Prepend(heading)));
        }

        _coverage = sentences;
    }

    public void Warn(string warning)
    {
        lock (_gate)
        {
            _warnings.AddRange(AnnounceOnce(warning) ? [warning] : []);
        }
    }

    /// <summary>Judges the timeline again after a phase has begun or ended.</summary>
    public void Update()
    {
        Verdicts = builder.GetVerdicts(isFinal: false);
        ShowProvisional([]);
        foreach (var warning in _report.Warnings)
        {
            AnnounceOnce(warning);
        }
    }

    /// <summary>Shows the problems of the apps that a trial is still waiting for.</summary>
    public void ShowProvisional(IEnumerable<Assessment> assessments)
    {
        _provisional = [.. assessments.Select(Judging.Verdicts.GetProvisional)];
        _report = builder.Build([.. Verdicts.Select(verdict => FindProvisional(verdict.Result) ?? verdict)]);
        foreach (var result in _report.Results
            .Where(one => one is not { Outcome: DrillOutcome.Pending or DrillOutcome.Running, Cause: null }))
        {
            var details = result.Evidence.Take(1).Concat(result.Impact is { IsAffected: true } impact ? impact.Summary.Take(1) : []);
            AnnounceOnce(ReportText.Describe(result), details);
        }
    }

    /// <summary>Returns the final report. An interrupted trial keeps its provisional evidence.</summary>
    /// <param name="abortReason">The reason that the drill ended early, or null.</param>
    public DrillReport Finish(string? abortReason)
    {
        DrillReport report;
        try
        {
            report = builder.Build(builder.GetVerdicts(isFinal: true), abortReason);
        }
        catch (Exception failure)
        {
            // Return a report anyway, so that the timeline that reproduces the defect is saved.
            report = _report with { Outcome = DrillOutcome.Inconclusive, Summary = $"The timeline couldn't be judged: {failure.Message}" };
        }

        var results = report.Results
            .Select(one => one with { Evidence = [.. one.Evidence.Union(FindProvisional(one)?.Result.Evidence ?? [])] });
        return Complete(report with { Results = [.. results] });
    }

    private Verdict? FindProvisional(DrillResult result) =>
        Array.Find(_provisional, one => one.Result.Resource == result.Resource && one.Result.Scenario == result.Scenario);

    private bool AnnounceOnce(string text, params IEnumerable<string> details)
    {
        lock (_gate)
        {
            var isNew = _announced.Add(text);
            if (isNew)
            {
                announce(string.Join(' ', details.Prepend(text)));
            }

            return isNew;
        }
    }

    private DrillReport Complete(DrillReport report)
    {
        lock (_gate)
        {
            return report with { Seconds = (int)clock.Now, Coverage = _coverage, Warnings = [.. report.Warnings, .. _warnings] };
        }
    }
}
