using System.Globalization;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Compares an app's samples after a fault with its baseline. It knows nothing else about the app.</summary>
internal static class Judge
{
    /// <summary>The number of relapses that each double the <see cref="SettleTime"/>.</summary>
    private const int MaxRelapses = 2;

    /// <summary>The number of recent samples in which an error must appear to count as lasting.</summary>
    private const int LastingErrors = 3;

    /// <summary>The share of the recent results of a request that must be abnormal for the failure to count as lasting.</summary>
    private const double LastingShare = 0.4;

    /// <summary>
    /// The gap up to which a signal is frequent. It must then appear twice, because once could be the last work of a dying loop.
    /// </summary>
    private static readonly TimeSpan FrequentGap = TimeSpan.FromSeconds(2);

    /// <summary>The time for which an app must behave normally to count as recovered.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(4);

    /// <summary>The time without trouble after which more trouble is a relapse. Failing requests are one second apart.</summary>
    private static readonly TimeSpan RelapseGap = TimeSpan.FromSeconds(2.5);

    /// <summary>The period that shows whether a failure lasts. It exceeds the timeout of a request.</summary>
    private static readonly TimeSpan RecentTime = TimeSpan.FromSeconds(15);

    /// <summary>Assesses an app at the time of its last sample.</summary>
    /// <param name="baseline">The app's baseline.</param>
    /// <param name="samples">The samples since the fault began. The first was taken when it ended.</param>
    public static Assessment Assess(Baseline baseline, IReadOnlyList<AppSample> samples)
    {
        var assessment = new Assessment(Recovery: null, Problems: [])
        {
            LoggedErrors = [.. samples.SelectMany(sample => sample.LoggedErrors).Except(baseline.Errors)],
        };
        if (samples.FirstOrDefault(sample => sample.HasExited) is { } exit)
        {
            // A .NET host exits with code 0 when a background service throws, but so does a job that has finished.
            var code = exit.ExitCode is { } known ? string.Create(CultureInfo.InvariantCulture, $" with code {known}") : null;
            var isCertain = exit.ExitCode != 0 || assessment.LoggedErrors.Count > 0;
            return assessment with { Problems = [new(ProblemKind.Exit, "exit", $"It exited{code}.", isCertain)] };
        }

        var (faultEnd, now) = (samples[0].Time, samples[^1].Time);
        AppSample[] after = [.. samples.Skip(1)];
        var requests = after.SelectMany(sample => sample.Requests)
            .Where(result => result.Start >= faultEnd && baseline.Requests.ContainsKey(result.Request))
            .ToLookup(result => result.Request, StringComparer.Ordinal);
        var returns = GetReturns(baseline, after);
        TimeSpan[] troubles =
        [
            .. after.Where(sample => IsAbnormal(baseline, sample)).Select(sample => sample.Time)
                .Concat(requests.SelectMany(results => results.Where(baseline.Requests[results.Key].IsAbnormal)).Select(one => one.Start))
                .Order(),
        ];
        var relapses = troubles.Zip(troubles.Skip(1), (earlier, later) => later - earlier).Count(gap => gap > RelapseGap);
        var lastTrouble = troubles.LastOrDefault(faultEnd);
        var hasRecovered = now - lastTrouble >= SettleTime * (1 << Math.Min(relapses, MaxRelapses))
            && returns.Values.All(time => time is not null) && !IsStuckOnReplica(samples)
            && baseline.Requests.Keys.All(request => requests[request].Any(result => result.IsSuccess && result.Start > lastTrouble));
        return hasRecovered
            ? assessment with { Recovery = returns.Values.Append(lastTrouble).Max() - faultEnd }
            : assessment with { Problems = after.Length == 0 ? [] : [.. FindProblems(baseline, samples, requests, returns)] };
    }

    /// <summary>Returns the earliest time at which each recurring signal may have resumed, or null if it hasn't.</summary>
    private static Dictionary<Signal, TimeSpan?> GetReturns(Baseline baseline, AppSample[] after)
    {
        var sightings = after.SelectMany(sample => sample.Succeeded, (sample, signal) => (signal, sample.Time))
            .ToLookup(one => one.signal, one => one.Time);
        var added = sightings.Where(one => one.Key.Pattern is not null && !baseline.Seen.Contains(one.Key)).ToArray();
        static bool KeepsPace(IEnumerable<TimeSpan> times, TimeSpan gap) =>
            times.Zip(times.Skip(1), (earlier, later) => later - earlier).Any(actual => actual <= (2 * gap) + FrequentGap);
        return baseline.Recurring.ToDictionary(recurring => recurring.Key, recurring => added
            .Where(other => IsSubstitute(other.Key, recurring.Key) && KeepsPace(other, recurring.Value)).Append(sightings[recurring.Key])
            .Where(times => times.Count() >= (recurring.Value <= FrequentGap ? 2 : 1))
            .Min(times => (TimeSpan?)(times.First() - recurring.Value)));
    }

    /// <summary>
    /// Determines whether a new signal does the work of an old one. A restarted app can use keys with a new ID, and a client can choose
    /// another command for the same write.
    /// </summary>
    private static bool IsSubstitute(Signal added, Signal old) =>
        added.Command == old.Command || (added.Kind == SignalKind.Write && old.Kind == SignalKind.Write && added.Pattern == old.Pattern);

