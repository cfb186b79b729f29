using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Hybrid;

namespace RedisLib;

/// <summary>Adds sliding expiration to <see cref="HybridCacheEntryOptions"/> for use with <c>AddRedisHybridCache</c>.</summary>
public static class RedisHybridCacheEntryOptionsExtensions
{
    private static readonly ConditionalWeakTable<HybridCacheEntryOptions, StrongBox<TimeSpan>> SlidingExpirations = [];

    /// <summary>
    /// Returns a copy of the options with a sliding expiration. An entry expires when no app instance has read it for the specified time.
    /// </summary>
    /// <remarks>
    /// The entry may live up to 25% longer than the sliding expiration. <see cref="HybridCacheEntryOptions.Expiration"/> still limits its
    /// total lifetime. Other HybridCache implementations ignore the sliding expiration.
    /// </remarks>
    /// <param name="options">The options to copy. This instance is not modified.</param>
    /// <param name="slidingExpiration">The time an entry stays in the cache after it was last read.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="slidingExpiration"/> is zero or negative.</exception>
    public static HybridCacheEntryOptions WithSlidingExpiration(this HybridCacheEntryOptions options, TimeSpan slidingExpiration)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(slidingExpiration, TimeSpan.Zero);
        var copy = new HybridCacheEntryOptions
        {
            Expiration = options.Expiration,
            LocalCacheExpiration = options.LocalCacheExpiration,
            Flags = options.Flags,
            LocalSize = options.LocalSize,
        };
        SlidingExpirations.Add(copy, new(slidingExpiration));
        return copy;
    }

    internal static TimeSpan? GetSlidingExpiration(this HybridCacheEntryOptions? options) =>
        options is not null && SlidingExpirations.TryGetValue(options, out var time) ? time.Value : null;
}
