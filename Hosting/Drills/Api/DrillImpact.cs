namespace RedisTopologies;

/// <summary>Describes what the users of a resource saw, from the start of a fault until the resource recovered.</summary>
public sealed record DrillImpact
{
    /// <summary>Gets a value indicating whether requests failed or were slow, or the resource's health check failed.</summary>
    public bool IsAffected { get; init; }

    /// <summary>Gets sentences that describe the impact, such as <c>GET /cart: 27 of 51 requests failed.</c></summary>
    public IReadOnlyList<string> Summary { get; init; } = [];

    /// <summary>Gets the time at which the fault began.</summary>
    public DateTimeOffset Start { get; init; }

    /// <summary>Gets the duration of the fault, in seconds.</summary>
    public double FaultSeconds { get; init; }

    /// <summary>Gets the length of the period that the counts cover, in seconds from <see cref="Start"/>.</summary>
    public double Seconds { get; init; }

    /// <summary>Gets the impact on each request. The list is empty if the drill sent no requests to the resource.</summary>
    public IReadOnlyList<DrillRequestImpact> Requests { get; init; } = [];

    /// <summary>Gets the results of the resource's health checks, or <see langword="null"/> if it has none.</summary>
    public DrillRequestImpact? Health { get; init; }

    /// <summary>Gets the resource's successful Redis commands and messages for each second before, during, and after the fault.</summary>
    public IReadOnlyList<DrillWorkPoint> Work { get; init; } = [];
}

/// <summary>Describes how a fault affected one request.</summary>
public sealed record DrillRequestImpact
{
    /// <summary>Gets the name of the request, such as <c>GET /cart</c>.</summary>
    public string Request { get; init; } = string.Empty;

    /// <summary>Gets a value indicating whether more requests failed or were slow than without a fault.</summary>
    public bool IsAffected { get; init; }

    /// <summary>Gets the number of requests that were sent, other than those that the app's own rate limit rejected.</summary>
    public int Sent { get; init; }

    /// <summary>Gets the number of requests that failed or timed out.</summary>
    public int Failed { get; init; }

    /// <summary>Gets the number of other requests that took much longer than in the baseline.</summary>
    public int Slow { get; init; }

    /// <summary>Gets the number of requests that earlier steps of their journey held up until the fault had ended.</summary>
    public int HeldUp { get; init; }

    /// <summary>Gets the median latency without a fault, in milliseconds.</summary>
    public int BaselineMilliseconds { get; init; }

    /// <summary>Gets the median latency, in milliseconds.</summary>
    public int MedianMilliseconds { get; init; }

    /// <summary>Gets the highest latency, in milliseconds.</summary>
    public int MaxMilliseconds { get; init; }

    /// <summary>Gets the individual requests, including some from before the fault and after the recovery.</summary>
    public IReadOnlyList<DrillRequestPoint> Points { get; init; } = [];

    /// <summary>Gets the number of requests that were rejected or skipped because of the app's own rate limit.</summary>
    internal int RateLimited { get; init; }

    /// <summary>Gets the number of times that the request was skipped because an earlier step of its journey failed.</summary>
    internal int NotSent { get; init; }
}

/// <summary>Describes one request that a drill sent.</summary>
/// <param name="Seconds">The time at which it was sent, relative to the start of the fault.</param>
/// <param name="Milliseconds">Its latency.</param>
/// <param name="Status">Its status code, or a phrase such as <c>times out</c>.</param>
/// <param name="IsFailed">Whether it failed or timed out.</param>
/// <param name="IsSlow">Whether it didn't fail, but took much longer than in the baseline.</param>
public sealed record DrillRequestPoint(double Seconds, int Milliseconds, string Status, bool IsFailed, bool IsSlow);

/// <summary>Holds the number of successful Redis commands and messages in one second.</summary>
/// <param name="Seconds">The start of the second, relative to the start of the fault.</param>
/// <param name="Count">The number of commands and messages.</param>
public sealed record DrillWorkPoint(int Seconds, int Count);

/// <summary>Describes the typical Redis traffic of one request without a fault.</summary>
/// <param name="Request">The name of the request, such as <c>GET /cart</c>.</param>
/// <param name="Calls">The number of Redis commands.</param>
/// <param name="RoundTrips">The number of round trips. Pipelined commands share one.</param>
/// <param name="Bytes">The total size of the commands and their replies.</param>
public sealed record DrillRequestCost(string Request, long Calls, long RoundTrips, long Bytes);
