using RedisTopologies.Hosting.Drills.Baselines;
using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Measures what an app's users saw in a trial, from the start of the fault until the app recovered.</summary>
internal static class Impacts
{
    /// <summary>The shortest period that's counted, and the time before the fault that a chart shows, in seconds.</summary>
    private const int MinSeconds = 3;

    /// <summary>The maximum number of seconds that a chart shows after the start of the fault. The counts aren't limited.</summary>
    private const int MaxChartSeconds = 300;

    /// <summary>The factor by which a start may take longer than the first one before the delay counts as impact.</summary>
    private const double StartTolerance = 1.5;

    /// <summary>The number of standard deviations by which failures must exceed those in the baseline.</summary>
    private const double Deviations = 2;

    /// <summary>The additional seconds from which a wait for earlier steps of a journey counts as impact.</summary>
    private const double MinHoldUp = 1;

    public static DrillImpact Measure(Assessment assessment)
    {
        var (trial, phase) = (assessment.Trial, assessment.Trial.Phase);
        var noticed =
            from one in trial.Baseline.Requests
            where one.Value is { FailedShare: 0, SlowShare: 0 }
            let isLimited = RateLimitCheck.FindOwn(trial, one.Key)
            from result in trial.Whole.GetRequests(one.Key)
            where (one.Value.IsFailed(result) || one.Value.IsSlow(result)) && !isLimited(result)
            select result.Start;
        var end = noticed.Concat([assessment.RecoveredAt ?? trial.Now, phase.Start + MinSeconds]).Max();
        DrillRequestImpact[] requests = [.. trial.Baseline.Requests.Select(one => Measure(trial, one.Key, one.Value, end))];
        var health = trial.App.HealthChecks.LastOrDefault(check => check.End <= trial.Baseline.First.End) is { IsSuccess: true } normal
            ? Measure(trial, "Health check", trial.App.HealthChecks, new([normal]), GetReadyTime(trial, trial.App.HealthChecks), end)
            : null;
        health = health is null ? null : health with { IsAffected = health.Failed > 0 };
        return new()
        {
            IsAffected = requests.Any(request => request.IsAffected) || health?.IsAffected == true,
            Summary = [.. Summarize(requests, health)],
            Start = trial.Timeline.Start.AddSeconds(phase.Start),
            FaultSeconds = Math.Round(phase.FaultEnd - phase.Start, 2),
            Seconds = Math.Round(end - phase.Start, 2),
            Requests = requests,
            Health = health,
            Work = [.. CountWork(trial)],
        };
    }

    /// <summary>
    /// Measures the impact on a request, excluding rejections by the app's own rate limit and slow responses during warm-up.
    /// </summary>
    private static DrillRequestImpact Measure(Trial trial, string label, RequestBaseline normal, double end)
    {
        var all = trial.App.Requests[label];
        var limited = all.Where(one => one.Start >= trial.Phase.Start).Where(RateLimitCheck.FindOwn(trial, label)).ToArray();
        var ready = GetReadyTime(trial, all);
        var impact = Measure(trial, label, [.. all.Except(limited).Except(GetWarmUp(trial, label, normal))], normal, ready, end);
        return impact with { RateLimited = limited.Count(result => result.Start <= end) };
    }

    private static DrillRequestImpact Measure(
        Trial trial, string label, List<RequestResult> all, RequestBaseline normal, double ready, double end)
    {
        static int GetMilliseconds(double seconds) => (int)Math.Round(seconds * 1000);
        var start = trial.Phase.Start;
        var due = all.FindAll(result => result.Start >= ready && result.Start <= end);
        RequestResult[] sent = [.. due.Where(result => !result.IsSkipped).OrderBy(result => result.Duration)];
        var slow = sent.Count(normal.IsSlow);
        var heldUp = sent.Count(result => !normal.IsFailed(result) && result.Wait > normal.MaxWait + MinHoldUp
            && result.Start < trial.Phase.FaultEnd && result.Start + result.Wait > trial.Phase.FaultEnd);
        return new()
        {
            Request = label,
            IsAffected = heldUp > 0 || due.Count(normal.IsFailed) > normal.GetExpected(normal.FailedShare, due.Count, Deviations)
                || slow > normal.GetExpected(normal.SlowShare, due.Count, Deviations)
                || sent.Any(result => result.Duration > Math.Max(normal.SlowAfter, 2 * normal.Max)),
            Sent = sent.Length,
            NotSent = due.Count - sent.Length,
            Failed = sent.Count(normal.IsFailed),
            Slow = slow,
            HeldUp = heldUp,
            BaselineMilliseconds = GetMilliseconds(normal.Median),
            MedianMilliseconds = GetMilliseconds(sent.ElementAtOrDefault(sent.Length / 2)?.Duration ?? 0),
            MaxMilliseconds = GetMilliseconds(sent.LastOrDefault()?.Duration ?? 0),
            Points =
            [
                .. from result in all
                   where result.Start >= start - MinSeconds && result.Start <= Math.Min(trial.Now, start + MaxChartSeconds)
                   where (result.End < start || result.Start >= ready) && !result.IsSkipped
                   select new DrillRequestPoint(
                       Math.Round(result.Start - start, 2),
                       GetMilliseconds(result.Duration),
                       result.Status ?? "unfinished",
                       normal.IsFailed(result),
                       normal.IsSlow(result)),
            ],
        };
    }

