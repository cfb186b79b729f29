using RedisLib.IntegrationTests.Modes;
using RedisLib.Resp;
using TestServers;

namespace RedisLib.IntegrationTests.NearCaching;

/// <summary>Helper methods shared by the near cache tests.</summary>
internal static class CachingClients
{
    public static IRedisConnection ConnectWithNearCache(this RedisOptions options, RecordedLogs? logs = null) =>
        RedisConnection.Create(options.WithLongTimeouts() with { NearCache = new() }, logs);

    /// <summary>Reads a key until the expected value is served from the near cache.</summary>
    public static Task WaitUntilCachedAsync(this IRedisConnection connection, string key, string? value) => Eventually.Is(
        async () => await connection.ReadAsync(key) is { IsLocal: true } read && read.Text == value,
        TimeSpan.FromSeconds(60),
        $"{key} is {value ?? "missing"} in the near cache");

    public static ValueTask<RespValue> RunAsync(
        this IRedisConnection connection, string name, params ReadOnlySpan<RedisArgument> arguments) =>
        connection.ExecuteAsync(RedisCommand.Create(name, arguments));

    /// <summary>Asserts that reads bypass the near cache and that the reason is logged exactly once.</summary>
    public static async Task AssertNotCachedAsync(this RedisOptions options, IRedisConnection writer, string reason)
    {
        using var logs = new RecordedLogs();
        await using var reader = options.ConnectWithNearCache(logs);
        var rejections = logs.Entries.Where(line => line.Text.Contains("rejected the near cache", StringComparison.Ordinal));
        await writer.RunAsync("SET", "key", "old");
        await Eventually.Is(async () => !(await reader.ReadAsync("key")).IsLocal && rejections.Any());

        await writer.RunAsync("SET", "key", "new");

        Assert.Equal("new", (await reader.ReadAsync("key")).Text);
        Assert.Equal((0, 0), (reader.NearCacheStatistics!.Hits, reader.NearCacheStatistics.Entries));
        Assert.Contains(reason, Assert.Single(rejections).Text, StringComparison.OrdinalIgnoreCase);
    }
}
