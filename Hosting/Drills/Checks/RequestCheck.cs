using RedisTopologies.Hosting.Drills.Baselines;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that each request fails or stalls no more often than it does without a fault.</summary>
internal static class RequestCheck
{
    /// <summary>The number of bad requests below which a failure doesn't count as lasting.</summary>
    private const int MinBad = 3;

    /// <summary>The increase in the share of bad requests that needs no confirmation.</summary>
    private const double CertainIncrease = 0.5;

    /// <summary>The seconds for which a request must succeed after a relapse. A broken connection in a pool fails only some.</summary>
    private const double RelapseTime = 12;

    /// <summary>The standard deviations by which the bad requests may exceed the baseline, at first and after some time.</summary>
    private static readonly (double Early, double Late) Deviations = (1, 2);

    private static readonly DrillCause CannotSignIn = new(
        "cannot-sign-in",
        "Users can't sign in, or don't stay signed in.",
        "Check that the session store reconnects, and that signing in needs no data that the app writes to Redis only at startup.");

    public static readonly DrillCause StaleData = new(
        "stale-data",
        "Users don't read what they wrote.",
        "Check that the app resumes invalidating its caches. If an invalidation fails, fail the write too, or repeat the invalidation.");

    public static IEnumerable<CheckResult> Run(Trial trial) => trial.Baseline.Requests.Select(one => Check(trial, one.Key, one.Value));

    private static CheckResult Check(Trial trial, string label, RequestBaseline normal)
    {
        var isLimited = RateLimitCheck.FindOwn(trial, label);
        var results = Array.FindAll(trial.After.GetRequests(label), one => one.Status is null ? normal.IsBad(one) : !isLimited(one));
        var resumed = Array.Find(results, result => !normal.IsBad(result))?.Start;
        var relapse = results.LastOrDefault(result => normal.IsBad(result) && result.Start > resumed + Trial.LastingTime)?.Start;
        var hasRelapsed = normal.BadShare == 0 && trial.Now - relapse < RelapseTime;

        // The window ends with the last request whose result is known.
        var end = results.LastOrDefault()?.Start ?? 0;
        var window = Math.Max(trial.GetWindow(resumed ?? trial.After.Start), hasRelapsed ? RelapseTime : 0);
        var recent = Array.FindAll(results, result => result.Start >= Math.Max(end - window, resumed ?? 0));
        var bad = Array.FindAll(recent, normal.IsBad);
        var deviations = trial.Now - resumed < Trial.DoubtTime ? Deviations.Early : Deviations.Late;
        var allowed = Math.Max(normal.GetExpected(normal.BadShare, recent.Length, deviations), recent.Length >= RelapseTime ? 1 : 0);
        if (resumed is not null && !hasRelapsed && bad.Length <= allowed)
        {
            var lastBad = results.LastOrDefault(result => normal.IsBad(result) && (normal.BadShare == 0 || result.Start < resumed));
            return new(CheckStatus.Pass, label, $"{label} succeeds.") { Since = lastBad?.Start ?? 0 };
        }

        if (bad.Length == 0)
        {
            return new(CheckStatus.Unknown, label, $"{label} hasn't completed yet.");
        }

        var example = bad.LastOrDefault(result => result.Status is not null) ?? bad[^1];
        var what = !normal.IsFailed(example) ? "is slow or hangs" : example.HasStatusCode ? $"returns {example.Status}" : example.Status;
        var before = normal.BadShare > 0 ? $", against {normal.BadShare * 100:0}% without a fault" : null;

        // A session can expire and a rate limit can be reached without a fault. Aspire's proxy can lose an app when it restarts.
        var mayBeUnrelated = example.Status is ['3' or '4', _, _] || example.LacksSession
            || (trial.HasRestarted && !results.Any(result => result.IsResponse));
        var isSevere = bad.Length >= recent.Length * Math.Min(normal.BadShare + CertainIncrease, 1);
        return new(
            CheckResult.Decide(isNormal: false, bad.Length >= MinBad && bad[^1].Start >= end - (window / 3)),
            label,
            $"{label} {what} ({bad.Length} of the last {recent.Length} requests{before}).")
        {
            Since = results.First(normal.IsBad).Start,
            Cause = example.LacksSession ? CannotSignIn : example.Status == RequestResult.Stale ? StaleData : null,
            Needs = !isSevere ? Confirmation.ControlAndRepetition : mayBeUnrelated ? Confirmation.Control : Confirmation.None,
        };
    }
}
