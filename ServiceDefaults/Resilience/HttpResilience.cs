using System.Net.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Http.Resilience;
using Polly;

namespace ServiceDefaults.Resilience;

/// <summary>
/// Sends outgoing HTTP requests through Microsoft's standard pipeline of total timeout, retries, circuit breaker and timeout of
/// an attempt, with the values below in place of its own.
/// </summary>
public static class HttpResilience
{
    /// <summary>The pause before the first retry; it doubles from there, with jitter so that clients do not return in step.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>The longest pause that a server's <c>Retry-After</c> is followed for.</summary>
    public static readonly TimeSpan MaxRetryDelay = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The share of failures that opens the circuit: half, since a failover makes some requests fail that do better a moment later.
    /// </summary>
    public const double BreakerFailureRatio = 0.5;

    /// <summary>Below this many requests in half a minute a ratio says nothing.</summary>
    public const int BreakerMinimumRequests = 20;

    /// <summary>
    /// Puts every <see cref="HttpClient"/> that the container builds behind the pipeline, each server with a circuit of its own.
    /// </summary>
    public static IServiceCollection AddHttpResilience(this IServiceCollection services) =>
        services.ConfigureHttpClientDefaults(http => http.AddStandardResilienceHandler(Configure).SelectPipelineByAuthority());

    private static void Configure(HttpStandardResilienceOptions options)
    {
        // These methods are not idempotent. PUT and DELETE are.
        options.Retry.DisableFor(HttpMethod.Post, HttpMethod.Patch, HttpMethod.Connect);
        var isWorthRetry = options.Retry.ShouldHandle;
        options.Retry.ShouldHandle = attempt =>
            CanBeSentAgain(attempt.Context.GetRequestMessage()?.Content) ? isWorthRetry(attempt) : ValueTask.FromResult(false);
        options.Retry.Delay = RetryDelay;
        options.Retry.MaxDelay = MaxRetryDelay;
        options.Retry.DelayGenerator = attempt => ValueTask.FromResult(RetryAfter(attempt.Outcome.Result));
        options.CircuitBreaker.FailureRatio = BreakerFailureRatio;
        options.CircuitBreaker.MinimumThroughput = BreakerMinimumRequests;
    }

    /// <summary>
    /// Whether a body is still there after it was sent: a stream may be at its end, and the caller would get that error instead of the
    /// server's answer.
    /// </summary>
    private static bool CanBeSentAgain(HttpContent? body) => body is null or ByteArrayContent or ReadOnlyMemoryContent or JsonContent;

    /// <summary>
    /// The pause that the server asked for in seconds, or null to use our own; a date is not followed, since it needs the server's clock.
    /// </summary>
    internal static TimeSpan? RetryAfter(HttpResponseMessage? response) => response?.Headers.RetryAfter?.Delta switch
    {
        { } delay when delay <= MaxRetryDelay => delay,
        { } => MaxRetryDelay,
        null => null,
    };
}
