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

/// <summary>Holds a problem, the trial that shows it most clearly, and how well the evidence supports it.</summary>
internal sealed record Occurrence(Assessment Assessment, Problem Problem, Support Support);

/// <summary>Weighs an app's problem against its other trials and its control runs. One run can confirm several problems.</summary>
internal sealed class Corroboration(Judge judge, AppTimeline app)
{
    /// <summary>The seconds by which a control run must outlast the start of a problem, so that the problem would show in it.</summary>
    private const double Margin = 10;

    private readonly Assessment[] _trials = [.. judge.GetTrials(app)];
    private readonly Assessment[] _controls = [.. judge.GetControls(app)];

    private double LongestHealthyRun => _controls.Concat(_trials.Where(trial => trial.HasRecovered)).Max(run => app.GetAge(run.Trial.Now));

    /// <summary>
    /// Returns the distinct problems from all attempts at a scenario. The second attempt is shorter, so it can show the same problem with
    /// fewer failures or a different cause.
    /// </summary>
    public Occurrence[] Weigh(Assessment[] tries)
    {
        var all = tries.SelectMany(FindProblems, (one, problem) => new Occurrence(one, problem, GetSupport(problem))).ToArray();
        return
        [
            .. from one in all
               let subjects = one.Problem.Failures.Select(failure => failure.Subject)
               let first = all.First(other => other.Problem.Failures.Any(failure => subjects.Contains(failure.Subject)))
               group one by first.Problem.Cause.Id into same
               let best = same.MinBy(one => one.Support)!
               let added = same.SelectMany(one => one.Problem.Failures).Where(failure => !best.Assessment.Fails(failure.Subject))
               orderby best.Problem.IsHarm, best.Problem.IsExit
               select best with { Problem = best.Problem with { Failures = [.. best.Problem.Failures, .. added] } },
        ];
    }

    /// <summary>Determines whether a problem needs no second trial, because it's certain or has already appeared twice.</summary>
    public bool IsReproduced(Problem problem) => problem.IsCertain || GetEffects(problem).Any(IsReproduced);

    public bool NeedsRepetition(Assessment[] tries, Occurrence[] problems) => tries is [var only]
        && (IsUndecided(only) || problems.Any(one => one.Support != Support.Contradicted && !IsReproduced(one.Problem)));

    /// <summary>
    /// Returns the duration, in seconds, of the control run that a scenario needs for a verdict, or null if it needs none. A control run is
    /// a run without a fault.
    /// </summary>
    public double? GetControlAge(Assessment[] tries, Occurrence[] problems)
    {
        var ages =
            from one in problems
            where one.Support == Support.NeedsControl
            let effects = GetEffects(one.Problem).Where(failure => GetSupport(failure) == Support.NeedsControl)
            select effects.Min(failure => (double?)GetControlAge(failure));
        return ages.Max() ?? (IsUndecided(tries[^1]) && _controls.Length == 0 ? 0 : null);
    }

    /// <summary>Returns the failures that a control run could show too. A root cause, such as a silent connection, needs a fault.</summary>
    private static IReadOnlyList<CheckResult> GetEffects(Problem problem) =>
        problem.Failures.Where(failure => failure.Role == FailureRole.Symptom).ToArray() is [_, ..] symptoms ? symptoms : problem.Failures;

    /// <summary>
    /// Returns a trial's problems. If the fault might not be why the app didn't recover, only an exit of the app and harm to users
    /// are returned.
    /// </summary>
    private IEnumerable<Problem> FindProblems(Assessment one) => Obstacles.FindForFailure(judge, one) is null
        ? one.Problems
        : one.Problems.Where(problem => problem.IsHarm || (problem.IsExit && one.Trial.Baseline.IsRunning));

    private bool IsUndecided(Assessment one) => one.IsUndecided && Obstacles.FindForFailure(judge, one) is null;

    private Support GetSupport(Problem problem) => problem.IsCertain ? Support.Confirmed : GetEffects(problem).Min(GetSupport);

    private Support GetSupport(CheckResult failure) => failure switch
    {
        _ when _controls.Any(control => control.Fails(failure.Subject) || control.Trial.Last.IsDown) => Support.Contradicted,
        _ when _controls.Length == 0 || LongestHealthyRun < GetControlAge(failure) => Support.NeedsControl,
        { Needs: Confirmation.ControlAndRepetition } when !IsReproduced(failure) => Support.NeedsRepetition,
        _ => Support.Confirmed,
    };

    private bool IsReproduced(CheckResult failure) => _trials.Count(trial => trial.Fails(failure.Subject)) > 1;

    private double GetControlAge(CheckResult failure) => (
        from assessment in _trials
        from same in assessment.Results
        where same.Status == CheckStatus.Fail && same.Subject == failure.Subject
        let start = same.Role == FailureRole.Exit ? same.Since : Math.Max(same.Since, assessment.Trial.After.Start)
        let settleTime = same.Needs == Confirmation.Control ? 0 : judge.Timeline.SettleTime
        select app.GetAge(start) + new[] { Margin, settleTime, same.DetectionTime }.Max()).Min();
}
