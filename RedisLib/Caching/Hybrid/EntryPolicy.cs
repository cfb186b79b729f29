using Microsoft.Extensions.Caching.Hybrid;
using static Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryFlags;

namespace RedisLib.Caching.Hybrid;

/// <summary>The times and flags of one call, completed from the defaults as the framework does.</summary>
/// <remarks>A sliding time of zero stands for none.</remarks>
internal readonly record struct EntryPolicy(TimeSpan Expiration, TimeSpan LocalExpiration, TimeSpan Sliding, HybridCacheEntryFlags Flags)
{
    /// <summary>The framework's default.</summary>
    private static readonly TimeSpan DefaultExpiration = TimeSpan.FromMinutes(5);

    /// <summary>A century stands for longer times, such as <see cref="TimeSpan.MaxValue"/>, so that sums do not overflow.</summary>
    private static readonly TimeSpan MaxExpiration = TimeSpan.FromDays(36_525);

    public bool ReadsPrivate => Allows(DisableLocalCacheRead);

    public bool ReadsShared => Allows(DisableDistributedCacheRead);

    /// <summary>A read through the near cache also fills it, so either local flag forbids it.</summary>
    public bool ReadsNear => Allows(DisableLocalCache) && LocalExpiration > TimeSpan.Zero;

    public bool WritesShared => Allows(DisableDistributedCacheWrite);

    /// <summary>A private entry is kept where the same call would not find a shared one.</summary>
    public bool WritesPrivate => Allows(DisableLocalCacheWrite) && (!WritesShared || (ReadsPrivate && !ReadsShared));

    public bool Computes => Allows(DisableUnderlyingData);

    /// <summary>The time for which the tags of an entry must last, from before its computation.</summary>
    public TimeSpan TagLife => Claim.MaxComputation + Claim.Lease + Expiration;

    public static EntryPolicy Of(HybridCacheEntryOptions? options, HybridCacheEntryOptions? defaults)
    {
        var expiration = Clamp(options?.Expiration ?? defaults?.Expiration ?? DefaultExpiration, MaxExpiration);
        var local = options?.LocalCacheExpiration ?? options?.Expiration ?? defaults?.LocalCacheExpiration ?? expiration;
        var sliding = options.SlidingExpiration() ?? defaults.SlidingExpiration() ?? TimeSpan.Zero;
        return new(expiration, Clamp(local, expiration), Clamp(sliding, expiration), options?.Flags ?? defaults?.Flags ?? None);
    }

    /// <summary>The policy of a call that has to do without the cache.</summary>
    public EntryPolicy Uncached() => this with { Flags = Flags | DisableLocalCache | DisableDistributedCache };

    private static TimeSpan Clamp(TimeSpan time, TimeSpan max) => new(Math.Clamp(time.Ticks, 0, max.Ticks));

    private bool Allows(HybridCacheEntryFlags forbidding) => (Flags & forbidding) == None;
}
