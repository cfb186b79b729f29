using Microsoft.Extensions.Caching.Distributed;
using RedisLib.Resp;

namespace RedisLib.Caching;

/// <summary>The absolute and sliding expiration of a cache entry. Each value is null if it is not set.</summary>
internal readonly record struct CacheExpiration(DateTimeOffset? Absolute, TimeSpan? Sliding)
{
    /// <summary>The stored value that indicates that an expiration is not set.</summary>
    private const long None = -1;

    /// <summary>Gets the absolute expiration in its stored format, UTC ticks.</summary>
    public long AbsoluteTicks => Absolute?.UtcTicks ?? None;

    /// <summary>Gets the sliding expiration in its stored format, ticks.</summary>
    public long SlidingTicks => Sliding?.Ticks ?? None;

    /// <summary>Creates the expiration for a new entry from its options.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The absolute expiration is not in the future.</exception>
    public static CacheExpiration FromOptions(DistributedCacheEntryOptions options, DateTimeOffset now)
    {
        // The relative expiration takes precedence, as in other IDistributedCache implementations.
        var absolute = options.AbsoluteExpirationRelativeToNow is { } relative ? now + relative : options.AbsoluteExpiration;
        return absolute <= now
            ? throw new ArgumentOutOfRangeException(nameof(options), absolute, "The absolute expiration must be in the future.")
            : new(absolute, options.SlidingExpiration);
    }

    /// <summary>Parses the stored expiration fields of an entry. An entry without these fields doesn't expire.</summary>
    public static CacheExpiration Read(RespValue absoluteTicks, RespValue slidingTicks) => new(
        Ticks(absoluteTicks) is { } absolute ? new DateTimeOffset(absolute, TimeSpan.Zero) : null,
        Ticks(slidingTicks) is { } sliding ? new TimeSpan(sliding) : null);

    /// <summary>
    /// Returns the entry's TTL in milliseconds (at least 1), assuming that it is not read again. Returns null if the entry doesn't expire.
    /// </summary>
    public long? RemainingMilliseconds(DateTimeOffset now)
    {
        var untilAbsolute = Absolute - now;
        var remaining = untilAbsolute < Sliding || Sliding is null ? untilAbsolute : Sliding;
        return remaining is { } time ? Math.Max(1, (long)time.TotalMilliseconds) : null;
    }

    private static long? Ticks(RespValue value) => value.IsNull || value.AsInt64() is var ticks && ticks == None ? null : value.AsInt64();
}
