using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RedisTopologies.Hosting.StartupHook;

/// <summary>Changes each cache when the app resolves it. Resolving it any earlier would change when the app connects to Redis.</summary>
internal static class CacheRegistrations
{
    /// <summary>Adds a step to an <see cref="IHostBuilder"/> that runs after the app has registered its services.</summary>
    public static void Intercept(object builder) => ((IHostBuilder)builder).ConfigureServices((_, services) => Guard.Run(() =>
    {
        SettingsReport.Add(services);
        var disablesLocalCache = Environment.GetEnvironmentVariable("REDIS_DRILL_NO_LOCAL_CACHE") == bool.TrueString;
        for (var i = 0; disablesLocalCache && i < services.Count; i++)
        {
            if (services[i].ServiceType.FullName is HybridCacheFlags.ServiceName or FusionCacheProxy.ServiceName
                or FusionCacheProxy.ProviderName)
            {
                services[i] = Decorate(services[i]);
            }
        }
    }));

    private static ServiceDescriptor Decorate(ServiceDescriptor service)
    {
        var (type, lifetime) = (service.ServiceType, service.Lifetime);
        return service.IsKeyedService
            ? service switch
            {
                { KeyedImplementationInstance: { } cache } => new(type, service.ServiceKey, Change(type, cache)),
                { KeyedImplementationFactory: { } create } =>
                    new(type, service.ServiceKey, (provider, key) => Change(type, create(provider, key)), lifetime),
                _ => service,
            }
            : service switch
            {
                { ImplementationInstance: { } cache } => new(type, Change(type, cache)),
                { ImplementationFactory: { } create } => new(type, provider => Change(type, create(provider)), lifetime),
                _ => new(
                    type, provider => Change(type, ActivatorUtilities.CreateInstance(provider, service.ImplementationType!)), lifetime),
            };
    }

    private static object Change(Type service, object cache)
    {
        Guard.Run(() =>
        {
            if (service.FullName != HybridCacheFlags.ServiceName)
            {
                cache = FusionCacheProxy.Wrap(service, cache);
            }
            else if (cache.GetType().GetProperty("InnerFusionCache") is { } inner)
            {
                // FusionCache's HybridCache adapter builds its cache instead of resolving it.
                cache = Activator.CreateInstance(cache.GetType(), FusionCacheProxy.Wrap(inner.PropertyType, inner.GetValue(cache)));
            }
            else
            {
                HybridCacheFlags.DisableLocalReads(cache);
            }
        });
        return cache;
    }
}
