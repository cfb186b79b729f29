using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that Redis no longer replies with the errors that a fault causes.</summary>
internal static class ErrorCheck
{
    /// <summary>The number of samples in which an error must appear to count as lasting.</summary>
    private const int LastingSamples = 3;

    public static IEnumerable<CheckResult> Run(Trial trial) => CheckLasting(trial).Concat(CheckUnresolved(trial));

    /// <summary>Warns about a rare command that needs something that Redis has lost, and hasn't succeeded since the fault.</summary>
    private static IEnumerable<CheckResult> CheckUnresolved(Trial trial) =>
        from error in trial.After.Samples.SelectMany(sample => sample.Errors)
        where error.Code is "NOGROUP" or "NOSCRIPT" or ErrorCount.MissingIndex && !trial.Baseline.Errors.Contains(error.Code)
        group error.Code by error.Command into codes
        where !trial.After.Signals.Concat(trial.Baseline.Watched).Any(signal => $"{signal}" == codes.Key)
        let text = $"{trial.App.Name} got {codes.First()} for {codes.Key} after {trial.Phase.Scenario}, and it never succeeded again."
        select new CheckResult(CheckStatus.Pass, $"rejected {codes.Key}", text) { IsWarning = true };

    private static IEnumerable<CheckResult> CheckLasting(Trial trial) =>
        from sample in trial.After.Samples
        from error in sample.Errors
        where !trial.Baseline.Errors.Contains(error.Code)
        group (sample.Time, error) by error.Code into replies
        let last = replies.Last()
        let gap = replies.Zip(replies.Skip(1), (earlier, later) => later.Time - earlier.Time).Append(0).Max()
        let isOver = trial.Now - last.Time > Math.Min((2 * gap) + 1, Trial.DoubtTime)
        select new CheckResult(
            CheckResult.Decide(isOver, replies.Count() >= LastingSamples),
            replies.Key,
            $"Redis keeps replying {replies.Key} to {last.error.Command} ({replies.Sum(one => one.error.Count)} times after the fault).")
        {
            Since = last.Time,
            Cause = GetCause(replies.Key, trial.App.Profile),
            Needs = Confirmation.None,
            Role = FailureRole.RootCause,
        };

    private static DrillCause? GetCause(string code, AppProfile app) => code switch
    {
        "NOGROUP" => KnownCauses.MissingGroup(app),
        "NOSCRIPT" => KnownCauses.MissingScript(app),
        "READONLY" => KnownCauses.StaysOnReplica(app),
        ErrorCount.MissingIndex => KnownCauses.MissingIndex(app),
        _ => null,
    };
}
