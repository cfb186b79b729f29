using Microsoft.Extensions.Caching.Hybrid;

namespace RedisLib.Caching.Hybrid;

/// <summary>Holds the <c>HybridCacheEntryContext</c> for one call. The context is created only if the factory runs.</summary>
internal sealed class FactoryContext(HybridCacheEntryOptions? options, HybridCacheEntryOptions? defaults)
{
    /// <summary>Gets the context to pass to the factory. It is initialized from the call's options, with defaults applied.</summary>
    public object Value => field ??= HybridCacheCompat.CreateContext(HybridCacheCompat.CreateOptions(
        options?.Expiration ?? defaults?.Expiration,
        options?.LocalCacheExpiration ?? (options?.Expiration is null ? defaults?.LocalCacheExpiration : null),
        options?.Flags ?? defaults?.Flags,
        HybridCacheCompat.ReadLocalSize(options) ?? HybridCacheCompat.ReadLocalSize(defaults)));

    /// <summary>Applies the factory's changes to the call's policy.</summary>
    public EntryPolicy ApplyTo(EntryPolicy policy) =>
        policy.WithOverrides(EntryPolicy.Create(HybridCacheCompat.ReadOptions(Value), defaults));
}
