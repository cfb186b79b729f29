using Microsoft.Extensions.Caching.Hybrid;
using static Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryFlags;

namespace RedisLib.Caching.Hybrid;

/// <summary>The times and flags of one call, completed from the defaults as the framework does.</summary>
/// <remarks>A sliding time of zero stands for none.</remarks>
internal readonly record struct EntryPolicy(
    TimeSpan Expiration, TimeSpan LocalExpiration, TimeSpan Sliding, HybridCacheEntryFlags Flags, long? LocalSize)
{
    /// <summary>The flags that a factory can still change, because they apply after it returns.</summary>
    private const HybridCacheEntryFlags WriteFlags = DisableLocalCacheWrite | DisableDistributedCacheWrite;

    /// <summary>The framework's default.</summary>
    private static readonly TimeSpan DefaultExpiration = TimeSpan.FromMinutes(5);

    /// <summary>A century stands for longer times, such as <see cref="TimeSpan.MaxValue"/>, so that sums do not overflow.</summary>
    private static readonly TimeSpan MaxExpiration = TimeSpan.FromDays(36_525);

    /// <summary>Whether the call must do without shared entries, regardless of its flags.</summary>
    public bool IsOffline { get; init; }

    public bool ReadsLocal => Allows(DisableLocalCacheRead);

    public bool WritesLocal => Allows(DisableLocalCacheWrite) && LocalExpiration > TimeSpan.Zero;

    public bool ReadsShared => Allows(DisableDistributedCacheRead) && !IsOffline;

    /// <summary>A read through the near cache also fills it, so either local flag forbids it.</summary>
    public bool ReadsNear => ReadsLocal && WritesLocal;

    public bool WritesShared => Allows(DisableDistributedCacheWrite) && !IsOffline;

    /// <summary>Whether the value is stored only in this process, in <see cref="PrivateEntries"/>.</summary>
    public bool WritesPrivate => Allows(DisableLocalCacheWrite) && !Allows(DisableDistributedCacheWrite);

    public bool Computes => Allows(DisableUnderlyingData);

    /// <summary>The time for which the tags of an entry must last, from before its computation.</summary>
    public TimeSpan TagLife => Claim.MaxComputation + Claim.Lease + (WritesPrivate ? LocalExpiration : Expiration);

    /// <summary>Combines the options of a call with the default options.</summary>
    /// <exception cref="ArgumentException"><c>LocalSize</c> is negative.</exception>
    public static EntryPolicy Of(HybridCacheEntryOptions? options, HybridCacheEntryOptions? defaults)
    {
        var expiration = Clamp(options?.Expiration ?? defaults?.Expiration ?? DefaultExpiration, MaxExpiration);
        var local = Clamp(LocalExpirationOf(options) ?? LocalExpirationOf(defaults) ?? expiration, MaxExpiration);
        var sliding = options.SlidingExpiration() ?? defaults.SlidingExpiration() ?? TimeSpan.Zero;
        var size = Version11.LocalSizeOf(options) ?? Version11.LocalSizeOf(defaults);
        return size < 0
            ? throw new ArgumentException("HybridCacheEntryOptions.LocalSize must not be negative.", nameof(options))
            : new(expiration, local, Clamp(sliding, MaxExpiration), options?.Flags ?? defaults?.Flags ?? None, size);
    }

    /// <summary>Returns this policy with the times, size and write flags that a factory has chosen.</summary>
    public EntryPolicy ChangedTo(EntryPolicy chosen) =>
        chosen with { Sliding = Sliding, Flags = (Flags & ~WriteFlags) | (chosen.Flags & WriteFlags), IsOffline = IsOffline };

    private static TimeSpan? LocalExpirationOf(HybridCacheEntryOptions? options) =>
        options?.LocalCacheExpiration is not { } local || local > options.Expiration ? options?.Expiration : local;

    private static TimeSpan Clamp(TimeSpan time, TimeSpan max) => new(Math.Clamp(time.Ticks, 0, max.Ticks));

    private bool Allows(HybridCacheEntryFlags forbidding) => (Flags & forbidding) == None;
}
