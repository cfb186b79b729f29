using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Specifies how well the rest of the timeline supports a problem, from the strongest support to the weakest.</summary>
internal enum Support
{
    /// <summary>The fault caused the problem.</summary>
    Confirmed,

    /// <summary>The app hasn't yet run without the problem for as long as it had run when the problem began.</summary>
    NeedsControl,

    /// <summary>The problem could be chance, and has appeared only once.</summary>
    NeedsRepetition,

    /// <summary>The problem also appeared in a control run.</summary>
    Contradicted,
}

/// <summary>Weighs an app's problem against its other trials and its control runs. One run can confirm several problems.</summary>
internal sealed class Corroboration(Judge judge, AppTimeline app)
{
    /// <summary>The seconds by which a control run must outlast the start of a problem, so that the problem would show in it.</summary>
    private const double Margin = 10;

    private readonly Assessment[] _trials = [.. judge.GetTrials(app)];
    private readonly Assessment[] _controls = [.. judge.GetControls(app)];

    public Support GetSupport(Problem problem) => problem.IsCertain ? Support.Confirmed : GetEffects(problem).Min(GetSupport);

    /// <summary>Determines whether a problem needs no second trial, because it's certain or has already appeared twice.</summary>
    public bool IsReproduced(Problem problem) => problem.IsCertain || GetEffects(problem).Any(IsReproduced);

    /// <summary>Returns the seconds for which the app must run without a fault to confirm a problem, or null if it has.</summary>
    public double? GetControlAge(Problem problem) =>
        GetEffects(problem).Where(failure => GetSupport(failure) == Support.NeedsControl).Min(one => (double?)GetControlAge(one));

    /// <summary>Returns the failures that a control run could show too. A root cause, such as a silent connection, needs a fault.</summary>
    private static IReadOnlyList<CheckResult> GetEffects(Problem problem) =>
        problem.Failures.Where(failure => failure.Role == FailureRole.Symptom).ToArray() is [_, ..] symptoms ? symptoms : problem.Failures;

    private Support GetSupport(CheckResult failure)
    {
        var healthy = _controls.Concat(_trials.Where(trial => trial.HasRecovered));
        return _controls.Any(control => control.Fails(failure.Subject) || control.Trial.Last.IsDown) ? Support.Contradicted
            : _controls.Length == 0 || healthy.Max(run => app.GetAge(run.Trial.Now)) < GetControlAge(failure) ? Support.NeedsControl
            : failure.Needs == Confirmation.ControlAndRepetition && !IsReproduced(failure) ? Support.NeedsRepetition
            : Support.Confirmed;
    }

    private bool IsReproduced(CheckResult failure) => _trials.Count(trial => trial.Fails(failure.Subject)) > 1;

    private double GetControlAge(CheckResult failure) => (
        from assessment in _trials
        from same in assessment.Results
        where same.Status == CheckStatus.Fail && same.Subject == failure.Subject
        let start = same.Role == FailureRole.Exit ? same.Since : Math.Max(same.Since, assessment.Trial.After.Start)
        let settleTime = same.Needs == Confirmation.Control ? 0 : judge.Timeline.SettleTime
        select app.GetAge(start) + new[] { Margin, settleTime, same.DetectionTime }.Max()).Min();
}
