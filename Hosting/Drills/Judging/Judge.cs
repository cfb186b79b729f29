using RedisTopologies.Hosting.Drills.Baselines;
using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Runs the checks on a timeline, which may still be growing. It caches the results for the completed phases.</summary>
internal sealed class Judge(DrillTimeline timeline)
{
    private readonly Dictionary<(string App, double? End), Baseline> _baselines = [];
    private readonly Dictionary<(Baseline Baseline, double Start), Assessment> _assessments = [];

    public DrillTimeline Timeline => timeline;

    public bool HasBaseline => timeline.GetCompleted(PhaseKind.Baseline).Any();

    /// <summary>Returns an app's baseline, using the runs without a fault that began before the specified time.</summary>
    public Baseline GetBaseline(AppTimeline app, double time = double.MaxValue)
    {
        // On data that a fault has touched, a control run could make lasting damage look normal.
        Phase[] runs =
        [
            .. timeline.GetCompleted(PhaseKind.Baseline),
            .. timeline.GetCompleted(PhaseKind.Control).Where(control => control.HasFreshData && control.Start < time),
        ];
        return _baselines.GetValueOrDefault((app.Name, runs[^1].End))
            ?? (_baselines[(app.Name, runs[^1].End)] = new(app, [.. runs.Select(run => app.GetPeriod(run.Start, run.End!.Value))]));
    }

    /// <summary>Assesses an app at a point in a running trial.</summary>
    public Assessment Assess(AppTimeline app, Phase trial, double now) =>
        new(new(timeline, app, GetBaseline(app, trial.Start), trial, now));

    /// <summary>Assesses an app in a completed phase. If it didn't recover, later control runs can show that it behaved normally.</summary>
    public Assessment Assess(AppTimeline app, Phase phase) =>
        phase.Kind == PhaseKind.Trial && Assess(app, phase, GetBaseline(app, phase.Start)) is { HasRecovered: true } recovered
            ? recovered
            : Assess(app, phase, GetBaseline(app));

    /// <summary>Returns an app's assessments in the completed trials whose fault took effect.</summary>
    public IEnumerable<Assessment> GetTrials(AppTimeline app) =>
        timeline.GetCompleted(PhaseKind.Trial).Where(trial => trial.Proof is not null).Select(trial => Assess(app, trial));

    public IEnumerable<Assessment> GetControls(AppTimeline app) =>
        timeline.GetCompleted(PhaseKind.Control).Select(control => Assess(app, control));

    private Assessment Assess(AppTimeline app, Phase phase, Baseline baseline) => _assessments.GetValueOrDefault((baseline, phase.Start))
        ?? (_assessments[(baseline, phase.Start)] =
            new(new Trial(timeline, app, baseline, phase, phase.VerdictTimes.GetValueOrDefault(app.Name, phase.End!.Value))));
}
