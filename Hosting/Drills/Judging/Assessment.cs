using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Holds failures that have one cause.</summary>
internal sealed record Problem(DrillCause Cause, IReadOnlyList<CheckResult> Failures)
{
    public bool IsExit => Failures[0].Role == FailureRole.Exit;

    public bool IsCertain => Failures.Any(failure => failure.Needs == Confirmation.None);
}

/// <summary>Holds the results of all checks for one app, at one point in a phase.</summary>
internal sealed class Assessment
{
    public Assessment(Trial trial)
    {
        // An app that is down fails every other check too.
        var isDown = trial.Last.IsDown || trial.Recent.Samples.Length == 0;
        Results = [.. isDown ? ExitCheck.Run(trial) : CheckList.All.SelectMany(check => check(trial))];

        // Assessments are kept, so this one doesn't hold on to the indexes that the checks have built.
        Trial = new(trial.Timeline, trial.App, trial.Baseline, trial.Phase, trial.Now);
        CheckResult[] current = [.. Results.Where(result => result.Role != FailureRole.Exit)];
        Failures = Array.FindAll(current, result => result.Status == CheckStatus.Fail);
        Doubts = Array.FindAll(current, result => result.Status == CheckStatus.Unknown);
        var since = current.Max(result => result.Since);
        RecoveredAt = Failures.Count + Doubts.Count == 0 && trial.Now - since >= trial.Timeline.SettleTime ? since : null;
    }

    public Trial Trial { get; }

    public IReadOnlyList<CheckResult> Results { get; }

    /// <summary>Gets the failures that persist, which don't include an exit.</summary>
    public IReadOnlyList<CheckResult> Failures { get; }

    public IReadOnlyList<CheckResult> Doubts { get; }

    /// <summary>Gets the time at which the app recovered, or null if it hasn't behaved normally for long enough.</summary>
    public double? RecoveredAt { get; }

    public bool HasRecovered => RecoveredAt is not null;

    /// <summary>Gets a value indicating whether the app has neither recovered nor failed.</summary>
    public bool IsUndecided => !HasRecovered && Failures.Count == 0;

    /// <summary>Gets the failures, including any exit, grouped by cause.</summary>
    public IReadOnlyList<Problem> Problems => field ??= [.. GroupByCause()];

    public bool Fails(string subject) => Results.Any(result => result.Status == CheckStatus.Fail && result.Subject == subject);

    private IEnumerable<Problem> GroupByCause()
    {
        var unknown = Trial.Phase.Traits.HasFlag(ScenarioTraits.RestartsApps)
            ? KnownCauses.GivesUpAtStartup(Trial.App.Profile, isSubscriptionLost: false)
            : KnownCauses.Unknown(Trial.App.Profile, Trial.Phase.Scenario ?? string.Empty);
        var main = Failures.FirstOrDefault(failure => failure is { Role: FailureRole.RootCause, Cause: not null })
            ?? Failures.FirstOrDefault(failure => failure.Role == FailureRole.Symptom);

        // One symptom doesn't explain failing requests or health checks, so accepting it mustn't accept those too.
        DrillCause? GetCause(CheckResult failure) => failure.Role != FailureRole.Symptom ? failure.Cause ?? main?.Cause
            : main!.Role == FailureRole.Symptom && failure.Needs == Confirmation.None ? failure.Cause
            : main.Cause;
        return Results.Where(result => result.Status == CheckStatus.Fail).OrderBy(result => result.Role == FailureRole.Exit)
            .GroupBy(failure => GetCause(failure) ?? unknown)
            .Select(same => new Problem(same.Key, [.. same]));
    }
}
