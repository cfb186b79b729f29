using Microsoft.AspNetCore.OutputCaching.StackExchangeRedis;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using StackExchange.Redis;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane.StackExchangeRedis;
using ZiggyCreatures.Caching.Fusion.Serialization.SystemTextJson;

namespace DrillApps;

/// <summary>Caches a response with the multiplexer that Aspire's client integration registers.</summary>
internal sealed class OutputCacheApp : SampleApp
{
    protected override void AddServices(WebApplicationBuilder builder)
    {
        builder.AddRedisClient(ConnectionName, configureOptions: Configure);
        builder.Services.AddOutputCache().AddStackExchangeRedisOutputCache(_ => { });
        builder.Services.AddOptions<RedisOutputCacheOptions>().Configure<IServiceProvider>((options, services) =>
            options.ConnectionMultiplexerFactory = () => Task.FromResult(services.GetRequiredService<IConnectionMultiplexer>()));
    }

    protected override void Map(WebApplication app)
    {
        if (QuitsOnReadOnly)
        {
            _ = Task.Run(() => app.Services.GetRequiredService<StackExchange.Redis.IConnectionMultiplexer>().QuitOnReadOnlyAsync());
        }

        app.UseOutputCache();
        app.MapHealthChecks("/health");
        app.MapGet("/", Next).CacheOutput(policy => policy.Expire(TimeSpan.FromSeconds(2)).Tag("pages"));
    }
}

/// <summary>Writes and reads an entry with <see cref="IDistributedCache"/>.</summary>
internal class DistributedCacheApp : SampleApp
{
    protected override void AddServices(WebApplicationBuilder builder) => builder.Services.AddStackExchangeRedisCache(options =>
    {
        options.Configuration = ConnectionString;
        options.ConnectionMultiplexerFactory = GetMultiplexerFactory();
        if (HasFix("breaker"))
        {
            Configure(options.ConfigurationOptions = ConfigurationOptions.Parse(ConnectionString));
        }
    });

    protected override void Map(WebApplication app) => app.MapGet("/", async (IDistributedCache cache) =>
    {
        var key = $"{CachePrefix}{Guid.NewGuid()}";
        await cache.SetStringAsync(key, "ok", new DistributedCacheEntryOptions { SlidingExpiration = Expiration });
        return await cache.GetStringAsync(key) ?? "miss";
    });
}

/// <summary>Uses <see cref="HybridCache"/> with Redis as its second level. Every other request is a miss.</summary>
internal sealed class HybridCacheApp : DistributedCacheApp
{
    protected override void AddServices(WebApplicationBuilder builder)
    {
        base.AddServices(builder);
        builder.Services.AddHybridCache();
    }

    // The process ID keeps a restarted app from finding the entries of its predecessor, in which case it wouldn't write.
    protected override void Map(WebApplication app) => app.MapGet("/", async (HybridCache cache) =>
        await cache.GetOrCreateAsync(
            $"{CachePrefix}{Environment.ProcessId}:{Next() / 2}", _ => ValueTask.FromResult("ok"), tags: ["prices"]));
}

/// <summary>Updates an entry in FusionCache. A second cache, which represents another instance of the app, reads it.</summary>
internal sealed class FusionCacheApp : SampleApp
{
    protected override void AddServices(WebApplicationBuilder builder) => AddCache(builder.Services);

    protected override void Map(WebApplication app)
    {
        var other = AddCache(new ServiceCollection()).BuildServiceProvider();
        Repeat(async () => await other.GetRequiredService<IFusionCache>().GetOrSetAsync("price", 0, Expiration));
        app.MapGet("/", async (IFusionCache cache) => await cache.SetAsync("price", Next(), Expiration));
    }

    private IServiceCollection AddCache(IServiceCollection services) => services.AddFusionCache()
        .WithSerializer(new FusionCacheSystemTextJsonSerializer())
        .WithDistributedCache(new RedisCache(
            new RedisCacheOptions { Configuration = ConnectionString, ConnectionMultiplexerFactory = GetMultiplexerFactory() }))
        .WithBackplane(new RedisBackplane(
            new RedisBackplaneOptions { Configuration = ConnectionString, ConnectionMultiplexerFactory = GetMultiplexerFactory() }))
        .Services;
}