    /// <summary>Determines whether an app keeps a connection on which a write was rejected, and hasn't written anything since.</summary>
    private static bool IsStuckOnReplica(IReadOnlyList<AppSample> samples) => samples[^1].ReplicaConnections > 0
        && samples.Any(sample => sample.Errors.ContainsKey("READONLY"))
        && !samples.Reverse().TakeWhile(sample => !sample.Errors.ContainsKey("READONLY"))
            .Any(sample => sample.Succeeded.Any(signal => signal.IsStored));

    private static bool IsAbnormal(Baseline baseline, AppSample sample) =>
        !sample.IsRunning || (sample.IsUnhealthy && baseline.IsHealthy) || sample.Errors.Keys.Except(baseline.Errors).Any()
        || GetMissingSubscriptions(baseline, sample).Length > 0;

    /// <summary>Returns the missing subscriptions, unless as many new ones have replaced them.</summary>
    private static Signal[] GetMissingSubscriptions(Baseline baseline, AppSample sample)
    {
        var missing = baseline.Subscriptions.Select(one => (one.Key, Count: one.Value - sample.Subscriptions.GetValueOrDefault(one.Key)))
            .Where(one => one.Count > 0).ToArray();
        var added = sample.Subscriptions.Where(one => !baseline.Seen.Contains(one.Key)).Sum(one => one.Value);
        return missing.Sum(one => one.Count) > added ? [.. missing.Select(one => one.Key)] : [];
    }

    private static IEnumerable<Problem> FindProblems(
        Baseline baseline, IReadOnlyList<AppSample> samples, ILookup<string, RequestResult> requests, Dictionary<Signal, TimeSpan?> returns)
    {
        var last = samples[^1];
        var recent = Array.FindAll([.. samples.Skip(1)], sample => sample.Time > last.Time - RecentTime);
        if (!last.IsRunning)
        {
            yield return new(ProblemKind.NotRunning, "state", "It isn't running.", IsCertain: false);
            yield break;
        }

        foreach (var (request, expected) in baseline.Requests)
        {
            if (FindRequestProblem(expected, requests[request].Where(result => result.Start > last.Time - RecentTime)) is { } problem)
            {
                yield return problem;
            }
        }

        var errors = recent.SelectMany(sample => sample.Errors).Where(error => !baseline.Errors.Contains(error.Key))
            .GroupBy(error => error.Key, error => error.Value, StringComparer.Ordinal);
        foreach (var error in errors.Where(error => error.Count() >= LastingErrors))
        {
            yield return new(ProblemKind.Error, error.Key, $"Redis keeps replying {error.Key} to {error.Last()}.", IsCertain: true);
        }

        if (baseline.IsHealthy && recent.All(sample => sample.IsUnhealthy))
        {
            yield return new(ProblemKind.Unhealthy, "health", "Its health check fails.", IsCertain: true);
        }

        Problem[] absences =
        [
            .. GetMissingSubscriptions(baseline, last).Select(signal =>
                new Problem(ProblemKind.Subscription, $"{signal}", $"It hasn't restored {signal}.", IsCertain: false)),
            .. returns.Where(one => one.Value is null).Select(one => one.Key).OrderByDescending(signal => signal.Kind == SignalKind.Write)
                .Select(signal => new Problem(ProblemKind.Stopped, $"{signal}", DescribeStop(signal), IsCertain: false)),
        ];

        // An idle connection does no harm, so these count only if work has stopped.
        if (absences.Length > 0 && last.SilentConnections > 0)
        {
            yield return new(ProblemKind.SilentConnection, "silent", "It hasn't replaced a silent connection.", IsCertain: false);
        }

        if ((absences.Length > 0 && last.ReplicaConnections > 0) || IsStuckOnReplica(samples))
        {
            yield return new(
                ProblemKind.ReplicaConnection, "replica", "It keeps a connection on which Redis replied READONLY.", IsCertain: true);
        }

        foreach (var absence in absences)
        {
            yield return absence;
        }
    }

    private static Problem? FindRequestProblem(RequestBaseline expected, IEnumerable<RequestResult> recent)
    {
        // A running request appears in several samples, and its last result supersedes the others.
        var decided = recent.GroupBy(result => result.Start, (_, results) => results.Last())
            .Where(result => result.Status is not null || expected.IsAbnormal(result)).ToArray();
        var bad = decided.Any(result => result.IsSuccess) ? Array.FindAll(decided, expected.IsAbnormal) : decided;
        if (bad.Length == 0 || bad.Length < decided.Length * LastingShare)
        {
            return null;
        }

        var result = bad.LastOrDefault(one => one.Status is not null) ?? bad[^1];
        var what = result.Status is null || (result.IsSuccess && result.Duration > expected.SlowAfter) ? "is slow or hangs"
            : result.IsResponse ? $"returns {result.Status}"
            : result.Status;

        // A 3xx or 4xx status doesn't need a fault. For example, a session can expire, or the drill can exhaust a rate limit.
        return new(ProblemKind.Request, result.Request, $"{result.Request} {what}.", IsCertain: result.Status is not ['3' or '4', _, _])
        {
            IsUnanswered = !decided.Any(one => one.IsResponse),
        };
    }

    private static string DescribeStop(Signal signal) =>
        signal.Kind == SignalKind.Message ? $"It no longer receives {signal}." : $"{signal} has stopped.";
}
