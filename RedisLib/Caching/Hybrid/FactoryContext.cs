using Microsoft.Extensions.Caching.Hybrid;

namespace RedisLib.Caching.Hybrid;

/// <summary>Holds the <c>HybridCacheEntryContext</c> for one call. The context is created only if the factory runs.</summary>
internal sealed class FactoryContext(HybridCacheEntryOptions? options, HybridCacheEntryOptions? defaults)
{
    /// <summary>Gets the context to pass to the factory. It is initialized from the call's options, with defaults applied.</summary>
    public object Value => field ??= Version11.CreateContext(Version11.CreateOptions(
        options?.Expiration ?? defaults?.Expiration,
        options?.LocalCacheExpiration ?? (options?.Expiration is null ? defaults?.LocalCacheExpiration : null),
        options?.Flags ?? defaults?.Flags,
        Version11.LocalSizeOf(options) ?? Version11.LocalSizeOf(defaults)));

    /// <summary>Applies the factory's changes to the call's policy.</summary>
    public EntryPolicy ApplyTo(EntryPolicy policy) => policy.ChangedTo(EntryPolicy.Of(Version11.OptionsOf(Value), defaults));
}
