using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace RedisTopologies.Resilience.Caches;

/// <summary>The log messages and metrics of one cache.</summary>
internal sealed partial class CacheTelemetry(string cache, ILogger logger, ResilienceMetrics metrics)
{
    public const string Category = "RedisTopologies.Resilience.Caches";

    /// <summary>The time without failures after which the next one is logged. A fault that lasts is therefore logged once.</summary>
    private const int QuietMilliseconds = 60_000;

    private readonly KeyValuePair<string, object?> _tag = new("cache", cache);
    private readonly ConcurrentDictionary<string, bool> _vetoes = new(StringComparer.Ordinal);
    private int _isBypassed;
    private long _lastFailure = -QuietMilliseconds;
    private long _lastDrop = -QuietMilliseconds;

    public void Missed(string reason) => metrics.Bypasses.Add(1, _tag, new("reason", reason));

    public void Vetoed(string word)
    {
        if (!_vetoes.ContainsKey(word) && _vetoes.TryAdd(word, true))
        {
            LogVeto(logger, cache, word);
        }
    }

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

    public void SetBypassed(bool value)
    {
        var state = value ? 1 : 0;
        if (_isBypassed != state && Interlocked.Exchange(ref _isBypassed, state) != state)
        {
            (value ? (Action<ILogger, string>)LogBypassStarted : LogBypassEnded)(logger, cache);
        }
    }

    public void ReplayDelayed() => LogReplayDelayed(logger, cache);

    public void Replayed() => LogReplayed(logger, cache);

    public void Lost(int count) => LogLost(logger, count, cache);

    [LoggerMessage(108, LogLevel.Warning, "{Service} doesn't fail open, because its store isn't Microsoft's Redis cache, or is "
        + "wrapped or subclassed. To cover it, register that cache directly.")]
    public static partial void LogUnsupported(ILogger logger, string service);

    [LoggerMessage(EventId = 109, Message = "{Coverage}")]
    public static partial void LogCoverage(ILogger logger, LogLevel level, string coverage);

    [LoggerMessage(110, LogLevel.Warning, "Without dynamic code, HybridCache 11 doesn't report a failed SetAsync, and a removal of several "
        + "keys stops at the first failure. Set RedisResilience:DeferInvalidations, or use HybridCache 10.")]
    public static partial void LogNoDynamicCode(ILogger logger);

    [LoggerMessage(111, LogLevel.Warning, "Keys and tags of the {Cache} cache that contain \"{Word}\" are treated as state, and wait for "
        + "Redis. If they're disposable, add their prefixes to RedisResilience:CacheKeyPrefixes.")]
    private static partial void LogVeto(ILogger logger, string cache, string word);

    private static bool IsFirst(ref long last) =>
        Environment.TickCount64 - Interlocked.Exchange(ref last, Environment.TickCount64) >= QuietMilliseconds;

    [LoggerMessage(101, LogLevel.Warning, "An operation on the {Cache} cache {Outcome}. Failed reads are treated as misses, and failed "
        + "invalidations are replayed. Further failures aren't logged until a minute has passed without one.")]
    private static partial void LogFailure(ILogger logger, string cache, string outcome, Exception? exception);

    [LoggerMessage(102, LogLevel.Warning, "Bypassing disposable entries of the {Cache} cache, because Redis is slow or unavailable.")]
    private static partial void LogBypassStarted(ILogger logger, string cache);

    [LoggerMessage(103, LogLevel.Information, "Redis has recovered, and the {Cache} cache is in use again.")]
    private static partial void LogBypassEnded(ILogger logger, string cache);

    [LoggerMessage(104, LogLevel.Warning, "Invalidations of the {Cache} cache are waiting for Redis. Until they're replayed, this "
        + "instance ignores the entries that they might apply to, and other instances can read stale ones.")]
    private static partial void LogReplayDelayed(ILogger logger, string cache);

    [LoggerMessage(105, LogLevel.Information, "Replayed the pending invalidations of the {Cache} cache.")]
    private static partial void LogReplayed(ILogger logger, string cache);

    [LoggerMessage(106, LogLevel.Error, "The invalidation queue of the {Cache} cache is full. This instance now ignores existing "
        + "disposable entries, but others can read stale ones. Delete them after Redis recovers, and raise MaxPendingInvalidations.")]
    private static partial void LogOverflow(ILogger logger, string cache);

    [LoggerMessage(107, LogLevel.Error, "The app is shutting down with {Count} pending invalidations of the {Cache} cache. Those entries "
        + "can stay stale until they expire. Delete them after Redis recovers.")]
    private static partial void LogLost(ILogger logger, int count, string cache);
}
