using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Checks;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Holds failures that have one cause.</summary>
internal sealed record Problem(DrillCause Cause, IReadOnlyList<CheckResult> Failures)
{
    public bool IsExit => Failures[0].Role == FailureRole.Exit;

    public bool IsHarm => Failures[0].Role == FailureRole.Harm;

    public bool IsCertain => Failures.Any(failure => failure.Needs == Confirmation.None);
}

/// <summary>Holds the results of the checks for one app, at one point in a phase.</summary>
internal sealed record Assessment
{
    public Assessment(Trial trial)
    {
        // An app that is down fails every other check too.
        var isDown = trial.Last.IsDown || trial.Recent.Samples.Length == 0;
        Results = [.. isDown ? ExitCheck.Run(trial) : CheckList.Recovery.SelectMany(check => check(trial))];

        // Assessments are kept, so this one doesn't hold on to the indexes that the checks have built.
        Trial = new(trial.Timeline, trial.App, trial.Baseline, trial.Phase, trial.Now);
        CheckResult[] current = [.. Results.Where(result => result.Role != FailureRole.Exit)];
        Failures = Array.FindAll(current, result => result.Status == CheckStatus.Fail);
        Doubts = Array.FindAll(current, result => result.Status == CheckStatus.Unknown);
        var since = current.Max(result => result.Since);
        RecoveredAt = Failures.Count + Doubts.Count == 0 && trial.Now - since >= trial.Timeline.SettleTime ? since : null;
    }

    public Trial Trial { get; }

    public IReadOnlyList<CheckResult> Results { get; private init; }

    /// <summary>Gets the impact on users, or null if <see cref="WithImpact"/> hasn't measured it.</summary>
    public DrillImpact? Impact { get; private init; }

    /// <summary>Gets the results of the recovery checks that have failed.</summary>
    public IReadOnlyList<CheckResult> Failures { get; }

    /// <summary>Gets the results of the recovery checks that have neither passed nor failed yet.</summary>
    public IReadOnlyList<CheckResult> Doubts { get; }

    /// <summary>Gets the time at which the app recovered, or null if it hasn't behaved normally for long enough.</summary>
    public double? RecoveredAt { get; }

    public bool HasRecovered => RecoveredAt is not null;

    /// <summary>Gets a value indicating whether the app has neither recovered nor failed.</summary>
    public bool IsUndecided => !HasRecovered && Failures.Count == 0;

    /// <summary>Gets all failures, grouped by cause.</summary>
    public IEnumerable<Problem> Problems => Results.Where(result => result.Status == CheckStatus.Fail)
        .OrderBy(result => result.Role == FailureRole.Exit)
        .GroupBy(failure => (Cause: GetCause(failure) ?? UnknownCause, IsHarm: failure.Role == FailureRole.Harm))
        .Select(same => new Problem(same.Key.Cause, [.. same]));

    private DrillCause UnknownCause => Trial.Phase.RestartsApps
        ? KnownCauses.GivesUpAtStartup(Trial.App.Profile, isSubscriptionLost: false)
        : KnownCauses.Unknown(Trial.App.Profile, Trial.Phase.Scenario ?? string.Empty);

    public bool Fails(string subject) => Results.Any(result => result.Status == CheckStatus.Fail && result.Subject == subject);

    /// <summary>
    /// Returns a copy that includes the impact and the results of the impact checks. Don't cache the copy, because a request can complete
    /// after its trial has ended.
    /// </summary>
    public Assessment WithImpact(DrillOptions options)
    {
        var impact = Impacts.Measure(this);
        return this with { Impact = impact, Results = [.. Results, .. CheckList.Impact.SelectMany(run => run(Trial, impact, options))] };
    }

    private DrillCause? GetCause(CheckResult failure)
    {
        var main = Failures.FirstOrDefault(one => one is { Role: FailureRole.RootCause, Cause: not null })
            ?? Failures.FirstOrDefault(one => one.Role == FailureRole.Symptom);
        if (failure.Role != FailureRole.Symptom)
        {
            return failure.Cause ?? main?.Cause;
        }

        // One symptom doesn't explain failing requests or health checks, so accepting it mustn't accept those too.
        return main!.Role == FailureRole.Symptom && failure.Needs == Confirmation.None ? failure.Cause : main.Cause;
    }
}
