using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using TestServers;
using ZiggyCreatures.Caching.Fusion;

namespace Resilience.Tests.Caches;

public sealed class RegistrationTests
{
    [Theory]
    [InlineData("CacheTimeout", "300")]
    [InlineData("CacheTimeout", "300ms")]
    [InlineData("SilenceTimeout", "00:00:00")]
    [InlineData("MaxPendingInvalidations", "0")]
    [InlineData("MaxEntryLifetime", "-1")]
    [InlineData("CacheKeyPrefixes:1", "")]
    [InlineData("CacheKeyPrefixes:1", "item:*")]
    [InlineData("CacheKeyPrefixes", "item:")]
    [InlineData("CacheKeyPrefix", "item:")]
    public async Task An_invalid_option_stops_the_app_and_is_named(string option, string value)
    {
        var error = await Assert.ThrowsAnyAsync<Exception>(
            () => CacheApp.StartAsync("", register: builder => builder.Configuration[$"RedisResilience:{option}"] = value));

        Assert.Contains(option.Split(':')[0], error.Message);
    }

    [Fact]
    public async Task An_app_without_Redis_is_unchanged()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null).AddRedisResilience(o => o.CacheKeyPrefixes.Add("item:"));
        builder.Services.AddDistributedMemoryCache().AddOutputCache().AddHybridCache();
        using var host = builder.Build();
        await host.StartAsync();

        Assert.IsType<MemoryDistributedCache>(host.Services.GetService<IDistributedCache>());
        Assert.Equal("MemoryOutputCacheStore", host.Services.GetRequiredService<IOutputCacheStore>().GetType().Name);
        Assert.Equal(1, await host.Services.GetRequiredService<HybridCache>().GetOrCreateAsync("key", _ => ValueTask.FromResult(1)));
    }

    [Fact]
    public async Task A_web_app_serves_cached_pages_and_stays_ready_without_Redis()
    {
        await using var redis = await RedisProcess.StartAsync();
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = Environments.Development });
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var connectionString = builder.Configuration["ConnectionStrings:cache"] = $"{redis.Endpoint},syncTimeout=60000";
        builder.Services.AddOutputCache().AddStackExchangeRedisOutputCache(options => options.Configuration = connectionString);
        builder.AddRedisResilience().AddRedisResilience().AddKeyedRedisClient("cache");
        builder.Services.AddRedisPrimaryHealthChecks();
        await using var app = builder.Build();
        app.UseOutputCache().UseHealthChecks("/health");
        app.MapGet("/", Guid.NewGuid).CacheOutput();
        await app.StartAsync();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(app.Urls.Single()) };
        async Task<bool> IsCachedAsync() => await http.GetStringAsync("/") is var first && first == await http.GetStringAsync("/");
        await Eventually.Is(async () => await IsCachedAsync() && await http.GetStringAsync("/health") == "Healthy");

        redis.Pause();
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/")).StatusCode);
        Assert.Equal("Degraded", await http.GetStringAsync("/health"));

        redis.Resume();
        await Eventually.Is(async () => await IsCachedAsync() && await http.GetStringAsync("/health") == "Healthy");
    }

    [Fact]
    public async Task An_app_that_requires_Redis_is_unhealthy_without_it()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(redis.Endpoint, options => options.RequireRedis = true);
        await redis.KillAsync();

        Assert.Equal(HealthStatus.Unhealthy, (await app.Get<HealthCheckService>().CheckHealthAsync()).Status);
    }

    [Fact]
    public async Task A_client_of_a_replica_is_healthy()
    {
        await using var primary = await RedisProcess.StartAsync();
        await using var replica = await RedisProcess.StartAsync($"replicaof {primary.Endpoint.Host} {primary.Endpoint.Port}");
        using var app = await CacheApp.StartAsync(replica.Endpoint, options => options.RequireRedis = true);

        await Eventually.Is(async () => (await app.Get<HealthCheckService>().CheckHealthAsync()).Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_cache_that_cannot_be_guarded_is_reported()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(
            redis.Endpoint, register: builder => builder.Services.Replace(ServiceDescriptor.Transient<IDistributedCache, RedisCache>()));

        await Eventually.Is(() => app.CountLogs("IDistributedCache doesn't fail open") == 1);
        Assert.Equal(0, app.CountLogs("IOutputCacheStore"));
    }

    [Fact]
    public async Task Keyed_caches_are_guarded()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(redis.Endpoint, options => options.DeferInvalidations = true, builder => builder.Services
            .AddKeyedSingleton<IDistributedCache>(
                "own", (_, _) => new RedisCache(new RedisCacheOptions { Configuration = $"{redis.Endpoint}" }))
            .AddKeyedHybridCache("own", options => options.DistributedCacheServiceKey = "own"));
        await redis.RejectWritesAsync();

        await app.Host.Services.GetRequiredKeyedService<IDistributedCache>("own").RemoveAsync(CacheApp.Key);
        await app.Host.Services.GetRequiredKeyedService<HybridCache>("own").RemoveAsync("any");

        await Eventually.Is(() => app.CountLogs("Invalidations of the own cache") == 1);
    }

    [Fact]
    public async Task FusionCache_still_sees_failures_and_repairs_them_itself()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(redis.Endpoint, register: builder => builder.Services.AddFusionCache()
            .WithOptions(options => options.AutoRecoveryDelay = TimeSpan.FromMilliseconds(100))
            .WithDefaultEntryOptions(options => options.Duration = TimeSpan.FromHours(1))
            .WithSystemTextJsonSerializer().WithRegisteredDistributedCache().AsHybridCache());
        await app.Get<HybridCache>().SetAsync(CacheApp.Key, "old");
        Assert.Equal(":1", await redis.RunAsync("DBSIZE"));

        await redis.RejectWritesAsync();
        await app.Get<IFusionCache>().RemoveAsync(CacheApp.Key);
        await redis.RejectWritesAsync(false);

        await Eventually.Is(async () => await redis.RunAsync("DBSIZE") == ":0");
        Assert.Equal(0, app.CountLogs("An operation on"));
    }

    [Fact]
    public async Task Metrics_reach_OpenTelemetry_without_further_setup()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var exporter = new SumExporter();
        using var reader = new BaseExportingMetricReader(exporter);
        using var app = await CacheApp.StartAsync(
            redis.Endpoint, register: builder => builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddReader(reader)));

        await redis.RejectWritesAsync();
        await app.WriteAsync(Api.Async, "new");
        await app.ReadAsync(Api.Async);
        reader.Collect();

        Assert.Equal((1, 1), (exporter.Sums["redis.resilience.bypasses"], exporter.Sums["redis.resilience.invalidations.pending"]));
        await redis.RejectWritesAsync(false);
        await Eventually.Is(() => reader.Collect() && exporter.Sums["redis.resilience.invalidations.pending"] == 0);
    }

    private sealed class SumExporter : BaseExporter<Metric>
    {
        public Dictionary<string, long> Sums { get; } = [];

        public override ExportResult Export(in Batch<Metric> batch)
        {
            foreach (var metric in batch)
            {
                Sums[metric.Name] = 0;
                foreach (ref readonly var point in metric.GetMetricPoints())
                {
                    Sums[metric.Name] += point.GetSumLong();
                }
            }

            return ExportResult.Success;
        }
    }
}
