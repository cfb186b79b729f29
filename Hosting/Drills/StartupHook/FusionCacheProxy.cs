using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace RedisTopologies.Hosting.StartupHook;

/// <summary>Wraps a FusionCache, or the provider of named caches, and sets <c>SkipMemoryCacheRead</c> for each read.</summary>
/// <remarks>A call's options don't inherit the cache's defaults, and the global defaults would also affect caches without Redis.</remarks>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives a class from this one at run time.")]
internal class FusionCacheProxy : DispatchProxy
{
    public const string ServiceName = "ZiggyCreatures.Caching.Fusion.IFusionCache";
    public const string ProviderName = "ZiggyCreatures.Caching.Fusion.IFusionCacheProvider";

    private object _target = null!;

    /// <summary>Returns a proxy that implements the service's interface.</summary>
    public static object Wrap(Type service, object target)
    {
        if (target is null or FusionCacheProxy)
        {
            return target!;
        }

        var create = typeof(DispatchProxy).GetMethod(nameof(Create), Type.EmptyTypes).MakeGenericMethod(service, typeof(FusionCacheProxy));
        var proxy = (FusionCacheProxy)create.Invoke(null, null);
        proxy._target = target;
        return proxy;
    }

    protected override object? Invoke(MethodInfo targetMethod, object?[] args)
    {
        if (targetMethod.Name is "GetOrSet" or "GetOrSetAsync" or "GetOrDefault" or "GetOrDefaultAsync" or "TryGet" or "TryGetAsync")
        {
            Guard.Run(() =>
            {
                var index = Array.FindIndex(targetMethod.GetParameters(), one => one.ParameterType.Name == "FusionCacheEntryOptions");
                args[index] = SkipMemory(args[index]);
            });
        }

        var result = targetMethod.Invoke(_target, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
        if (targetMethod.ReturnType.FullName == ServiceName)
        {
            Guard.Run(() => result = Wrap(targetMethod.ReturnType, result));
        }

        return result;
    }

    /// <summary>Returns a copy of a call's options that skips the memory tier, or the same options if the call doesn't use Redis.</summary>
    private object? SkipMemory(object? options)
    {
        // The cache's defaults must not replace the options that a provider chooses for the key.
        var effective = options ?? (_target.Get("DefaultEntryOptionsProvider") is null ? _target.Get("DefaultEntryOptions") : null);
        if (effective is null || effective.Get("SkipDistributedCacheRead") is true || !HasRedisTier())
        {
            return options;
        }

        var copy = effective.GetType().GetMethod("Duplicate", [typeof(TimeSpan?)]).Invoke(effective, [null]);
        copy.GetType().GetProperty("SkipMemoryCacheRead").SetValue(copy, true);
        return copy;
    }

    /// <summary>Checks the distributed cache, which an app can set at any time. Older versions only say whether there is one.</summary>
    private bool HasRedisTier() => _target.Get("DistributedCache")?.UsesRedis() ?? _target.Get("HasDistributedCache") is true;
}
