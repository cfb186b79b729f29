using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RedisLib;
using RedisLib.Locks;
using RedisTopologies.Testing;

namespace Explorer.Tests;

/// <summary>Explores RedisLib's locks and caches.</summary>
[Trait("Duration", "Long")]
public sealed class RedisLibTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public Task A_lock_has_one_holder_and_increasing_tokens() => RedisExplorer.ExploreAsync(async run =>
    {
        var (a, b, holders, lastToken) = (await CreateAsync<RedisLocks>(run), await CreateAsync<RedisLocks>(run), 0, 0L);
        async Task WorkAsync(RedisLocks locks)
        {
            await using var held = await locks.TryAcquireAsync("report", Hour, TimeSpan.Zero);
            if (held is not null)
            {
                await run.AccessAsync("report");
                Assert.True(++holders == 1 && held.Token > lastToken);
                await run.AccessAsync("report");
                (holders, lastToken) = (0, held.Token);
            }
        }

        await run.TryRaceAsync(() => WorkAsync(a), () => WorkAsync(b));
    });

    [Fact]
    [Trait("Tier", "Nightly")]
    public Task Actors_can_share_a_connection() => Explore.BugAndFixAsync(async (run, isFixed) =>
    {
        var cache = await CreateAsync<IDistributedCache>(run);
        async Task AddAsync() => await cache.SetStringAsync("key", isFixed ? "xx" : await cache.GetStringAsync("key") + "x");
        await run.RaceAsync(AddAsync, AddAsync);
        Assert.Equal("xx", await cache.GetStringAsync("key"));
    });

    [Theory]
    [InlineData("get")]
    [InlineData("refresh")]
    [InlineData("set")]
    public Task A_cache_entry_keeps_its_own_expiration(string rival) => RedisExplorer.ExploreAsync(async run =>
    {
        var (a, b) = (await CreateAsync<IDistributedCache>(run), await CreateAsync<IDistributedCache>(run));
        var (check, sliding) = (await run.OpenAsync(), new DistributedCacheEntryOptions { SlidingExpiration = Hour });
        await a.SetStringAsync("key", "long", sliding);
        await run.TryRaceAsync(
            () => rival == "get" ? a.GetAsync("key")
                : rival == "refresh" ? a.RefreshAsync("key")
                : a.SetStringAsync("key", "long", sliding),
            () => b.SetStringAsync("key", "short", new DistributedCacheEntryOptions { AbsoluteExpirationRelativeToNow = Minute }));
        Assert.Equal(await check.HashGetAsync("key", "data") == "short", await check.KeyTimeToLiveAsync("key") <= Minute);
    });

    [Fact]
    public Task An_eviction_removes_every_earlier_response() => RedisExplorer.ExploreAsync(async run =>
    {
        var (a, b) = (await CreateAsync<IOutputCacheStore>(run), await CreateAsync<IOutputCacheStore>(run));
        var check = await CreateAsync<IOutputCacheStore>(run);
        await check.SetAsync("page", [0], ["tag"], Hour, default);
        var results = await run.TryRaceAsync(
            async () => await a.SetAsync("page", [1], ["tag"], Hour, default), async () => await b.EvictByTagAsync("tag", default));
        Assert.False(results[1].Succeeded && await check.GetAsync("page", default) is [0]);
        await check.EvictByTagAsync("tag", default);
        Assert.Null(await check.GetAsync("page", default));
    });

    [Theory]
    [InlineData("remove")]
    [InlineData("tag")]
    [InlineData("set")]
    [Trait("Tier", "Nightly")]
    public async Task No_hybrid_cache_returns_a_value_from_before_a_change(string change)
    {
        var result = await RedisExplorer.ExploreAsync(
            run => ChangeAsync(run, change, hasNearCache: true), new() { Faults = ExplorerFaults.None });
        Assert.InRange(result.Runs, 10, 1000);
    }

    /// <summary>The search isn't deterministic, because RedisLib retries concurrent commands in any order.</summary>
    [Theory]
    [InlineData("remove")]
    [InlineData("tag")]
    [InlineData("set")]
    [Trait("Tier", "Nightly")]
    public async Task No_fault_makes_a_hybrid_cache_return_a_value_from_before_a_change(string change)
    {
        var result = await RedisExplorer.ExploreAsync(
            run => ChangeAsync(run, change, hasNearCache: false), new() { AllowInconclusive = true, MaxDuration = 5 * Minute });
        Assert.True(result is { Outcome: ExplorationOutcome.Passed or ExplorationOutcome.NotDeterministic, Runs: > 100 }, $"{result}");
    }

    private static async Task ChangeAsync(ExplorerRun run, string change, bool hasNearCache)
    {
        var (a, b, row) = (await CreateAsync<HybridCache>(run, hasNearCache), await CreateAsync<HybridCache>(run, hasNearCache), "old");
        async Task<string> ReadAsync(HybridCache cache, HybridCacheEntryFlags flags = default) => await cache.GetOrCreateAsync(
            "price",
            async _ =>
            {
                await run.AccessAsync("database");
                return row;
            },
            new() { Flags = flags },
            ["prices"]);

        var results = await run.TryRaceAsync(
            () => ReadAsync(a),
            async () =>
            {
                await run.AccessAsync("database");
                row = "new";
                await (change == "remove" ? b.RemoveAsync("price")
                    : change == "tag" ? b.RemoveByTagAsync("prices")
                    : b.SetAsync("price", row));
            });
        foreach (var cache in !results[1].Succeeded ? [] : results[0].Succeeded ? [a, b] : new[] { b })
        {
            Assert.NotEqual("old", await ReadAsync(cache, HybridCacheEntryFlags.DisableUnderlyingData));
        }
    }

    /// <summary>Creates an instance of an app, and returns one of its services.</summary>
    private static async Task<T> CreateAsync<T>(ExplorerRun run, bool hasNearCache = false)
        where T : notnull
    {
        var (builder, options) = (Host.CreateEmptyApplicationBuilder(settings: null), run.CreateOptions());
        builder.Configuration["ConnectionStrings:cache"] = $"{options.Endpoints[0]}";
        builder.Configuration["Redis:cache:Mode"] = "master-replica";
        builder.Configuration["Redis:cache:NearCache"] = "off";
        builder.Services.AddKeyedRedisService("cache", hasNearCache ? options with { NearCache = new() } : options);
        builder.AddRedisDistributedCache("cache").AddRedisHybridCache("cache").AddRedisOutputCache("cache").AddRedisLocks("cache");
        var services = run.Own(builder.Services.BuildServiceProvider());
        var connection = services.GetRequiredKeyedService<IRedisConnection>("cache");
        while (!(await connection.ReadAsync("connected")).IsLocal && hasNearCache)
        {
        }

        return services.GetRequiredService<T>();
    }
}
