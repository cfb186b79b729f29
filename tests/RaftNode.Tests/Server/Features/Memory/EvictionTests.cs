using TestServers;

namespace RaftNode.Tests.Server.Features.Memory;

public sealed class EvictionTests
{
    private const long LimitBytes = 24 << 20;

    /// <summary>
    /// The allowed excess over the memory limit, in bytes. It covers one write and fluctuations in the server's own memory usage.
    /// </summary>
    private const long Slack = 1 << 20;

    /// <summary>The number of keys to write, which is more than twice as many as fit within the memory limit.</summary>
    private const int Keys = 100_000;

    [Theory]
    [InlineData("allkeys-lru")]
    [InlineData("allkeys-lfu")]
    [InlineData("allkeys-random")]
    [InlineData("volatile-lru")]
    [InlineData("volatile-lfu")]
    [InlineData("volatile-random")]
    [InlineData("volatile-ttl")]
    [Trait("Duration", "Long")]
    public async Task Writes_succeed_at_the_memory_limit_by_evicting_keys(string policy)
    {
        await using var server = await StartAsync(policy);
        await using var client = await TextClient.ConnectAsync(server.Endpoint);

        Assert.Empty(await client.FillAsync("SETEX key:{0} 10000 {1}", 0, Keys));

        await Eventually.Is(async () => await client.GetMetricAsync("used_memory") < LimitBytes + Slack);
        var left = await client.CountAsync();
        Assert.Equal(Keys - left, await client.GetMetricAsync("evicted_keys"));
        Assert.InRange(left * (long)MemoryFiller.ValueBytes, LimitBytes / 2, LimitBytes);
        Assert.Contains($"maxmemory_policy:{policy}", await client.GetTextAsync("INFO memory"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_write_is_rejected_when_no_key_can_be_evicted()
    {
        await using var server = await StartAsync("volatile-lru");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Empty(await client.FillAsync("SETEX expires:{0} 10000 {1}", 0, 1000));

        var errors = await client.FillAsync("SET stays:{0} {1}", 0, Keys);

        Assert.All(errors, error => Assert.Equal("-OOM command not allowed when used memory > 'maxmemory'.", error));
        Assert.Equal(Keys - errors.Count, await client.CountAsync());
        Assert.Equal(1000, await client.GetMetricAsync("evicted_keys"));
        Assert.NotEqual(0, await client.GetMetricAsync("current_eviction_exceeded_time"));
    }

    [Fact]
    public async Task Freeing_large_values_in_the_background_does_not_cause_extra_evictions()
    {
        const int ValueBytes = 1 << 20;
        await using var server = await StartAsync("allkeys-lru");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);

        for (var number = 0; number < 200; number++)
        {
            Assert.Equal($":{ValueBytes}", await client.ExecuteAsync($"SETRANGE key:{number} {ValueBytes - 1} x"));
            Assert.InRange(await client.CountAsync(), Math.Min(number + 1, LimitBytes / ValueBytes * 2 / 3), LimitBytes / ValueBytes);
        }
    }

    [Fact]
    public async Task Lowering_maxmemory_evicts_keys_without_further_commands()
    {
        const int LinesPerMessage = 7;
        await using var server = await StartAsync("allkeys-random", "--notify-keyspace-events", "Ee");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await using var subscriber = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Empty(await client.FillAsync("SET key:{0} {1}", 0, 30_000));
        Assert.Equal("*3", await subscriber.ExecuteAsync("SUBSCRIBE __keyevent@0__:evicted"));

        Assert.Equal("+OK", await client.ExecuteAsync($"CONFIG SET maxmemory {LimitBytes / 2}"));

        for (var line = 0; line < 5000 * LinesPerMessage; line++)
        {
            Assert.NotNull(await subscriber.ReadLineAsync());
        }

        await Eventually.Is(async () => await client.GetMetricAsync("used_memory") <= LimitBytes / 2);
        Assert.InRange(await client.CountAsync(), 10_000, 25_000);
    }

    [Fact]
    public async Task An_evicted_key_is_published_and_invalidates_WATCH()
    {
        await using var server = await StartAsync("allkeys-lru", "--notify-keyspace-events", "Ee");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await using var watcher = await TextClient.ConnectAsync(server.Endpoint);
        await using var subscriber = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+OK", await client.ExecuteAsync("SET first 1"));
        Assert.Equal("+OK", await watcher.ExecuteAsync("WATCH first"));
        Assert.Equal("*3", await subscriber.ExecuteAsync("SUBSCRIBE __keyevent@0__:evicted"));

        var number = 0;
        while (await client.ExecuteAsync("EXISTS first") == ":1")
        {
            Assert.Empty(await client.FillAsync("SET key:{0} {1}", number, 10_000));
            number += 10_000;
        }

        Assert.Equal("+OK", await watcher.ExecuteAsync("MULTI"));
        Assert.Equal("+QUEUED", await watcher.ExecuteAsync("PING"));
        Assert.Equal("*-1", await watcher.ExecuteAsync("EXEC"));
        while (await subscriber.ReadLineAsync() is var line && line != "first")
        {
            Assert.NotNull(line);
        }
    }

    [Fact]
    public async Task Evictions_are_recorded_in_the_AOF()
    {
        string[] settings = ["--appendonly", "yes", "--appendfsync", "no", "--auto-aof-rewrite-percentage", "0"];
        await using var server = await StartAsync("allkeys-lru", settings);
        int left;
        await using (var client = await TextClient.ConnectAsync(server.Endpoint))
        {
            Assert.Empty(await client.FillAsync("SET key:{0} {1}", 0, Keys));
            left = await client.CountAsync();
            Assert.InRange(left, 1, Keys - 1);
            await server.StopAsync();
        }

        await server.RestartAsync(settings);

        await using var later = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal(left, await later.CountAsync());
    }

    [Fact]
    public async Task Keys_written_by_a_script_are_not_evicted_while_it_runs()
    {
        const string Script = "for i = 1, 2000 do redis.call('SET', ARGV[1] .. i, string.rep('x', 400)) end "
            + "return redis.call('EXISTS', ARGV[1] .. 1, ARGV[1] .. 2000)";
        await using var server = await StartAsync("allkeys-random");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);

        for (var round = 0; round < 100; round++)
        {
            Assert.Equal(":2", await client.ExecuteAsync($"EVAL \"{Script}\" 0 {round}:"));
        }

        Assert.NotEqual(0, await client.GetMetricAsync("evicted_keys"));
    }

    [Fact]
    public async Task A_snapshot_preserves_LFU_counters()
    {
        await using var server = await StartAsync("allkeys-lfu");
        await using (var client = await TextClient.ConnectAsync(server.Endpoint))
        {
            Assert.Equal("+OK", await client.ExecuteAsync("CONFIG SET lfu-log-factor 0 lfu-decay-time 0"));
            Assert.Equal("+OK", await client.ExecuteAsync("SET key value"));
            for (var use = 0; use < 50; use++)
            {
                Assert.Equal(":1", await client.ExecuteAsync("TOUCH key"));
            }

            Assert.Equal(":55", await client.ExecuteAsync("OBJECT FREQ key"));
            Assert.Equal("+OK", await client.ExecuteAsync("SAVE"));
        }

        await server.RestartAsync("--maxmemory-policy", "volatile-lfu", "--lfu-decay-time", "0");

        await using var later = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal(":55", await later.ExecuteAsync("OBJECT FREQ key"));
    }

    /// <summary>
    /// Starts a server with the specified eviction policy. For <c>allkeys-random</c>, the server runs in its own process so that managed
    /// memory is counted too.
    /// </summary>
    private static Task<RaftNodeProcess> StartAsync(string policy, params string[] settings)
    {
        string[] arguments = ["--maxmemory", $"{LimitBytes}", "--maxmemory-policy", policy, .. settings];
        return policy == "allkeys-random" ? RaftNodeProcess.StartAsync(arguments) : InProcess.StartAsync(arguments);
    }
}
