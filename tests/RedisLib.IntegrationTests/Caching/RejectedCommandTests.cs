using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RedisLib.IntegrationTests.Caching.Hybrid;
using RedisLib.Locks;
using RedisLib.Rejections;
using TestServers;

namespace RedisLib.IntegrationTests.Caching;

/// <summary>
/// Verifies that a command rejected by Redis appears in the log and the health check, even if a cache or lock suppresses the error.
/// </summary>
public sealed class RejectedCommandTests : IAsyncLifetime
{
    private readonly RecordedLogs _logs = new();
    private RedisProcess _server = null!;
    private IRedisConnection _admin = null!;
    private IHost _app = null!;

    public async Task InitializeAsync()
    {
        _server = await RedisProcess.StartAsync("user shop on >secret ~shop:* &* +@all -@admin -@dangerous -time");
        _admin = RedisConnection.Create(new RedisOptions
        {
            Mode = RedisMode.MasterReplica,
            Endpoints = [_server.Endpoint],
            CommandTimeout = Eventually.DefaultDeadline,
        });
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration["ConnectionStrings:cache"] = $"{_server.Endpoint},user=shop,password=secret";
        builder.Configuration["CACHE_MODE"] = "master-replica";
        builder.Configuration["Redis:OperationTimeout"] = builder.Configuration["Redis:CommandTimeout"] = "00:01:00";
        builder.Services.AddSingleton<ILoggerFactory>(_logs);
        builder.AddRedisHybridCache("cache", "shop:").AddRedisDistributedCache("cache", "shop:")
            .AddRedisOutputCache("cache", "shop:").AddRedisLocks("cache", "shop:");
        _app = builder.Build();
    }

    public async Task DisposeAsync()
    {
        await ((IAsyncDisposable)_app).DisposeAsync();
        await _admin.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task A_user_without_EVAL_degrades_the_health_check_before_the_first_request()
    {
        await SetRuleAsync("-eval");
        await ExpectAsync(HealthStatus.Degraded, "HybridCache can't run EVAL", "NOPERM");

        await SetRuleAsync("+eval");
        await ExpectAsync(HealthStatus.Healthy);
    }

    [Theory]
    [InlineData("eval", "HybridCache")]
    [InlineData("hsetnx", "HybridCache")]
    [InlineData("hmget", "HybridCache")]
    [InlineData("hset", "The distributed cache")]
    [InlineData("multi", "The distributed cache")]
    [InlineData("pexpire", "The distributed cache")]
    [InlineData("set", "The output cache")]
    [InlineData("zadd", "The output cache")]
    [InlineData("sadd", "RedisLocks")]
    [InlineData("smove", "RedisLocks")]
    public async Task A_denied_command_is_reported_until_it_succeeds(string command, string feature)
    {
        await SetRuleAsync($"-{command}");

        await Assert.ThrowsAnyAsync<Exception>(() => UseAsync(feature));

        await ExpectAsync(HealthStatus.Degraded, $"{feature} can't run");
        Assert.Contains(_logs.Entries, line => line.Category == typeof(RejectedCommands).FullName && line.Text.Contains(feature));
        await SetRuleAsync($"+{command}");

        // Repeat the operation, because a lock that is released during its renewal doesn't learn that the renewal succeeded.
        await Eventually.Is(async () =>
        {
            await UseAsync(feature);
            return (await CheckHealthAsync()).Status == HealthStatus.Healthy;
        });
    }

    [Fact]
    public async Task A_full_server_is_reported()
    {
        await _admin.ExecuteAsync(RedisCommand.Create("CONFIG", "SET", "maxmemory", 1));

        Assert.Equal("value", await Get<HybridCache>().GetAsync("key", "value"));

        await ExpectAsync(HealthStatus.Degraded, "HybridCache can't run", "OOM");
    }

    [Fact]
    public async Task Local_only_entries_are_cached_without_EVAL()
    {
        await SetRuleAsync("-eval");

        await Get<HybridCache>().GetAsync("key", "first", HybridCacheEntryFlags.DisableDistributedCache);

        Assert.Equal("first", await Get<HybridCache>().GetAsync("key", "second", HybridCacheEntryFlags.DisableDistributedCache));
    }

    [Theory]
    [InlineData("-eval")]
    [InlineData("-pttl")]
    public async Task A_sliding_expiration_is_renewed_if_its_script_is_denied(string rule)
    {
        await SetRuleAsync(rule);
        await Get<IDistributedCache>().SetAsync("key", [1], new() { SlidingExpiration = TimeSpan.FromHours(1) });
        await _admin.ExecuteAsync(RedisCommand.Create("EXPIRE", "shop:key", 60));

        await Get<IDistributedCache>().RefreshAsync("key");

        Assert.InRange((await _admin.ExecuteAsync(RedisCommand.Create("TTL", "shop:key"))).AsInt64(), 61, 3600);
        Assert.DoesNotContain("distributed cache", (await CheckHealthAsync()).Description);
    }

    private T Get<T>()
        where T : notnull => _app.Services.GetRequiredService<T>();

    private async Task SetRuleAsync(string rule) => await _admin.ExecuteAsync(RedisCommand.Create("ACL", "SETUSER", "shop", rule));

    private async Task<HealthReportEntry> CheckHealthAsync() =>
        (await Get<HealthCheckService>().CheckHealthAsync()).Entries["RedisLib_cache"];

    private Task ExpectAsync(HealthStatus status, params string[] texts) => Eventually.Is(async () =>
    {
        var entry = await CheckHealthAsync();
        Assert.Equal((status, entry.Description), (entry.Status, entry.Description));
        Assert.All(texts, text => Assert.Contains(text, entry.Description));
        return true;
    });

    /// <summary>Exercises the specified feature and throws if it fails.</summary>
    private async Task UseAsync(string feature)
    {
        var key = $"{Guid.NewGuid()}";
        switch (feature)
        {
            case "HybridCache":
                Assert.Equal(await Get<HybridCache>().GetAsync(key, 1), await Get<HybridCache>().GetAsync(key, 2));
                break;
            case "The distributed cache":
                await Get<IDistributedCache>().SetAsync(key, [1], new() { SlidingExpiration = TimeSpan.FromHours(1) });
                break;
            case "The output cache":
                await Get<IOutputCacheStore>().SetAsync(key, [1], ["tag"], TimeSpan.FromHours(1), CancellationToken.None);
                break;
            default:
                await HoldUntilRenewedAsync(key);
                break;
        }
    }

    private async Task HoldUntilRenewedAsync(string name)
    {
        await using var held = await Get<RedisLocks>().TryAcquireAsync(name, TimeSpan.FromSeconds(1), TimeSpan.Zero);
        await _admin.ExecuteAsync(RedisCommand.Create("PERSIST", $"shop:{{lock:shop:{name}}}"));
        await Eventually.Is(async () => held!.Lost.IsCancellationRequested
            || (await _admin.ExecuteAsync(RedisCommand.Create("PTTL", $"shop:{{lock:shop:{name}}}"))).AsInt64() > 0);
        held!.Lost.ThrowIfCancellationRequested();
    }
}
