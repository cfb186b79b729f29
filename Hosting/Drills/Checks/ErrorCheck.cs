using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that Redis no longer replies with the errors that a fault causes.</summary>
internal static class ErrorCheck
{
    public static IEnumerable<CheckResult> Run(Trial trial) => CheckLasting(trial).Concat(CheckUnresolved(trial));

    /// <summary>Warns about a rare command that needs something that Redis has lost, and hasn't succeeded since the fault.</summary>
    private static IEnumerable<CheckResult> CheckUnresolved(Trial trial) =>
        from error in trial.After.Samples.SelectMany(sample => sample.Errors)
        where error.Code is "NOGROUP" or "NOSCRIPT" or ErrorCount.MissingIndex && !trial.Baseline.Errors.Contains(error.Code)
        group error.Code by error.Command into codes
        where !trial.After.Signals.Concat(trial.Baseline.Watched).Any(signal => $"{signal}" == codes.Key)
        let text = $"{trial.App.Name} got {codes.First()} for {codes.Key} after {trial.Phase.Scenario}, and it never succeeded again."
        select CheckResult.Warning($"rejected {codes.Key}", text);

    private static IEnumerable<CheckResult> CheckLasting(Trial trial) =>
        from sample in trial.After.Samples
        from error in sample.Errors
        where !trial.Baseline.Errors.Contains(error.Code)
        group (sample.Time, error) by error.Code into replies
        let count = replies.Sum(one => one.error.Count)
        let text = $"Redis keeps replying {replies.Key} to {replies.Last().error.Command} ({count} times after the fault)."
        select trial.CheckEvents(replies.Key, text, GetCause(replies.Key, trial.App.Profile), [.. replies.Select(one => one.Time)]);

    private static DrillCause? GetCause(string code, AppProfile app) => code switch
    {
        "NOGROUP" => KnownCauses.MissingGroup(app),
        "NOSCRIPT" => KnownCauses.MissingScript(app),
        "READONLY" => KnownCauses.StaysOnReplica(app),
        ErrorCount.MissingIndex => KnownCauses.MissingIndex(app),
        _ => null,
    };
}
