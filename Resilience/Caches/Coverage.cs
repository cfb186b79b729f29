using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.OutputCaching.StackExchangeRedis;
using Microsoft.AspNetCore.Session;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Describes what fails open, and how to cover the rest. It reads the registrations, and creates no cache.</summary>
internal sealed class Coverage(IServiceCollection services, Registration[] decorated)
{
    private const string Section = RedisResilienceOptions.SectionName;

    /// <summary>Returns the lines of the startup log entry. A line that needs attention makes the entry a warning.</summary>
    public IEnumerable<(string Text, bool NeedsAttention)> Describe(RedisResilienceOptions options)
    {
        var (hasOutputCache, caches) = (Has<IConfigureOptions<RedisOutputCacheOptions>>(), FindCaches(options));
        if (hasOutputCache)
        {
            yield return services.Any(service => service.ServiceType == typeof(IOutputCacheStore) && IsDecorated(service))
                ? ("Output caching fails open.", false)
                : ("Output caching isn't covered. Register Microsoft's Redis store directly.", true);
        }

        foreach (var cache in caches)
        {
            yield return Describe(cache, options);
        }

        foreach (var name in options.DisposableCaches.Except(caches.Select(GetName), StringComparer.Ordinal))
        {
            yield return ($"{Section}:DisposableCaches names \"{name}\", but this app has no such Redis cache.", caches.Length > 0);
        }

        if (caches.Length > 0 && Has<ISessionStore>())
        {
            yield return ("Session state waits for Redis. Apply UseSession only to the routes that need it.", false);
        }

        if (services.Any(service => service.ServiceType.Name == "IFusionCache"))
        {
            yield return ("FusionCache must see Redis's failures, so don't declare its keys. Set its DistributedCacheHardTimeout.", false);
        }

        yield return (
            options.FailFast
                ? "In an outage, direct commands fail fast."
                : $"In an outage, direct commands wait for their timeout. Set {Section}:FailFast only if they're all disposable.",
            !hasOutputCache && caches.Length == 0 && Has<IConnectionMultiplexer>());
    }

    private static string GetName(ServiceDescriptor cache) => CacheRegistration.GetName(cache.ServiceType, cache.ServiceKey);

    /// <summary>Returns the registered caches, or none if the app has no Redis cache. A factory might create one.</summary>
    private ServiceDescriptor[] FindCaches(RedisResilienceOptions options)
    {
        var caches = services.Where(one => one.ServiceType == typeof(HybridCache) || one.ServiceType == typeof(IDistributedCache))
            .GroupBy(one => (one.ServiceType, one.ServiceKey)).Select(registrations => registrations.Last()).ToArray();
        var hasFactory = caches.Any(cache => cache.ServiceType == typeof(IDistributedCache) && IsDecorated(cache));
        return Has<IConfigureOptions<RedisCacheOptions>>()
            || (hasFactory && (Has<IConnectionMultiplexer>() || options.DisposableCaches.Count > 0)) ? caches : [];
    }

    private (string, bool) Describe(ServiceDescriptor cache, RedisResilienceOptions options)
    {
        var (name, prefixes) = (GetName(cache), options.CacheKeyPrefixes);
        var title = cache.IsKeyedService ? $"{cache.ServiceType.Name} \"{name}\"" : name;
        var isNamed = options.DisposableCaches.Contains(name, StringComparer.Ordinal);
        if (!IsDecorated(cache))
        {
            return (cache.ServiceType == typeof(HybridCache)
                ? $"{title} isn't registered by AddHybridCache, so only the declarations of its IDistributedCache apply."
                : $"{title} isn't covered. To cover it, register Microsoft's Redis cache as a singleton.", true);
        }

        return isNamed ? ($"{title} fails open, except for keys that contain {string.Join(", ", options.StateKeyWords)}.", false)
            : name == nameof(HybridCache) && options.DisposableCaches.Contains(nameof(IDistributedCache))
                ? ($"{title} fails open in the same way as the IDistributedCache that stores its entries.", false)
            : prefixes.Count > 0 ? ($"{title} fails open for keys that start with \"{string.Join("\", \"", prefixes)}\".", false)
            : ($"{title} isn't covered, and waits for Redis. Add the prefixes of the keys that the app can load again to "
                + $"{Section}:CacheKeyPrefixes. If it holds nothing else, add \"{name}\" to {Section}:DisposableCaches.",
                options.DisposableCaches.Count == 0);
    }

    private bool Has<TService>() => services.Any(service => service.ServiceType == typeof(TService));

    private bool IsDecorated(ServiceDescriptor service) => Array.Exists(decorated, cache => cache.Replacement == service);
}
