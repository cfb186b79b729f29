using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Resilience;
using RedisTopologies.Resilience.Caches;
using RedisTopologies.Testing;
using Xunit.Abstractions;

namespace ExplorerLibraries.Tests;

/// <summary>Checks that the resilience package's replay leaves no stale value, in every order and with any single fault.</summary>
[Trait("Duration", "Long")]
public sealed class ResilienceReplayTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    /// <summary>All default faults except a crash, which ends the queue with its process.</summary>
    private static readonly ExplorerOptions Options = new()
    {
        Faults = ExplorerFaults.Default & ~ExplorerFaults.Crash,
        MaxDuration = TimeSpan.FromMinutes(8),
    };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task A_replay_never_restores_an_older_value(bool removes) => ExploreAsync(async run =>
    {
        var (a, b, check) = (await StartAsync(run), await StartAsync(run), await StartAsync(run));
        await check.Cache.SetStringAsync("item", "old");
        var (isFirstDone, isOrdered) = (false, false);
        await run.RaceAsync(
            a.Actor(async () =>
            {
                await (removes ? a.Cache.RemoveAsync("item") : a.Cache.SetStringAsync("item", "first"));
                isFirstDone = true;
            }),
            b.Actor(async () =>
            {
                await b.Cache.GetAsync("item");
                isOrdered = isFirstDone;
                await b.Cache.SetStringAsync("item", "second");
            }));
        var value = await check.Cache.GetStringAsync("item");
        Assert.True(value is null or "second" || (value == "first" && !isOrdered), value);
    });

    [Fact]
    public Task An_output_cache_eviction_is_never_lost() => ExploreAsync(async run =>
    {
        var (a, check) = (await StartAsync(run, isOutput: true), await StartAsync(run, isOutput: true));
        await check.Output.SetAsync("page", [0], ["tag"], Hour, default);
        await run.RaceAsync(a.Actor(async () => await a.Output.EvictByTagAsync("tag", default)));
        Assert.Null(await check.Output.GetAsync("page", default));
    });

    [Fact]
    [Trait("Tier", "Nightly")]
    public Task An_output_cache_entry_never_loses_its_tag() => ExploreAsync(async run =>
    {
        var (a, b) = (await StartAsync(run, isOutput: true), await StartAsync(run, isOutput: true));
        await a.Output.SetAsync("page", [0], ["tag"], Hour, default);
        await run.RaceAsync(
            a.Actor(async () => await a.Output.SetAsync("page", [1], ["tag"], Hour, default)),
            b.Actor(async () => await b.Output.EvictByTagAsync("tag", default)));
        var check = await StartAsync(run, isOutput: true);
        await check.Output.EvictByTagAsync("tag", default);
        Assert.Null(await check.Output.GetAsync("page", default));
    });

    [Fact]
    public Task The_removal_of_a_HybridCache_tag_is_never_lost() => ExploreAsync(async run =>
    {
        var a = await StartAsync(run);
        await a.Hybrid.SetAsync("price", "old", tags: ["tag"]);
        await a.Cache.GetAsync("price");
        await run.RaceAsync(a.Actor(async () => await a.Hybrid.RemoveByTagAsync("tag")));
        Assert.Equal(
            "new", await (await StartAsync(run)).Hybrid.GetOrCreateAsync("price", _ => ValueTask.FromResult("new"), tags: ["tag"]));
    });

    /// <summary>Registers only the package's caches. A watchdog's probes would add steps to every run.</summary>
    private static async Task<Instance> StartAsync(ExplorerRun run, bool isOutput = false)
    {
        var services = new ServiceCollection().AddLogging().AddMetrics().AddSingleton<ResilienceMetrics>()
            .Configure<RedisResilienceOptions>(options =>
            {
                (options.CacheTimeout, options.DeferInvalidations) = (Hour, true);
                options.CacheKeyPrefixes.Add("item");
                options.DisposableCaches.Add(nameof(HybridCache));
            })
            .AddStackExchangeRedisCache(options => options.Configuration = run.CreateConnectionString())
            .AddStackExchangeRedisOutputCache(options => options.Configuration = run.CreateConnectionString());
        CacheRegistration.Add(services.AddHybridCache().Services);
        var instance = new Instance(run.Own(services.BuildServiceProvider()));
        _ = isOutput
            ? await instance.Output.GetAsync("connect", default)
            : await instance.Hybrid.GetOrCreateAsync<byte[]>(
                "connect", _ => default, new() { Flags = HybridCacheEntryFlags.DisableUnderlyingData });
        return instance;
    }

    private async Task ExploreAsync(Func<ExplorerRun, Task> scenario)
    {
        var result = await RedisExplorer.ExploreAsync(scenario, Options);
        output.WriteLine($"{result}");
        Assert.All(result.Warnings, warning => Assert.Contains("ExplorerFaults.Expiration", warning));
    }

    private sealed record Instance(IServiceProvider Services)
    {
        public IDistributedCache Cache => Services.GetRequiredService<IDistributedCache>();

        public HybridCache Hybrid => Services.GetRequiredService<HybridCache>();

        public IOutputCacheStore Output => Services.GetRequiredService<IOutputCacheStore>();

        /// <summary>Returns an actor that also waits for its replay, so that the explorer reorders the replay's commands too.</summary>
        public Func<Task> Actor(Func<Task> work) => async () =>
        {
            await work();
            await Services.GetRequiredService<CacheGuards>().DrainAsync(CancellationToken.None);
        };
    }
}
