using Microsoft.Extensions.Caching.Hybrid;
using static Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryFlags;

namespace RedisLib.Caching.Hybrid;

/// <summary>
/// The effective expirations and flags for one cache call, with defaults applied the same way as in the built-in HybridCache.
/// </summary>
/// <remarks>A sliding expiration of zero means that there is none.</remarks>
internal readonly record struct EntryPolicy(
    TimeSpan Expiration, TimeSpan LocalExpiration, TimeSpan Sliding, HybridCacheEntryFlags Flags, long? LocalSize)
{
    /// <summary>The flags that a factory is allowed to change, because they take effect after it returns.</summary>
    private const HybridCacheEntryFlags WriteFlags = DisableLocalCacheWrite | DisableDistributedCacheWrite;

    /// <summary>The default expiration, which matches the built-in HybridCache.</summary>
    private static readonly TimeSpan DefaultExpiration = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The maximum expiration, 100 years. Longer values such as <see cref="TimeSpan.MaxValue"/> are clamped to prevent overflow.
    /// </summary>
    private static readonly TimeSpan MaxExpiration = TimeSpan.FromDays(36_525);

    /// <summary>Gets whether the call must bypass the distributed cache, regardless of its flags.</summary>
    public bool IsOffline { get; init; }

    public bool ReadsLocal => Allows(DisableLocalCacheRead);

    public bool WritesLocal => Allows(DisableLocalCacheWrite) && LocalExpiration > TimeSpan.Zero;

    public bool ReadsShared => Allows(DisableDistributedCacheRead) && !IsOffline;

    /// <summary>
    /// Gets whether the call can read through the near cache. Such a read also populates the cache, so local reads and writes must both be
    /// enabled.
    /// </summary>
    public bool ReadsNear => ReadsLocal && WritesLocal;

    public bool WritesShared => Allows(DisableDistributedCacheWrite) && !IsOffline;

    /// <summary>Gets whether the value is stored only in this process, in <see cref="LocalOnlyEntries"/>.</summary>
    public bool WritesLocalOnly => Allows(DisableLocalCacheWrite) && !Allows(DisableDistributedCacheWrite);

    public bool Computes => Allows(DisableUnderlyingData);

    /// <summary>Gets the minimum TTL for an entry's tags, which covers both the computation and the entry's lifetime.</summary>
    public TimeSpan TagTtl => Claim.MaxComputation + Claim.Lease + (WritesLocalOnly ? LocalExpiration : Expiration);

    /// <summary>Combines a call's options with the default options.</summary>
    /// <exception cref="ArgumentException"><c>LocalSize</c> is negative.</exception>
    public static EntryPolicy Create(HybridCacheEntryOptions? options, HybridCacheEntryOptions? defaults)
    {
        var expiration = Clamp(options?.Expiration ?? defaults?.Expiration ?? DefaultExpiration, MaxExpiration);
        var local = Clamp(GetLocalExpiration(options) ?? GetLocalExpiration(defaults) ?? expiration, MaxExpiration);
        var sliding = options.GetSlidingExpiration() ?? defaults.GetSlidingExpiration() ?? TimeSpan.Zero;
        var size = options?.LocalSize ?? defaults?.LocalSize;
        return size < 0
            ? throw new ArgumentException("HybridCacheEntryOptions.LocalSize must not be negative.", nameof(options))
            : new(expiration, local, Clamp(sliding, MaxExpiration), options?.Flags ?? defaults?.Flags ?? None, size);
    }

    /// <summary>Returns a copy of this policy with the expirations, size, and write flags that the factory set.</summary>
    public EntryPolicy WithOverrides(EntryPolicy chosen) =>
        chosen with { Sliding = Sliding, Flags = (Flags & ~WriteFlags) | (chosen.Flags & WriteFlags), IsOffline = IsOffline };

    private static TimeSpan? GetLocalExpiration(HybridCacheEntryOptions? options) =>
        options?.LocalCacheExpiration is not { } local || local > options.Expiration ? options?.Expiration : local;

    private static TimeSpan Clamp(TimeSpan time, TimeSpan max) => new(Math.Clamp(time.Ticks, 0, max.Ticks));

    private bool Allows(HybridCacheEntryFlags disableFlag) => (Flags & disableFlag) == None;
}
