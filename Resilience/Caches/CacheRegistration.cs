using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.OutputCaching.StackExchangeRedis;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Decorates the registrations of Microsoft's Redis caches and HybridCache. Other implementations are left alone.</summary>
/// <remarks>They're recognized by assembly name, so that the package doesn't dictate their versions.</remarks>
internal static class CacheRegistration
{
    private const string RedisCacheAssembly = "Microsoft.Extensions.Caching.StackExchangeRedis";
    private const string OutputCacheAssembly = "Microsoft.AspNetCore.OutputCaching.StackExchangeRedis";
    private const string HybridCacheAssembly = "Microsoft.Extensions.Caching.Hybrid";

    private static readonly Type[] Stores = [typeof(IDistributedCache), typeof(IOutputCacheStore)];

    public static void Add(IServiceCollection services)
    {
        List<ServiceDescriptor> decorated = [];
        for (var i = 0; i < services.Count; i++)
        {
            if (services[i] is { Lifetime: ServiceLifetime.Singleton } service && GetDecorator(new Registration(service)) is { } decorate)
            {
                services[i] = ServiceDescriptor.KeyedSingleton(service.ServiceType, service.ServiceKey, decorate);
                decorated.Add(service);
            }
        }

        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<CacheGuards>(provider, () =>
        {
            foreach (var type in Stores.Except(decorated.Select(service => service.ServiceType)))
            {
                WarnIfRedis(provider, type);
            }

            Resolve(provider, decorated);
        }));
        services.AddSingleton(new RedisUsage(IsConfigured(services, RedisCacheAssembly), IsConfigured(services, OutputCacheAssembly)));
        services.AddHostedService(provider => provider.GetRequiredService<CacheGuards>());
    }

    private static void Resolve(IServiceProvider provider, List<ServiceDescriptor> caches)
    {
        // Skip caches that are registered with a factory, because the factory might depend on the app's startup code.
        foreach (var cache in caches.Where(one => new Registration(one).Type is not null && one.ServiceKey != KeyedService.AnyKey))
        {
            _ = cache.IsKeyedService
                ? provider.GetRequiredKeyedService(cache.ServiceType, cache.ServiceKey)
                : provider.GetService(cache.ServiceType);
        }
    }

    private static Func<IServiceProvider, object?, object>? GetDecorator(Registration original)
    {
        var service = original.Descriptor.ServiceType;
        if (service == typeof(IDistributedCache) && (original.Factory is not null || IsFrom(original.Type, RedisCacheAssembly)))
        {
            return (provider, key) => DecorateDistributedCache(provider, key, original);
        }

        if (service == typeof(HybridCache) && original.Instance is null
            && IsFrom(original.Type ?? original.Factory?.Method.DeclaringType, HybridCacheAssembly))
        {
            return (provider, key) => ResilientHybridCache.Wrap((HybridCache)original.Create(new HybridCacheServices(provider), key));
        }

        return service == typeof(IOutputCacheStore) && original.Instance is null && IsFrom(original.Type, OutputCacheAssembly)
            ? (provider, key) => DecorateOutputCache(provider, () => (IOutputCacheStore)original.Create(provider, key))
            : null;
    }

    private static IDistributedCache DecorateDistributedCache(IServiceProvider provider, object? key, Registration original)
    {
        var cache = (IDistributedCache)original.Create(provider, key);
        var keys = GetKeyRules(provider);
        if (!IsFrom(cache.GetType(), RedisCacheAssembly))
        {
            // Don't warn about a decorator whose inner Redis cache is registered separately, because that cache is already guarded.
            if (keys.HasPrefixes && !provider.GetRequiredService<CacheGuards>().HasDistributedCache)
            {
                WarnIfRedis(provider, typeof(IDistributedCache));
            }

            return cache;
        }

        if (!keys.HasPrefixes)
        {
            CacheTelemetry.LogNoPrefixes(provider.GetRequiredService<CacheGuards>().Logger);
        }

        // Always wrap an instance that the app owns. Otherwise, the container would dispose it as the result of this factory.
        var owned = original.Instance is null ? cache as IDisposable : null;
        return keys.HasPrefixes || owned is null
            ? new ResilientDistributedCache(cache, GetGuard(provider, key, cache), keys.IsDistributedEntry, owned)
            : cache;
    }

    private static KeyRules GetKeyRules(IServiceProvider provider) =>
        new(provider.GetRequiredService<IOptions<RedisResilienceOptions>>().Value);

    private static ResilientOutputCache DecorateOutputCache(IServiceProvider provider, Func<IOutputCacheStore> create)
    {
        var index = new OutputCacheIndex(provider.GetRequiredService<IOptions<RedisOutputCacheOptions>>().Value, create);
        return new ResilientOutputCache(index.Store, index, provider.GetRequiredService<CacheGuards>()
            .Get(index.Store, "output", key => index.Store.GetAsync(key, CancellationToken.None).AsTask()));
    }

    private static CacheGuard GetGuard(IServiceProvider provider, object? key, IDistributedCache cache) => provider
        .GetRequiredService<CacheGuards>()
        .Get(cache, key?.ToString() ?? "distributed", name => cache.GetAsync(name, CancellationToken.None));

    /// <summary>Warns that a service isn't guarded, if the app has configured Redis for it.</summary>
    private static void WarnIfRedis(IServiceProvider provider, Type service)
    {
        var usage = provider.GetRequiredService<RedisUsage>();
        if (service == typeof(IOutputCacheStore) ? usage.HasOutputCache : usage.HasDistributedCache)
        {
            CacheTelemetry.LogUnsupported(provider.GetRequiredService<CacheGuards>().Logger, service.Name);
        }
    }

    private static bool IsConfigured(IServiceCollection services, string assembly) =>
        services.Any(service => service.ServiceType.GenericTypeArguments is [var options] && IsFrom(options, assembly));

    private static bool IsFrom(Type? type, string assembly) => type?.Assembly.GetName().Name == assembly;

    private sealed record RedisUsage(bool HasDistributedCache, bool HasOutputCache);

    /// <summary>Provides access to the implementation of a service descriptor, whether or not it's keyed.</summary>
    private sealed record Registration(ServiceDescriptor Descriptor)
    {
        public object? Instance => Descriptor.IsKeyedService ? Descriptor.KeyedImplementationInstance : Descriptor.ImplementationInstance;

        public Delegate? Factory => Descriptor.IsKeyedService ? Descriptor.KeyedImplementationFactory : Descriptor.ImplementationFactory;

        public Type? Type =>
            Instance?.GetType() ?? (Descriptor.IsKeyedService ? Descriptor.KeyedImplementationType : Descriptor.ImplementationType);

        public object Create(IServiceProvider provider, object? key) => Factory switch
        {
            Func<IServiceProvider, object> create => create(provider),
            Func<IServiceProvider, object?, object> create => create(provider, key),
            _ => Instance ?? ActivatorUtilities.CreateInstance(provider, Type!),
        };
    }

    /// <summary>A service provider that gives HybridCache a guarded backend in place of the Redis distributed cache.</summary>
    private sealed class HybridCacheServices(IServiceProvider provider) : IKeyedServiceProvider
    {
        public object? GetService(Type serviceType) =>
            serviceType == typeof(IServiceProvider) ? this : Substitute(provider.GetService(serviceType), key: null);

        public object? GetKeyedService(Type serviceType, object? serviceKey) =>
            Substitute(((IKeyedServiceProvider)provider).GetKeyedService(serviceType, serviceKey), serviceKey);

        public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
            Substitute(provider.GetRequiredKeyedService(serviceType, serviceKey), serviceKey)!;

        private object? Substitute(object? service, object? key)
        {
            if (((service as ResilientDistributedCache)?.Inner ?? service) is not (IDistributedCache cache and not MemoryDistributedCache))
            {
                return service;
            }

            if (IsFrom(cache.GetType(), RedisCacheAssembly))
            {
                var clock = provider.GetService<TimeProvider>() ?? TimeProvider.System;
                return new HybridCacheBackend(cache, GetGuard(provider, key, cache), GetKeyRules(provider), clock);
            }

            WarnIfRedis(provider, typeof(HybridCache));
            return service;
        }
    }
}
