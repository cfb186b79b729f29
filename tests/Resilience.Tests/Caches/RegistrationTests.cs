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
using RedisTopologies.Resilience;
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
    [InlineData("DisposableCaches", "HybridCache")]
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
    public async Task Health_is_degraded_without_Redis_unless_the_credentials_have_never_worked()
    {
        await using var redis = await RedisProcess.StartAsync("user app on >secret ~* &* +@all", "user default on >other");
        using var working = await CacheApp.StartAsync($"{redis.Endpoint},user=app,password=secret");
        await Eventually.Is(async () => await GetStatusAsync(working) == HealthStatus.Healthy);
        foreach (var settings in new[] { $"{redis.Endpoint},user=app,password=wrong", $"{redis.Endpoint}", "" })
        {
            using var rejected = await CacheApp.StartAsync(settings);
            Assert.Equal(HealthStatus.Unhealthy, await GetStatusAsync(rejected));
        }

        await redis.KillAsync();
        using var started = await CacheApp.StartAsync($"{redis.Endpoint},user=app,password=secret");

        Assert.Equal((HealthStatus.Degraded, HealthStatus.Degraded), (await GetStatusAsync(working), await GetStatusAsync(started)));

        static async Task<HealthStatus> GetStatusAsync(CacheApp app) => (await app.Get<HealthCheckService>().CheckHealthAsync()).Status;
    }

    [Fact]
    public async Task One_log_entry_says_what_is_covered_and_how_to_cover_the_rest()
    {
        using var undeclared = await CacheApp.StartAsync("", options => options.CacheKeyPrefixes.Clear());
        using var declared = await CacheApp.StartAsync("", options => options.DisposableCaches.Add("HybridCache"));
        using var misspelled = await CacheApp.StartAsync("", options => options.DisposableCaches.Add("Hybrid"));
        using var transient = await CacheApp.StartAsync(
            "", register: builder => builder.Services.Replace(ServiceDescriptor.Transient<IDistributedCache, RedisCache>()));

        AssertEntry(undeclared, LogLevel.Warning, "Output caching fails open.", "add \"HybridCache\" to RedisResilience:DisposableCaches");
        AssertEntry(declared, LogLevel.Information, "HybridCache fails open, except", "IDistributedCache fails open for keys that");
        AssertEntry(misspelled, LogLevel.Warning, "names \"Hybrid\", but");
        AssertEntry(transient, LogLevel.Warning, "IDistributedCache isn't covered");

        static void AssertEntry(CacheApp app, LogLevel level, params string[] texts)
        {
            var entry = Assert.Single(app.Logs.Entries, line => line.Category.StartsWith("RedisTopologies", StringComparison.Ordinal));
            Assert.Equal(level, entry.Level);
            Assert.All(texts, text => Assert.Contains(text, entry.Text));
        }
    }

    [Fact]
    public async Task A_guarded_cache_is_still_a_RedisCache()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(redis.Endpoint);
        await app.WriteAsync(Api.Async, "kept");

        Assert.Equal("kept"u8.ToArray(), await ((RedisCache)app.Cache).GetAsync(CacheApp.Key));
    }

    [Fact]
    public async Task A_keyed_cache_can_be_declared_disposable()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(redis.Endpoint, options => options.DeferInvalidations = true, builder => builder.Services
            .Configure<RedisResilienceOptions>(options => options.DisposableCaches.Add("own"))
            .AddKeyedSingleton<IDistributedCache>(
                "own", (_, _) => new RedisCache(new RedisCacheOptions { Configuration = $"{redis.Endpoint}" }))
            .AddKeyedHybridCache("own", options => options.DistributedCacheServiceKey = "own"));
        await redis.RejectWritesAsync();

        await app.Host.Services.GetRequiredKeyedService<IDistributedCache>("own").RemoveAsync("any");
        await app.Host.Services.GetRequiredKeyedService<HybridCache>("own").RemoveAsync("any");

        await Assert.ThrowsAnyAsync<Exception>(() => app.Get<HybridCache>().RemoveAsync("any").AsTask());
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
        await Assert.ThrowsAnyAsync<Exception>(() => app.WriteAsync(Api.Async, "new"));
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
