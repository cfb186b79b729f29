using Microsoft.Extensions.Caching.Distributed;
using RedisLib.Resp;

namespace RedisLib.Caching;

/// <summary>An entry's absolute end, and the time without reads after which it ends. Each is null when not set.</summary>
internal readonly record struct CacheExpiration(DateTimeOffset? Absolute, TimeSpan? Sliding)
{
    /// <summary>The value by which an entry says that it has no such time.</summary>
    private const long None = -1;

    /// <summary>The absolute moment as an entry keeps it: ticks of UTC.</summary>
    public long AbsoluteTicks => Absolute?.UtcTicks ?? None;

    /// <summary>The sliding time as an entry keeps it.</summary>
    public long SlidingTicks => Sliding?.Ticks ?? None;

    /// <summary>Returns the expiration that the options of a new entry ask for.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The entry would have ended already.</exception>
    public static CacheExpiration Of(DistributedCacheEntryOptions options, DateTimeOffset now)
    {
        // The relative time wins, as in the other implementations of IDistributedCache.
        var absolute = options.AbsoluteExpirationRelativeToNow is { } relative ? now + relative : options.AbsoluteExpiration;
        return absolute <= now
            ? throw new ArgumentOutOfRangeException(nameof(options), absolute, "The absolute expiration must be in the future.")
            : new(absolute, options.SlidingExpiration);
    }

    /// <summary>Reads the stored times of an entry; one without such fields does not end by itself.</summary>
    public static CacheExpiration Read(RespValue absoluteTicks, RespValue slidingTicks) => new(
        Ticks(absoluteTicks) is { } absolute ? new DateTimeOffset(absolute, TimeSpan.Zero) : null,
        Ticks(slidingTicks) is { } sliding ? new TimeSpan(sliding) : null);

    /// <summary>The milliseconds that an entry has left from now on if it is not read, at least 1; null when it stays.</summary>
    public long? RemainingMilliseconds(DateTimeOffset now)
    {
        var untilAbsolute = Absolute - now;
        var remaining = untilAbsolute < Sliding || Sliding is null ? untilAbsolute : Sliding;
        return remaining is { } time ? Math.Max(1, (long)time.TotalMilliseconds) : null;
    }

    private static long? Ticks(RespValue value) => value.IsNull || value.AsInt64() is var ticks && ticks == None ? null : value.AsInt64();
}