    /// <summary>
    /// Returns the requests that were slow only because a restarted app was warming up. They must be about as slow as after a start with a
    /// healthy Redis. The app must also have become fast while Redis was still down, which shows that it wasn't waiting for Redis.
    /// </summary>
    private static IEnumerable<RequestResult> GetWarmUp(Trial trial, string label, RequestBaseline normal)
    {
        var during = trial.App.Requests[label]
            .FindAll(result => result.IsSuccess && result.Start >= trial.Phase.Start && result.End < trial.Phase.FaultEnd);
        var warm = trial.Phase.RestartsApps ? during.Find(result => !normal.IsSlow(result)) : null;
        var slowest = trial.Timeline.GetCompleted(PhaseKind.Startup)
            .SelectMany(start => trial.App.GetPeriod(start.Start, start.End!.Value).GetRequests(label))
            .Where(result => result.IsSuccess).Max(result => (double?)result.Duration);
        return during.Where(result => result.Start < warm?.Start && result.Duration <= StartTolerance * slowest);
    }

    /// <summary>Returns the time from which requests count. If the scenario restarts the apps, their normal downtime doesn't.</summary>
    private static double GetReadyTime(Trial trial, List<RequestResult> all)
    {
        if (!trial.Phase.RestartsApps)
        {
            return trial.Phase.Start;
        }

        // The time until the apps connect to Redis varies too much, so the downtime is measured from their first attempts.
        double GetFirstAttempt(double start, double end) => trial.Timeline.Apps
            .Max(app => Array.Find(app.GetPeriod(start, end).Samples, sample => sample.Connections.Opened > 0)?.Time) ?? start;
        double GetFirstSuccess(double start) => all.Find(result => result.Start >= start && result.IsSuccess)?.End ?? double.MaxValue;
        var attempt = GetFirstAttempt(trial.Phase.Start, trial.Phase.FaultEnd);
        var ready = Math.Min(GetFirstSuccess(0), trial.App.ReadyTime ?? double.MaxValue);
        var normal = Math.Max(ready - GetFirstAttempt(0, trial.Baseline.First.Start), 0);
        var allowed = Math.Min(1 + (StartTolerance * normal), (trial.Phase.FaultEnd - attempt) / 2);
        return Math.Min(GetFirstSuccess(trial.Phase.Start), attempt + allowed);
    }

    private static IEnumerable<string> Summarize(DrillRequestImpact[] requests, DrillRequestImpact? health)
    {
        var affected = requests.Where(one => one.IsAffected && (one.HeldUp + one.NotSent == 0 || one.Failed + one.Slow > 0));
        foreach (var request in affected.OrderByDescending(one => (one.Failed, one.MaxMilliseconds)))
        {
            var (sent, were) = (Units.Count(request.Sent, "request"), request.Slow == 1 ? "was" : "were");
            var counts = request.Failed == 0 ? $"{request.Slow} of {sent} {were} slow"
                : $"{request.Failed} of {sent} failed{(request.Slow > 0 ? $", and {request.Slow} {were} slow" : null)}";
            var latency = $" The slowest took {Units.Time(request.MaxMilliseconds / 1000.0)}, "
                + $"against {Units.Time(request.BaselineMilliseconds / 1000.0)} normally.";
            yield return $"{request.Request}: {counts}.{(request.MaxMilliseconds >= request.BaselineMilliseconds ? latency : null)}"
                + Mention(request, RequestResult.SignedOut, " The user was signed out.")
                + Mention(request, RequestResult.Stale, " The user saw stale data.");
        }

        foreach (var sentence in requests.SelectMany(DescribeUnmeasured))
        {
            yield return sentence;
        }

        if (!requests.Any(request => request.IsAffected))
        {
            var (sent, failed) = (requests.Sum(request => request.Sent), requests.Sum(request => request.Failed));
            yield return sent == 0 ? "No request to this resource was measured, so this result doesn't show the effect on users."
                : failed == 0 ? $"Requests weren't affected: none of {sent} failed."
                : $"{failed} of {Units.Count(sent, "request")} failed, which also happens without a fault.";
        }

        if (health is { IsAffected: true })
        {
            yield return $"{health.Failed} of {Units.Count(health.Sent, "health check")} failed.";
        }
    }

    /// <summary>Describes the requests whose impact wasn't measured because they were delayed, skipped, or rate limited.</summary>
    private static IEnumerable<string> DescribeUnmeasured(DrillRequestImpact one) => new (int Count, string Text)[]
    {
        (one.HeldUp, $"earlier steps held up {one.HeldUp} of {Units.Count(one.Sent, "request")} until the fault had ended"),
        (one.NotSent, $"earlier steps kept {Units.Count(one.NotSent, "request")} from being sent"),
        (one.RateLimited, $"the counts leave out {Units.Count(one.RateLimited, "request")} that the app's own rate limit prevented (429)"),
    }.Where(reason => reason.Count > 0).Select(reason => $"{one.Request}: {reason.Text}.");

    private static string? Mention(DrillRequestImpact request, string status, string sentence) =>
        request.Points.Any(point => point.Status == status) ? sentence : null;

    private static IEnumerable<DrillWorkPoint> CountWork(Trial trial)
    {
        var start = trial.Phase.Start;
        var period = trial.App.GetPeriod(start - MinSeconds, start + Math.Min(Math.Floor(trial.Now - start), MaxChartSeconds));
        return trial.App.Signals.Count == 0 ? [] : period.Samples.GroupBy(
            sample => (int)Math.Ceiling(sample.Time - start) - 1,
            sample => sample.Counts.Where(count => trial.App.Signals[count.Signal] is { IsWork: true, Pattern: null })
                .Sum(one => one.Count),
            (second, counts) => new DrillWorkPoint(second, (int)(counts.Average() / AppSample.Interval)));
    }
}
