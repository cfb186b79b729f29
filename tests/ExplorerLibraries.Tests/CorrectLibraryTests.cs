using System.Reflection;
using System.Threading.RateLimiting;
using Explorer.Tests;
using Hangfire;
using Medallion.Threading.Redis;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Persistence;
using Orleans.Serialization;
using Orleans.Storage;
using Redis.OM;
using Redis.OM.Modeling;
using RedisRateLimiting;
using RedisTopologies.Testing;
using RedLockNet.SERedis;
using RedLockNet.SERedis.Configuration;
using StackExchange.Redis;
using HangfireStorage = Hangfire.Redis.StackExchange.RedisStorage;

namespace ExplorerLibraries.Tests;

/// <summary>Checks that correct libraries pass with the default faults.</summary>
[Trait("Duration", "Long")]
public sealed class CorrectLibraryTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData("RedLock")]
    [NightlyData("RedLock with retries")]
    [InlineData("lock")]
    [NightlyData("semaphore")]
    [NightlyData("reader and writer")]
    [NightlyData("concurrency limiter")]
    public Task A_lock_has_one_holder(string kind) => RedisExplorer.ExploreAsync(async run =>
    {
        var (a, b, holders) = (await run.ConnectAsync(), await run.ConnectAsync(), 0);
        async Task WorkAsync(IConnectionMultiplexer redis)
        {
            using var held = await AcquireAsync(kind, redis, isFirst: redis == a);
            if (held is not null)
            {
                Assert.Equal(1, Interlocked.Increment(ref holders));
                await run.AccessAsync("critical section");
                Interlocked.Decrement(ref holders);
            }
        }

        await run.TryRaceAsync(() => WorkAsync(a), () => WorkAsync(b));
    });

    [Theory]
    [InlineData("fixed window")]
    [InlineData("sliding window")]
    [InlineData("token bucket")]
    public Task A_rate_limiter_grants_no_more_than_its_limit(string kind) => RedisExplorer.ExploreAsync(async run =>
    {
        var (a, b, granted) = (await run.ConnectAsync(), await run.ConnectAsync(), 0);
        async Task RequestAsync(Func<IConnectionMultiplexer> factory)
        {
            RateLimiter limiter = kind switch
            {
                "fixed window" => new RedisFixedWindowRateLimiter<int>(
                    1, new() { PermitLimit = 2, Window = Minute, ConnectionMultiplexerFactory = factory }),
                "sliding window" => new RedisSlidingWindowRateLimiter<int>(
                    1, new() { PermitLimit = 2, Window = Minute, ConnectionMultiplexerFactory = factory }),
                _ => new RedisTokenBucketRateLimiter<int>(
                    1, new() { TokenLimit = 2, TokensPerPeriod = 1, ReplenishmentPeriod = Minute, ConnectionMultiplexerFactory = factory }),
            };
            for (var i = 0; i < 2; i++)
            {
                Interlocked.Add(ref granted, (await limiter.AcquireAsync()).IsAcquired ? 1 : 0);
            }
        }

        await run.TryRaceAsync(() => RequestAsync(() => a), () => RequestAsync(() => b));
        Assert.InRange(granted, 0, 2);
    });

    [Fact]
    public Task Data_Protection_instances_read_the_cookies_of_each_other() => RedisExplorer.ExploreAsync(async run =>
    {
        async Task<IDataProtector> CreateAsync() => run.Own(new ServiceCollection().AddDataProtection().SetApplicationName("app")
            .PersistKeysToStackExchangeRedis(await run.ConnectAsync(), "keys").Services.BuildServiceProvider()).GetDataProtector("cookies");

        var (a, b, cookies) = (await CreateAsync(), await CreateAsync(), new string[2]);
        await run.RaceAsync(() => Task.FromResult(cookies[0] = a.Protect("a")), () => Task.FromResult(cookies[1] = b.Protect("b")));
        Assert.Equal(("b", "a"), (a.Unprotect(cookies[1]), b.Unprotect(cookies[0])));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task Orleans_accepts_one_of_two_changes_with_the_same_ETag(bool clears) => RedisExplorer.ExploreAsync(async run =>
    {
        var id = GrainId.Create("counter", "one");
        async Task<(IGrainStorage Storage, GrainState<int> State)> ActivateAsync()
        {
            var services = run.Own(new ServiceCollection().AddLogging().AddSerializer().BuildServiceProvider());
            var options = new RedisStorageOptions
            {
                ConfigurationOptions = ConfigurationOptions.Parse(run.CreateConnectionString()),
                DeleteStateOnClear = true,
            };
            var serializer = new OrleansGrainStorageSerializer(services.GetRequiredService<Serializer>());
            var (storage, state) =
                (ActivatorUtilities.CreateInstance<RedisGrainStorage>(services, "store", options, serializer), new GrainState<int>(0));
            await (Task)typeof(RedisGrainStorage).GetMethod("Init", BindingFlags.Instance | BindingFlags.NonPublic)!
                .Invoke(storage, [CancellationToken.None])!;
            await storage.ReadStateAsync("counter", id, state);
            await (state.RecordExists ? Task.CompletedTask : storage.WriteStateAsync("counter", id, state));
            return (storage, state);
        }

        var (a, b) = (await ActivateAsync(), await ActivateAsync());
        var results = await run.TryRaceAsync(
            () => a.Storage.WriteStateAsync("counter", id, a.State),
            () => clears ? b.Storage.ClearStateAsync("counter", id, b.State) : b.Storage.WriteStateAsync("counter", id, b.State));
        Assert.Contains(results, result => !result.Succeeded);
    });

    [Fact]
    public Task Hangfire_queues_an_acknowledged_job_once() => RedisExplorer.ExploreAsync(async run =>
    {
        var (client, check) = (new BackgroundJobClient(new HangfireStorage(await run.ConnectAsync())), await run.OpenAsync());
        var results = await run.TryRaceAsync(() => Task.FromResult(client.Enqueue(() => Console.WriteLine())));
        Assert.InRange(await check.ListLengthAsync("{hangfire}:queue:default"), results[0].Succeeded ? 1 : 0, 1);
    });

    [Fact]
    public Task Hangfire_keeps_a_job_until_it_is_done() => RedisExplorer.ExploreAsync(async run =>
    {
        var (storage, check, isDone) = (new HangfireStorage(await run.ConnectAsync()), await run.OpenAsync(), false);
        new BackgroundJobClient(storage).Enqueue(() => Console.WriteLine());
        await run.TryRaceAsync(() =>
        {
            using var job = storage.GetConnection().FetchNextJob(["default"], default);
            isDone = true;
            job.RemoveFromQueue();
            return Task.CompletedTask;
        });
        Assert.True(isDone || await check.KeyExistsAsync(["{hangfire}:queue:default", "{hangfire}:queue:default:dequeued"]) > 0);
    });

    [Fact]
    public Task Redis_OM_inserts_an_object_with_its_expiration() => RedisExplorer.ExploreAsync(async run =>
    {
        var (provider, check) = (new RedisConnectionProvider(await run.ConnectAsync()), await run.OpenAsync());
        await run.RaceAsync(() => provider.RedisCollection<Session>().InsertAsync(new Session { Id = "one" }, Minute));
        Assert.NotNull(await check.KeyTimeToLiveAsync("session:one"));
    });

    private static async Task<IDisposable?> AcquireAsync(string kind, IConnectionMultiplexer redis, bool isFirst)
    {
        var both = new RedisDistributedReaderWriterLock("lock", redis.GetDatabase());
        var retries = new RedLockRetryConfiguration(kind == "RedLock" ? 1 : 3, 10);
        return kind switch
        {
            "lock" => await new RedisDistributedLock("lock", redis.GetDatabase()).TryAcquireAsync(),
            "semaphore" => await new RedisDistributedSemaphore("lock", 1, redis.GetDatabase()).TryAcquireAsync(),
            "reader and writer" => isFirst ? await both.TryAcquireReadLockAsync() : await both.TryAcquireWriteLockAsync(),
            "concurrency limiter" => await new RedisConcurrencyRateLimiter<int>(
                1, new() { PermitLimit = 1, ConnectionMultiplexerFactory = () => redis }).AcquireAsync() is { IsAcquired: true } lease
                ? lease
                : null,
            _ => await RedLockFactory.Create([new RedLockMultiplexer(redis)], retries, loggerFactory: null).CreateLockAsync("lock", Minute)
                is { IsAcquired: true } held ? held : null,
        };
    }

    [Document(Prefixes = ["session"])]
    public sealed class Session
    {
        [RedisIdField]
        public string? Id { get; set; }
    }
}
