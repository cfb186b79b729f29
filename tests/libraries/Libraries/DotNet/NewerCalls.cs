using StackExchange.Redis;
using TestServers;

namespace Libraries.DotNet;

/// <summary>The calls of StackExchange.Redis that need commands of Redis 7.4 and 8.</summary>
internal static class NewerCalls
{
    private static readonly TimeSpan Expiry = TimeSpan.FromMinutes(10);

    public static Library Library { get; } = Library.Of("StackExchange.Redis", typeof(ConnectionMultiplexer), UseAsync);

    private static async Task UseAsync(Place place)
    {
        await using var redis = await place.ConnectAsync();
        var database = redis.GetDatabase();
        await UseHashAsync(database, "before");
        await place.DisturbAsync();
        await Eventually.Is(() => database.StringSetAsync("serves", 1));
        await UseHashAsync(database, "after");

        Expect(true, await database.LockTakeAsync("lock", "owner", Expiry));
        Expect(true, await database.LockExtendAsync("lock", "owner", Expiry));
        Expect(false, await database.LockReleaseAsync("lock", "other"));
        Expect(true, await database.LockReleaseAsync("lock", "owner"));
    }

    private static async Task UseHashAsync(IDatabase database, RedisKey key)
    {
        Expect(1, (int)await database.HashFieldSetAndSetExpiryAsync(key, [new("a", 1), new("b", 2), new("c", 3)], Expiry));
        Expect(0, (int)await database.HashFieldSetAndSetExpiryAsync(key, "a", 9, Expiry, when: When.NotExists));
        Expect(1, (int)await database.HashFieldSetAndSetExpiryAsync(key, "a", 4, keepTtl: true, when: When.Exists));
        Expect(true, (await database.HashFieldGetTimeToLiveAsync(key, ["a"]))[0] > 0);
        Expect(4, (int)await database.HashFieldGetAndSetExpiryAsync(key, "a", persist: true));
        Expect(-1, (await database.HashFieldGetTimeToLiveAsync(key, ["a"]))[0]);
        Expect("4,2", string.Join(',', await database.HashFieldGetAndSetExpiryAsync(key, ["a", "b"], Expiry)));
        Expect(3, (int)await database.HashFieldGetAndDeleteAsync(key, "c"));
        Expect("a,b", string.Join(',', (await database.HashScanNoValuesAsync(key).ToArrayAsync()).Order()));
        Expect("4,2", string.Join(',', await database.HashFieldGetAndDeleteAsync(key, ["a", "b"])));
        Expect(false, await database.KeyExistsAsync(key));
    }

    private static void Expect<T>(T expected, T actual)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, actual))
        {
            throw new InvalidOperationException($"expected {expected}, but got {actual}");
        }
    }
}
