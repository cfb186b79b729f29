using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Recognizes the 429 responses of an app's own rate limit, and warns that they were left out.</summary>
internal static class RateLimitCheck
{
    /// <summary>The maximum time for a fault to take effect, in seconds.</summary>
    private const double Onset = 1;

    /// <summary>The maximum time for a Redis-backed rate limiter to reconnect after a fault, in seconds.</summary>
    private const double ReconnectTime = 10;

    public static IEnumerable<CheckResult> Run(Trial trial) =>
        from label in trial.Baseline.Requests.Keys
        where trial.Whole.GetRequests(label).Any(FindOwn(trial, label))
        select CheckResult.Warning(
            $"rate limit of {label}",
            $"{trial.App.Name}: {label} reached the app's own rate limit. Its 429 responses were left out, so the drill may have missed "
            + "an impact. Raise the limit for the drill.");

    /// <summary>
    /// Returns a function that determines whether the app's own rate limit rejected a request. A rate limiter that uses Redis can also
    /// return 429 because of the fault. A rejection is attributed to the fault if the request first waited for Redis, if all requests are
    /// rejected while the fault lasts, or if the rejections never stop.
    /// </summary>
    public static Func<RequestResult, bool> FindOwn(Trial trial, string label)
    {
        var responses = Array.FindAll(trial.Whole.GetRequests(label), result => result.IsResponse);
        double[] admitted = [.. responses.Where(result => !result.IsRateLimited).Select(result => result.Start)];
        var wasLimited = trial.Before.GetRequests(label).Any(result => result.IsRateLimited);
        var firstAdmitted = admitted.FirstOrDefault(time => time > trial.Phase.Start + Onset, double.MaxValue);
        var lastAdmitted = admitted.LastOrDefault(trial.Phase.Start);

        bool Waited(RequestResult result) => result.Duration > trial.Baseline.Requests[label].SlowAfter;
        bool FollowedFault(double time) => !wasLimited && time < firstAdmitted && firstAdmitted < trial.Phase.FaultEnd + ReconnectTime;
        bool NeverEnded(double time) => time > lastAdmitted && responses.LastOrDefault()?.Start > lastAdmitted + Trial.LastingTime;
        return result => result.IsRateLimited && !Waited(result) && !FollowedFault(result.Start) && !NeverEnded(result.Start);
    }
}
