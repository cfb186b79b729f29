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
    public async Task Writes_go_on_at_the_limit_and_other_keys_make_room(string policy)
    {
        await using var server = await StartAsync(policy);
        await using var client = await TextClient.ConnectAsync(server.Endpoint);

        Assert.Empty(await client.FillAsync("SETEX key:{0} 10000 {1}", 0, Keys));

        await Eventually.Is(async () => await client.FigureAsync("used_memory") < LimitBytes + Slack);
        var left = await client.CountAsync();
        Assert.Equal(Keys - left, await client.FigureAsync("evicted_keys"));
        Assert.InRange(left * (long)Filling.ValueBytes, LimitBytes / 2, LimitBytes);
        Assert.Contains($"maxmemory_policy:{policy}", await client.TextAsync("INFO memory"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_write_is_refused_where_no_key_may_make_room()
    {
        await using var server = await StartAsync("volatile-lru");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Empty(await client.FillAsync("SETEX expires:{0} 10000 {1}", 0, 1000));

        var errors = await client.FillAsync("SET stays:{0} {1}", 0, Keys);

        Assert.All(errors, error => Assert.Equal("-OOM command not allowed when used memory > 'maxmemory'.", error));
        Assert.Equal(Keys - errors.Count, await client.CountAsync());
        Assert.Equal(1000, await client.FigureAsync("evicted_keys"));
        Assert.NotEqual(0, await client.FigureAsync("current_eviction_exceeded_time"));
    }

    [Fact]
    public async Task Large_values_that_another_thread_gives_back_take_no_others_with_them()
    {
        const int ValueBytes = 1 << 20;
        await using var server = await StartAsync("allkeys-lru");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);

        for (var number = 0; number < 200; number++)
        {
            Assert.Equal($":{ValueBytes}", await client.AskAsync($"SETRANGE key:{number} {ValueBytes - 1} x"));
            Assert.InRange(await client.CountAsync(), Math.Min(number + 1, LimitBytes / ValueBytes * 2 / 3), LimitBytes / ValueBytes);
        }
    }

    [Fact]
    public async Task A_lower_limit_is_reached_though_nobody_asks_for_anything()
    {
        const int LinesOfMessage = 7;
        await using var server = await StartAsync("allkeys-random", "--notify-keyspace-events", "Ee");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await using var subscriber = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Empty(await client.FillAsync("SET key:{0} {1}", 0, 30_000));
        Assert.Equal("*3", await subscriber.AskAsync("SUBSCRIBE __keyevent@0__:evicted"));

        Assert.Equal("+OK", await client.AskAsync($"CONFIG SET maxmemory {LimitBytes / 2}"));

        for (var line = 0; line < 5000 * LinesOfMessage; line++)
        {
            Assert.NotNull(await subscriber.LineAsync());
        }

        await Eventually.Is(async () => await client.FigureAsync("used_memory") <= LimitBytes / 2);
        Assert.InRange(await client.CountAsync(), 10_000, 25_000);
    }

    [Fact]
    public async Task A_key_that_makes_room_is_published_and_counts_as_changed()
    {
        await using var server = await StartAsync("allkeys-lru", "--notify-keyspace-events", "Ee");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await using var watcher = await TextClient.ConnectAsync(server.Endpoint);
        await using var subscriber = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+OK", await client.AskAsync("SET first 1"));
        Assert.Equal("+OK", await watcher.AskAsync("WATCH first"));
        Assert.Equal("*3", await subscriber.AskAsync("SUBSCRIBE __keyevent@0__:evicted"));

        var number = 0;
        while (await client.AskAsync("EXISTS first") == ":1")
        {
            Assert.Empty(await client.FillAsync("SET key:{0} {1}", number, 10_000));
            number += 10_000;
        }

        Assert.Equal("+OK", await watcher.AskAsync("MULTI"));
        Assert.Equal("+QUEUED", await watcher.AskAsync("PING"));
        Assert.Equal("*-1", await watcher.AskAsync("EXEC"));
        while (await subscriber.LineAsync() is var line && line != "first")
        {
            Assert.NotNull(line);
        }
    }

    [Fact]
    public async Task The_append_only_file_has_what_is_left()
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
    public async Task A_script_writes_all_that_it_has_to_and_finds_it_again()
    {
        const string Script = "for i = 1, 2000 do redis.call('SET', ARGV[1] .. i, string.rep('x', 400)) end return redis.call('EXISTS', ARGV[1] .. 1, ARGV[1] .. 2000)";
        await using var server = await StartAsync("allkeys-random");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);

        for (var round = 0; round < 100; round++)
        {
            Assert.Equal(":2", await client.AskAsync($"EVAL \"{Script}\" 0 {round}:"));
        }

        Assert.NotEqual(0, await client.FigureAsync("evicted_keys"));
    }

    [Fact]
    public async Task A_snapshot_keeps_how_keys_are_used()
    {
        await using var server = await StartAsync("allkeys-lfu");
        await using (var client = await TextClient.ConnectAsync(server.Endpoint))
        {
            Assert.Equal("+OK", await client.AskAsync("CONFIG SET lfu-log-factor 0 lfu-decay-time 0"));
            Assert.Equal("+OK", await client.AskAsync("SET key value"));
            for (var use = 0; use < 50; use++)
            {
                Assert.Equal(":1", await client.AskAsync("TOUCH key"));
            }

            Assert.Equal(":55", await client.AskAsync("OBJECT FREQ key"));
            Assert.Equal("+OK", await client.AskAsync("SAVE"));
        }

        await server.RestartAsync("--maxmemory-policy", "volatile-lfu", "--lfu-decay-time", "0");

        await using var later = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal(":55", await later.AskAsync("OBJECT FREQ key"));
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
