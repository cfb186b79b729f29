using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Hybrid;
using RedisLib.Caching.Hybrid;

namespace RedisLib;

/// <summary>The sliding time of an entry of <c>AddRedisHybridCache</c>. The framework's sealed options have no property for it.</summary>
public static class RedisHybridCacheEntryOptionsExtensions
{
    private static readonly ConditionalWeakTable<HybridCacheEntryOptions, StrongBox<TimeSpan>> SlidingTimes = [];

    /// <summary>
    /// Returns a copy of the options whose entries also end when no instance has read them for a time, at most a quarter later.
    /// <see cref="HybridCacheEntryOptions.Expiration"/> still bounds their whole life. Other implementations of HybridCache ignore it.
    /// </summary>
    /// <param name="options">The other options, which stay as they are.</param>
    /// <param name="slidingExpiration">The time for which an entry outlives its last read.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time is not positive.</exception>
    public static HybridCacheEntryOptions WithSlidingExpiration(this HybridCacheEntryOptions options, TimeSpan slidingExpiration)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(slidingExpiration, TimeSpan.Zero);
        var copy = Version11.CreateOptions(options.Expiration, options.LocalCacheExpiration, options.Flags, Version11.LocalSizeOf(options));
        SlidingTimes.Add(copy, new(slidingExpiration));
        return copy;
    }

    internal static TimeSpan? SlidingExpiration(this HybridCacheEntryOptions? options) =>
        options is not null && SlidingTimes.TryGetValue(options, out var time) ? time.Value : null;
}
