namespace RedisTopologies.Hosting.Drills.Timeline;

/// <summary>Describes one request or health check that the drill sent.</summary>
/// <param name="Start">The time at which it was sent.</param>
/// <param name="Duration">The seconds that it took, or has taken so far.</param>
/// <param name="Status">The status code or a phrase that describes the result, or null if the request is still running.</param>
internal sealed record RequestResult(double Start, double Duration, string? Status)
{
    /// <summary>The status of a traffic callback that didn't throw.</summary>
    public const string Completed = "completed";

    public const string Healthy = "healthy";
    public const string Degraded = "degraded";

    internal double End => Start + Duration;

    internal bool IsSuccess => Status is Completed or Healthy or Degraded or ['2' or '3', _, _];

    internal bool IsResponse => Status is Completed or [>= '1' and <= '5', _, _];
}
