using Microsoft.Extensions.Caching.Hybrid;

namespace RedisLib.Caching.Hybrid;

/// <summary>Holds the <see cref="HybridCacheEntryContext"/> for one call. The context is created only if the factory runs.</summary>
internal sealed class FactoryContext(HybridCacheEntryOptions? options, HybridCacheEntryOptions? defaults)
{
    /// <summary>Gets the context to pass to the factory. It is initialized from the call's options, with defaults applied.</summary>
    public HybridCacheEntryContext Value => field ??= new(new()
    {
        Expiration = options?.Expiration ?? defaults?.Expiration,
        LocalCacheExpiration = options?.LocalCacheExpiration ?? (options?.Expiration is null ? defaults?.LocalCacheExpiration : null),
        Flags = options?.Flags ?? defaults?.Flags,
        LocalSize = options?.LocalSize ?? defaults?.LocalSize,
    });

    /// <summary>Applies the factory's changes to the call's policy.</summary>
    public EntryPolicy ApplyTo(EntryPolicy policy)
    {
        var changed = new HybridCacheEntryOptions
        {
            Expiration = Value.Expiration,
            LocalCacheExpiration = Value.LocalCacheExpiration,
            Flags = Value.Flags,
            LocalSize = Value.LocalSize,
        };
        return policy.WithOverrides(EntryPolicy.Create(changed, defaults));
    }
}
