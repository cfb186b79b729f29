using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.OutputCaching.StackExchangeRedis;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Decorates the registrations of Microsoft's Redis caches and HybridCache. No cache is created before it's used.</summary>
internal static class CacheRegistration
{
    [ThreadStatic]
    private static bool _isCreatingHybridCache;

    public static void Add(IServiceCollection services)
    {
        // HybridCache is recognized by its assembly's name, so that the package doesn't dictate its version.
        var hybrid = Array.FindAll(Registration.Find<HybridCache>(services), cache =>
            (cache.Type ?? cache.Factory?.Method.DeclaringType)?.Assembly.GetName().Name == "Microsoft.Extensions.Caching.Hybrid");
        var distributed = Array.FindAll(Registration.Find<IDistributedCache>(services), cache =>
            cache.Factory is not null || CacheGuards.IsRedisCache(cache.Type ?? cache.Instance?.GetType()));
        var output = Array.FindAll(Registration.Find<IOutputCacheStore>(services), cache =>
            cache.Type?.Assembly == typeof(RedisOutputCacheOptions).Assembly);
        Array.ForEach(hybrid, cache => cache.Replace((provider, key) => CreateHybridCache(provider, key, cache)));
        Array.ForEach(distributed, cache => cache.Replace((provider, key) => CreateDistributedCache(provider, key, cache)));
        Array.ForEach(output, cache => cache.Replace((provider, key) => CreateOutputCache(provider, key, cache)));

        // Register this hosted service first so that it stops last. It can then replay removals that fail while the others stop.
        services.AddSingleton(new Coverage(services, [.. distributed, .. hybrid, .. output])).AddSingleton<CacheGuards>()
            .Insert(0, ServiceDescriptor.Singleton<IHostedService>(provider => provider.GetRequiredService<CacheGuards>()));
    }

    /// <summary>Returns the name that identifies a cache in the DisposableCaches option.</summary>
    public static string GetName(Type service, object? key) => key?.ToString() ?? service.Name;

    private static object CreateDistributedCache(IServiceProvider provider, object? key, Registration original)
    {
        var (guards, name) = (provider.GetRequiredService<CacheGuards>(), GetName(typeof(IDistributedCache), key));
        var cache = original.Create(original.Type is null ? provider : new Services(provider, substitute: null), key);
        if (guards.Wrap(cache, key, guards.IsDisposable(name)) is not { } guarded)
        {
            guards.WarnIfDeclared(name);
            return cache;
        }

        // Always wrap an instance that the app owns. Otherwise, the container would dispose it as the result of this factory.
        guarded.OwnsInner = original.Instance is null;
        return guarded.Keys.DeclaresAnything || guards.Options.FailFast || !guarded.OwnsInner ? guarded : cache;
    }

    private static HybridCache CreateHybridCache(IServiceProvider provider, object? key, Registration original)
    {
        var (guards, name) = (provider.GetRequiredService<CacheGuards>(), GetName(typeof(HybridCache), key));
        ResilientRedisCache? backend = null;
        _isCreatingHybridCache = true;
        try
        {
            var cache = (HybridCache)original.Create(new Services(provider, Substitute), key);
            return backend is null ? cache : HybridCacheOverloads.Wrap(cache, backend.Keys, guards.Logger);
        }
        finally
        {
            _isCreatingHybridCache = false;
        }

        // Give HybridCache its own wrapper, because the app can declare HybridCache disposable without declaring IDistributedCache.
        object Substitute(IDistributedCache cache, object? cacheKey)
        {
            var isWhole = guards.IsDisposable(name) || guards.IsDisposable(GetName(typeof(IDistributedCache), cacheKey));
            var view = guards.Wrap((cache as ResilientRedisCache)?.Inner ?? cache, cacheKey, isWhole);
            if (view is null && cache is not MemoryDistributedCache)
            {
                guards.WarnIfDeclared(name);
            }

            view?.KnowsUpdates = HybridCacheOverloads.CanWrap;
            return view is { Keys.DeclaresAnything: true } ? backend = view : cache;
        }
    }

    private static ResilientOutputCache CreateOutputCache(IServiceProvider provider, object? key, Registration original)
    {
        var settings = provider.GetRequiredService<IOptions<RedisOutputCacheOptions>>().Value;
        var index = new OutputCacheIndex(settings, () => (IOutputCacheStore)original.Create(provider, key));
        return new(index, provider.GetRequiredService<CacheGuards>().Get(index.Store, "output", () => index.Database, index.ValuePrefix));
    }

    /// <summary>A service provider for creating caches. It can return a substitute in place of a distributed cache.</summary>
    private sealed class Services(IServiceProvider provider, Func<IDistributedCache, object?, object>? substitute) : IKeyedServiceProvider
    {
        // Hide HybridCache while it's being constructed. RedisCache resolves it on connecting, which would create a second instance.
        public object? GetService(Type serviceType) => serviceType == typeof(IServiceProvider) ? this
            : serviceType == typeof(HybridCache) && _isCreatingHybridCache ? null
            : Substitute(provider.GetService(serviceType), key: null);

        public object? GetKeyedService(Type serviceType, object? serviceKey) =>
            Substitute(((IKeyedServiceProvider)provider).GetKeyedService(serviceType, serviceKey), serviceKey);

        public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
            Substitute(provider.GetRequiredKeyedService(serviceType, serviceKey), serviceKey)!;

        private object? Substitute(object? service, object? key) =>
            service is IDistributedCache cache && substitute is not null ? substitute(cache, key) : service;
    }
}
