using StackExchange.Redis;
using TestServers;

namespace Libraries.DotNet;

/// <summary>Tests the StackExchange.Redis APIs that require Redis 7.4 or Redis 8 commands.</summary>
internal static class NewerCalls
{
    private static readonly TimeSpan Expiry = TimeSpan.FromMinutes(10);

    public static Library Library { get; } = Library.Of("StackExchange.Redis", typeof(ConnectionMultiplexer), UseAsync);

    private static async Task UseAsync(TestDeployment deployment)
    {
        await using var redis = await deployment.ConnectAsync();
        var database = redis.GetDatabase();
        await UseHashAsync(database, "before");
        var id = await ProduceAsync(database);
        await deployment.FailOverAsync();
        await Eventually.Is(() => database.StringSetAsync("serves", 1));
        await UseHashAsync(database, "after");
        await ConsumeAsync(database, id);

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

    private static async Task<RedisValue> ProduceAsync(IDatabase database)
    {
        await database.StreamCreateConsumerGroupAsync("stream", "group", "0");
        await database.StreamConfigureAsync("stream", new StreamConfiguration { IdmpDuration = 600 });
        var id = await database.StreamAddAsync("stream", "a", 1, new StreamIdempotentId("producer", "message"));
        await database.StreamAddAsync("stream", "a", 2, new StreamIdempotentId("producer"));
        Expect(2, (await database.StreamReadGroupAsync("stream", "group", "first", ">")).Length);
        Expect(1, await database.StreamNegativeAcknowledgeAsync("stream", "group", StreamNackMode.Fail, id));
        return id;
    }

    private static async Task ConsumeAsync(IDatabase database, RedisValue id)
    {
        Expect(id, await database.StreamAddAsync("stream", "a", 1, new StreamIdempotentId("producer", "message")));
        var info = await database.StreamInfoAsync("stream");
        Expect((2, 600, 2, 1), (info.Length, info.IdmpDuration, info.IidsTracked, info.IidsDuplicates));
        Expect(2, (await database.StreamPendingMessagesAsync("stream", "group", 10, RedisValue.Null)).Length);
        var claimed = (await database.StreamReadGroupAsync("stream", "group", "second", ">", claimMinIdleTime: Expiry)).Single();
        Expect((id, 1), (claimed.Id, claimed.DeliveryCount));
        Expect(2, (await database.StreamConsumerInfoAsync("stream", "group")).Length);
        Expect(StreamTrimResult.NotDeleted, (await database.StreamDeleteAsync("stream", [id], StreamTrimMode.Acknowledged)).Single());
        var result = await database.StreamAcknowledgeAndDeleteAsync("stream", "group", StreamTrimMode.Acknowledged, id);
        Expect(StreamTrimResult.Deleted, result);
        await database.StreamAddAsync("stream", "a", 3, maxLength: 1, trimMode: StreamTrimMode.Acknowledged);
        Expect(2, await database.StreamTrimAsync("stream", 0, mode: StreamTrimMode.DeleteReferences));
        Expect(0, (await database.StreamPendingAsync("stream", "group")).PendingMessageCount);
    }

    private static void Expect<T>(T expected, T actual)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, actual))
        {
            throw new InvalidOperationException($"expected {expected}, but got {actual}");
        }
    }
}
