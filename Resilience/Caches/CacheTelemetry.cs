using Microsoft.Extensions.Logging;

namespace RedisTopologies.Resilience.Caches;

/// <summary>The log messages and metrics of one cache.</summary>
internal sealed partial class CacheTelemetry(string cache, ILogger logger, ResilienceMetrics metrics)
{
    /// <summary>The time without failures after which the next one is logged. A fault that lasts is therefore logged once.</summary>
    private const int QuietMilliseconds = 60_000;

    private readonly KeyValuePair<string, object?> _tag = new("cache", cache);
    private long _lastFailure = -QuietMilliseconds;
    private long _lastDrop = -QuietMilliseconds;

    public void Missed(string reason) => metrics.Bypasses.Add(1, _tag, new("reason", reason));

    public void PendingChanged(int change) => metrics.PendingInvalidations.Add(change, _tag);

    public void Failed(Exception? exception)
    {
        if (IsFirst(ref _lastFailure))
        {
            LogFailure(logger, cache, exception is null ? "took longer than CacheTimeout" : "failed", exception);
        }
    }

    public void Dropped()
    {
        metrics.DroppedInvalidations.Add(1, _tag);
        if (IsFirst(ref _lastDrop))
        {
            LogOverflow(logger, cache);
        }
    }

    public void BypassStarted() => LogBypassStarted(logger, cache);

    public void BypassEnded() => LogBypassEnded(logger, cache);

    public void ReplayDelayed() => LogReplayDelayed(logger, cache);

    public void Replayed() => LogReplayed(logger, cache);

    public void Lost(int count) => LogLost(logger, count, cache);

    [LoggerMessage(108, LogLevel.Warning, "{Service} doesn't fail open, because its Redis cache is wrapped, subclassed, or not a "
        + "singleton. To protect it, register Microsoft's Redis cache directly.")]
    public static partial void LogUnsupported(ILogger logger, string service);

    [LoggerMessage(109, LogLevel.Information, "Direct calls to IDistributedCache don't fail open. If the app caches data that way, add "
        + "the prefixes of its keys to RedisResilience:CacheKeyPrefixes.")]
    public static partial void LogNoPrefixes(ILogger logger);

    private static bool IsFirst(ref long last) =>
        Environment.TickCount64 - Interlocked.Exchange(ref last, Environment.TickCount64) >= QuietMilliseconds;

    [LoggerMessage(101, LogLevel.Warning, "An operation on the {Cache} cache {Outcome}. Failed reads are treated as misses, and failed "
        + "invalidations are replayed. Further failures aren't logged until a minute has passed without one.")]
    private static partial void LogFailure(ILogger logger, string cache, string outcome, Exception? exception);

    [LoggerMessage(102, LogLevel.Warning, "Bypassing the {Cache} cache, because Redis is slow or unavailable.")]
    private static partial void LogBypassStarted(ILogger logger, string cache);

    [LoggerMessage(103, LogLevel.Information, "Redis has recovered, and the {Cache} cache is in use again.")]
    private static partial void LogBypassEnded(ILogger logger, string cache);

    [LoggerMessage(104, LogLevel.Warning, "Invalidations of the {Cache} cache are waiting for Redis. Until they're replayed, this "
        + "instance ignores the entries that they might apply to, and other instances can read stale ones.")]
    private static partial void LogReplayDelayed(ILogger logger, string cache);

    [LoggerMessage(105, LogLevel.Information, "Replayed the pending invalidations of the {Cache} cache.")]
    private static partial void LogReplayed(ILogger logger, string cache);

    [LoggerMessage(106, LogLevel.Error, "The invalidation queue of the {Cache} cache is full. This instance now ignores existing entries, "
        + "but other instances can read stale ones. Clear the cache after Redis recovers, and consider raising MaxPendingInvalidations.")]
    private static partial void LogOverflow(ILogger logger, string cache);

    [LoggerMessage(107, LogLevel.Error, "The app is shutting down with {Count} pending invalidations of the {Cache} cache. Those entries "
        + "can stay stale until they expire. Clear the cache after Redis recovers.")]
    private static partial void LogLost(ILogger logger, int count, string cache);
}
