using Explorer.Tests;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Testing;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane.StackExchangeRedis;
using ZiggyCreatures.Caching.Fusion.Serialization.SystemTextJson;

namespace ExplorerLibraries.Tests;

/// <summary>Finds the known races in caching libraries, which create their own clients from a connection string.</summary>
[Trait("Duration", "Long")]
public sealed class CacheRaceTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly DistributedCacheEntryOptions OneMinute = new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromMinutes(1) };

    [Fact]
    public Task RedisCache_can_leave_an_entry_without_its_expiration() => AssertFailsAsync(
        ExplorerFaults.Default,
        ["without an expiration", "pipelined", "(RedisCache)"],
        async run =>
        {
            var cache = await CreateRedisCacheAsync(run);
            await run.RaceAsync(() => cache.SetStringAsync("key", "value", OneMinute));
        });

    [Fact]
    public Task Two_requests_can_redeem_one_code_in_a_RedisCache_that_connects_during_the_race() => AssertFailsAsync(
        ExplorerFaults.None,
        ["shared:A.B.B.A"],
        async run =>
        {
            var (cache, uses) = (run.Own(new RedisCache(new RedisCacheOptions { Configuration = run.CreateConnectionString() })), 0);
            await (await CreateRedisCacheAsync(run)).SetStringAsync("code", "x");
            async Task RedeemAsync()
            {
                Interlocked.Add(ref uses, await cache.GetAsync("code") is null ? 0 : 1);
                await cache.RemoveAsync("code");
            }

            await run.RaceAsync(RedeemAsync, RedeemAsync);
            Assert.Equal(1, uses);
        });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task RedisCache_can_give_an_entry_the_expiration_of_another(bool reads) => AssertFailsAsync(
        ExplorerFaults.None,
        ["EXPIRE key 3600"],
        async run =>
        {
            var (a, b, check) = (await CreateRedisCacheAsync(run), await CreateRedisCacheAsync(run), await run.OpenAsync());
            var sliding = new DistributedCacheEntryOptions { SlidingExpiration = Hour };
            await a.SetStringAsync("key", "long", sliding);
            await run.RaceAsync(
                () => reads ? a.GetAsync("key") : a.SetStringAsync("key", "long", sliding),
                () => b.SetStringAsync("key", "short", OneMinute));
            Assert.False(await check.HashGetAsync("key", "data") == "short" && await check.KeyTimeToLiveAsync("key") == Hour);
        });

    [Theory]
    [InlineData(ExplorerFaults.DropRequest, "drop-request")]
    [InlineData(ExplorerFaults.ErrorReply, "READONLY")]
    public Task An_output_cache_eviction_can_succeed_without_its_delete(ExplorerFaults fault, string text) => AssertFailsAsync(
        fault,
        [text, "A succeeded"],
        async run =>
        {
            var (cache, check) = (await CreateOutputCacheAsync(run), await CreateOutputCacheAsync(run));
            await check.SetAsync("page", [0], ["tag"], Hour, default);
            await run.RaceAsync(async () => await cache.EvictByTagAsync("tag", default));
            Assert.Null(await check.GetAsync("page", default));
        });

    [Theory]
    [InlineData(ExplorerFaults.None, "ZREM")]
    [InlineData(ExplorerFaults.ErrorReply, "READONLY")]
    public Task An_output_cache_entry_can_lose_its_tag(ExplorerFaults fault, string text) => AssertFailsAsync(
        fault,
        [text],
        async run =>
        {
            var (a, b, check) = (await CreateOutputCacheAsync(run), await CreateOutputCacheAsync(run), await CreateOutputCacheAsync(run));
            async Task SetAsync(IOutputCacheStore cache) => await cache.SetAsync("page", [0], ["tag"], Hour, default);
            await (fault == ExplorerFaults.None ? SetAsync(check) : Task.CompletedTask);
            await (fault == ExplorerFaults.None
                ? run.RaceAsync(() => SetAsync(a), async () => await b.EvictByTagAsync("tag", default))
                : run.RaceAsync(() => SetAsync(a)));
            await check.EvictByTagAsync("tag", default);
            Assert.Null(await check.GetAsync("page", default));
        });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task FusionCache_nodes_can_disagree(bool reads) => AssertFailsAsync(
        ExplorerFaults.None,
        ["PUBLISH"],
        async run =>
        {
            var (a, b) = (await CreateFusionCacheAsync(run), await CreateFusionCacheAsync(run));
            await (reads ? b.SetAsync("key", "old") : default);
            await run.RaceAsync(
                () => reads ? a.GetOrDefaultAsync<string>("key").AsTask() : a.SetAsync("key", "a").AsTask(),
                async () => await b.SetAsync("key", "b"));
            Assert.Equal(await a.GetOrDefaultAsync<string>("key"), await b.GetOrDefaultAsync<string>("key"));
        });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task HybridCache_can_store_a_value_after_its_removal(bool isOneInstance) => AssertFailsAsync(
        ExplorerFaults.None,
        ["(access database)"],
        async run =>
        {
            async Task<HybridCache> CreateAsync()
            {
                var services = new ServiceCollection().AddSingleton<IDistributedCache>(await CreateRedisCacheAsync(run));
                return run.Own(services.AddHybridCache().Services.BuildServiceProvider()).GetRequiredService<HybridCache>();
            }

            var (a, row) = (await CreateAsync(), "old");
            var b = isOneInstance ? a : await CreateAsync();
            async Task<string> ReadAsync(HybridCache cache) => await cache.GetOrCreateAsync("price", async _ =>
            {
                await run.AccessAsync("database");
                var value = row;
                await run.AccessAsync("database");
                return value;
            });

            await run.RaceAsync(
                () => ReadAsync(a),
                async () =>
                {
                    await run.AccessAsync("database");
                    row = "new";
                    await b.RemoveAsync("price");
                });
            Assert.Equal("new", await ReadAsync(await CreateAsync()));
        });

    /// <summary>The constructor of HybridCache connects and reads a key in the background.</summary>
    [Fact]
    public Task HybridCache_prevents_a_stampede_only_within_one_instance() => Explore.BugAndFixAsync(
        async (run, isOneInstance) =>
        {
            HybridCache Create()
            {
                var (services, connectionString) = (new ServiceCollection(), run.CreateConnectionString());
                services.AddStackExchangeRedisCache(options => options.Configuration = connectionString).AddHybridCache();
                return run.Own(services.BuildServiceProvider()).GetRequiredService<HybridCache>();
            }

            var (a, b, loads) = (Create(), Create(), 0);
            async Task ReadAsync(HybridCache cache) => await cache.GetOrCreateAsync("price", _ => ValueTask.FromResult(++loads));
            await run.RaceAsync(() => ReadAsync(a), () => ReadAsync(isOneInstance ? a : b));
            Assert.Equal(1, loads);
        },
        Explore.NoFaults);

    private static async Task AssertFailsAsync(ExplorerFaults faults, string[] terms, Func<ExplorerRun, Task> scenario)
    {
        var failure = await Assert.ThrowsAsync<ExplorationException>(() => RedisExplorer.ExploreAsync(scenario, new() { Faults = faults }));
        Assert.True(Array.TrueForAll([.. terms, "To repeat this run"], failure.Message.Contains), failure.Message);
    }

    private static async Task<RedisCache> CreateRedisCacheAsync(ExplorerRun run)
    {
        var cache = run.Own(new RedisCache(new RedisCacheOptions { Configuration = run.CreateConnectionString() }));
        await cache.GetAsync("connect");
        return cache;
    }

    private static async Task<IOutputCacheStore> CreateOutputCacheAsync(ExplorerRun run)
    {
        var services = new ServiceCollection().AddLogging()
            .AddStackExchangeRedisOutputCache(options => options.Configuration = run.CreateConnectionString());
        var store = run.Own(services.BuildServiceProvider()).GetRequiredService<IOutputCacheStore>();
        await store.GetAsync("connect", default);
        return store;
    }

    private static async Task<FusionCache> CreateFusionCacheAsync(ExplorerRun run)
    {
        var options = new FusionCacheOptions { DefaultEntryOptions = { Duration = Hour }, WaitForInitialBackplaneSubscribe = true };
        var distributed = await CreateRedisCacheAsync(run);
        var cache = run.Own(new FusionCache(options));
        cache.SetupDistributedCache(distributed, new FusionCacheSystemTextJsonSerializer());
        cache.SetupBackplane(new RedisBackplane(new RedisBackplaneOptions { Configuration = run.CreateConnectionString() }));
        return cache;
    }
}
