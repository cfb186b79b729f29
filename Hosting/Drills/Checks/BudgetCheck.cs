using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that the impact of a fault is within the limits that the user has set.</summary>
internal static class BudgetCheck
{
    /// <summary>The duration, in seconds, above which a fault outlasts common client timeouts.</summary>
    private const double LongFault = 12;

    public static DrillCause Exceeded { get; } = new(
        "over-budget",
        "Users were affected more than the budget allows.",
        "Give Redis calls a short timeout. If Redis is a cache, treat an error as a miss, and stop calling it while it's unavailable.");

    public static IEnumerable<CheckResult> Run(Trial trial, DrillImpact impact, DrillOptions options)
    {
        foreach (var label in trial.App.Requests.Keys)
        {
            var (maxErrors, maxLatency) = options.GetBudget(trial.App.Name, label);
            var request = impact.Requests.FirstOrDefault(one => one.Request == label) ?? new();
            if ((maxErrors, maxLatency) is not (null, null) && FindObstacle(request, impact, maxErrors) is { } reason)
            {
                yield return new(CheckStatus.Unknown, $"budget of {label}", $"The budget of {label} can't be checked, because {reason}.");
            }

            if ((double)request.Failed / request.Sent is var share && share > maxErrors)
            {
                var (actual, limit) = (Units.Number(share * 100), Units.Number(maxErrors.Value * 100));
                yield return Fail($"error budget of {label}", $"{label} had an error rate of {actual}%, and the budget is {limit}%.");
            }

            if (request.MaxMilliseconds > maxLatency?.TotalMilliseconds)
            {
                var (actual, limit) = (Units.Time(request.MaxMilliseconds / 1000.0), Units.Time(maxLatency.Value.TotalSeconds));
                yield return Fail($"latency budget of {label}", $"{label} took up to {actual}, and the budget is {limit}.");
            }
        }
    }

    private static CheckResult Fail(string subject, string text) => CheckResult.Harm(subject, text, Exceeded, "exceeded its budget");

    /// <summary>
    /// Determines whether too many requests were excluded to verify a budget. That's the case if they outnumber the measured requests, or
    /// if they would exceed the error budget had they all failed.
    /// </summary>
    private static bool IsTooMany(int leftOut, DrillRequestImpact request, double? maxErrors) =>
        leftOut > request.Sent || leftOut > maxErrors * (leftOut + request.Sent);

    /// <summary>Returns the reason that a budget can't be verified, or null if enough requests were measured during the fault.</summary>
    private static string? FindObstacle(DrillRequestImpact request, DrillImpact impact, double? maxErrors) => request switch
    {
        _ when IsTooMany(request.RateLimited, request, maxErrors) => "the app's own rate limit rejected too many requests",
        _ when IsTooMany(request.NotSent, request, maxErrors) => "earlier steps kept it from being sent",
        { Sent: 0 } => "its impact wasn't measured",
        _ when impact.FaultSeconds > LongFault && 2 * request.HeldUp > request.Sent => "earlier steps held it up. Move it up in its file",
        _ => null,
    };
}
