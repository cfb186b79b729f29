using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Http.Resilience;
using Polly;

namespace ServiceDefaults.Resilience;

/// <summary>
/// Configures the standard resilience pipeline (total timeout, retry, circuit breaker and attempt timeout) for outgoing HTTP requests,
/// overriding some of its defaults.
/// </summary>
public static class HttpResilience
{
    /// <summary>
    /// The delay before the first retry. Later retries use exponential backoff with jitter so that clients don't all retry at once.
    /// </summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>The maximum delay between retries, even if the server's <c>Retry-After</c> header asks for longer.</summary>
    public static readonly TimeSpan MaxRetryDelay = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The failure ratio at which the circuit breaker opens. It is set high because a failover causes a brief burst of transient failures.
    /// </summary>
    public const double BreakerFailureRatio = 0.5;

    /// <summary>The minimum number of requests in the 30-second sampling window before the circuit breaker can open.</summary>
    public const int BreakerMinimumRequests = 20;

    /// <summary>
    /// Adds the resilience pipeline to every <see cref="HttpClient"/> created through dependency injection, with a separate circuit breaker
    /// for each server.
    /// </summary>
    public static IServiceCollection AddHttpResilience(this IServiceCollection services) =>
        services.ConfigureHttpClientDefaults(http => http.AddStandardResilienceHandler(Configure).SelectPipelineByAuthority());

    private static void Configure(HttpStandardResilienceOptions options)
    {
        // Don't retry these methods, because they aren't idempotent. PUT and DELETE are safe to retry.
        options.Retry.DisableFor(HttpMethod.Post, HttpMethod.Patch, HttpMethod.Connect);
        var shouldRetry = options.Retry.ShouldHandle;
        options.Retry.ShouldHandle = attempt =>
            IsReplayable(attempt.Context.GetRequestMessage()?.Content) ? shouldRetry(attempt) : ValueTask.FromResult(false);
        options.Retry.Delay = RetryDelay;
        options.Retry.MaxDelay = MaxRetryDelay;
        options.Retry.DelayGenerator = attempt => ValueTask.FromResult(RetryAfter(attempt.Outcome.Result));
        options.CircuitBreaker.FailureRatio = BreakerFailureRatio;
        options.CircuitBreaker.MinimumThroughput = BreakerMinimumRequests;
    }

    /// <summary>
    /// Determines whether a request body can be sent again. A stream may already have been consumed, and the resulting error would hide the
    /// server's original response.
    /// </summary>
    private static bool IsReplayable(HttpContent? body) => body is null or ByteArrayContent or ReadOnlyMemoryContent or JsonContent;

    /// <summary>
    /// Returns the delay from the <c>Retry-After</c> header, capped at <see cref="MaxRetryDelay"/>, or <see langword="null"/> to use the
    /// default backoff. A date in the header is ignored because it depends on the server's clock.
    /// </summary>
    internal static TimeSpan? RetryAfter(HttpResponseMessage? response) => response?.Headers.RetryAfter?.Delta switch
    {
        { } delay when delay <= MaxRetryDelay => delay,
        { } => MaxRetryDelay,
        null => null,
    };
}
