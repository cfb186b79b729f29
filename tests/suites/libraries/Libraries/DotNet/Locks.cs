using Medallion.Threading.Redis;
using RedisRateLimiting;
using RedLockNet.SERedis;
using RedLockNet.SERedis.Configuration;
using TestServers;

namespace Libraries.DotNet;

/// <summary>Compatibility tests for distributed lock and rate limiting libraries, which rely on Lua scripts.</summary>
internal static class Locks
{
    private static readonly TimeSpan Expiry = TimeSpan.FromSeconds(30);

    public static IEnumerable<Library> All { get; } =
    [
        Library.Of("DistributedLock.Redis", typeof(RedisDistributedLock), DistributedLockAsync),
        Library.Of("RedLock.net", typeof(RedLockFactory), RedLockAsync),
        Library.Of("RedisRateLimiting", typeof(RedisFixedWindowRateLimiter<>), RateLimitAsync),
    ];

    private static async Task DistributedLockAsync(TestDeployment deployment)
    {
        await using var redis = await deployment.ConnectAsync();
        var provider = new RedisDistributedSynchronizationProvider(redis.GetDatabase());

        var held = await provider.CreateLock("report").AcquireAsync();
        Expect(await provider.CreateLock("report").TryAcquireAsync() is null, "a held lock was acquired by a second owner");
        await deployment.FailOverAsync();
        await Eventually.Is(async () => await provider.CreateLock("report").TryAcquireAsync() is null);
        await held.DisposeAsync();
        await Eventually.Is(async () => await provider.CreateLock("report").TryAcquireAsync() is not null);

        var semaphore = provider.CreateSemaphore("places", maxCount: 2);
        await using var first = await semaphore.AcquireAsync();
        await using var second = await semaphore.AcquireAsync();
        Expect(await semaphore.TryAcquireAsync() is null, "a semaphore with two slots was acquired three times");

        var shared = provider.CreateReaderWriterLock("document");
        await using var reader = await shared.AcquireReadLockAsync();
        Expect(await shared.TryAcquireWriteLockAsync() is null, "a write lock was acquired while a read lock was held");
    }

    private static async Task RedLockAsync(TestDeployment deployment)
    {
        await using var redis = await deployment.ConnectAsync();
        using var factory = RedLockFactory.Create([new RedLockMultiplexer(redis)]);

        var held = await factory.CreateLockAsync("report", Expiry);
        Expect(held.IsAcquired, "a free lock could not be acquired");
        await deployment.FailOverAsync();
        await Eventually.Is(async () =>
        {
            await using var other = await factory.CreateLockAsync("report", Expiry);
            return !other.IsAcquired;
        });
        await held.DisposeAsync();
        await Eventually.Is(async () =>
        {
            await using var next = await factory.CreateLockAsync("report", Expiry);
            return next.IsAcquired;
        });
    }

    private static async Task RateLimitAsync(TestDeployment deployment)
    {
        const int Limit = 5;
        await using var redis = await deployment.ConnectAsync();
        using var limiter = new RedisSlidingWindowRateLimiter<string>("visitor", new RedisSlidingWindowRateLimiterOptions
        {
            ConnectionMultiplexerFactory = () => redis,
            PermitLimit = Limit,
            Window = TimeSpan.FromMinutes(5),
        });

        for (var i = 0; i < Limit; i++)
        {
            using var lease = await limiter.AcquireAsync();
            Expect(lease.IsAcquired, $"request {i + 1} of {Limit} was rejected");
        }

        await deployment.FailOverAsync();
        await Eventually.Is(async () =>
        {
            using var lease = await limiter.AcquireAsync();
            return !lease.IsAcquired;
        });
    }

    private static void Expect(bool condition, string message)
    {
        if (!condition)
        {
            throw new InvalidOperationException(message);
        }
    }
}
