using Microsoft.Extensions.Caching.Hybrid;

namespace RedisLib.Caching.Hybrid;

/// <summary>The <c>HybridCacheEntryContext</c> of one call. It is created only if the factory runs.</summary>
internal sealed class FactoryContext(HybridCacheEntryOptions? options, HybridCacheEntryOptions? defaults)
{
    /// <summary>The object to pass to the factory. It starts with the call's options, completed from the defaults.</summary>
    public object Value => field ??= Version11.CreateContext(Version11.CreateOptions(
        options?.Expiration ?? defaults?.Expiration,
        options?.LocalCacheExpiration ?? (options?.Expiration is null ? defaults?.LocalCacheExpiration : null),
        options?.Flags ?? defaults?.Flags,
        Version11.LocalSizeOf(options) ?? Version11.LocalSizeOf(defaults)));

    /// <summary>Applies the factory's changes to the policy of the call.</summary>
    public EntryPolicy ApplyTo(EntryPolicy policy) => policy.ChangedTo(EntryPolicy.Of(Version11.OptionsOf(Value), defaults));
}
