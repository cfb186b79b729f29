using System.Globalization;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using RedisLib;
using RedisTopologies.Testing;
using StackExchange.Redis;
using TestServers;

namespace Testing.Tests;

public sealed class RaftNodeServerTests
{
    [Fact]
    public async Task A_key_expires_when_the_test_advances_the_clock()
    {
        var clock = new FakeTimeProvider();
        await using var redis = await RaftNodeServer.StartAsync(new() { Clock = clock });
        await using var client = await ConnectionMultiplexer.ConnectAsync(redis.ConnectionString);
        await client.GetDatabase().StringSetAsync("session", "ada", TimeSpan.FromHours(1));
        clock.Advance(TimeSpan.FromMinutes(59));
        Assert.Equal(TimeSpan.FromMinutes(1), await client.GetDatabase().KeyTimeToLiveAsync("session"));
        clock.Advance(TimeSpan.FromMinutes(1));
        Assert.False(await client.GetDatabase().KeyExistsAsync("session"));
        Assert.Equal($"{clock.GetUtcNow().ToUnixTimeSeconds()}", (await redis.AskAsync("TIME")).AsArray()[0].AsString());
    }

    [Fact]
    public async Task A_blocking_command_times_out_when_the_test_advances_the_clock()
    {
        var clock = new FakeTimeProvider();
        await using var redis = await RaftNodeServer.StartAsync(new() { Clock = clock });
        var (shortWait, longWait) = (redis.AskAsync("BLPOP", "jobs", "0.001"), redis.AskAsync("BLPOP", "jobs", "3600"));
        await redis.WaitUntilBlockedAsync(2);

        clock.Advance(TimeSpan.FromMinutes(59));
        Assert.True((await shortWait).IsNull);
        await redis.WaitUntilBlockedAsync();
        clock.Advance(TimeSpan.FromMinutes(1));
        Assert.True((await longWait).IsNull);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Both_clients_connect_over_TCP_or_a_Unix_socket_across_a_restart(bool hasPort)
    {
        await using var redis = await RaftNodeServer.StartAsync(
            new() { HasPort = hasPort, Settings = ["requirepass sésame", "appendonly yes"] });
        var address = redis.ConnectionString;
        await using var own = RedisConnection.Create(RedisConnectionString.Parse(RedisMode.MasterReplica, address));
        await own.WriteAsync("key", "value"u8.ToArray());

        await redis.RestartAsync();

        await using var other = await ConnectionMultiplexer.ConnectAsync(address);
        Assert.Equal("value", await other.GetDatabase().StringGetAsync("key"));
        await Eventually.Is(async () => (await own.ReadAsync("key")).Text == "value");
        Assert.Equal(hasPort, (await redis.AskAsync("CONFIG", "GET", "port")).AsMap()["port"].AsString() != "0");
    }

    [Fact]
    public async Task The_memory_limit_applies_to_each_server_separately()
    {
        await using var small = await RaftNodeServer.StartAsync(new() { Settings = ["maxmemory 1mb"] });
        await using var large = await RaftNodeServer.StartAsync();
        await large.AskAsync("SETRANGE", "key", "2000000", "x");

        await small.AskAsync("SETRANGE", "key", "2000000", "x");

        var exception = await Assert.ThrowsAnyAsync<RedisLib.RedisException>(() => small.AskAsync("SET", "other", "x"));
        Assert.Contains("OOM", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task Concurrent_servers_have_separate_data_statistics_and_lifetimes() => Task.WhenAll(Enumerable.Range(0, 16).Select(async _ =>
    {
        await using var redis = await RaftNodeServer.StartAsync();
        Assert.Equal(1, (await redis.AskAsync("EVAL", "return redis.call('INCR', 'visits')", "0")).AsInt64());
        Assert.Contains("cmdstat_incr:calls=1,", (await redis.AskAsync("INFO", "everything")).AsString(), StringComparison.Ordinal);
        using var client = await SendAsync(redis, "SHUTDOWN\r\n"u8.ToArray());
        await Eventually.Is(() => !redis.IsRunning);
    }));

    [Fact]
    public async Task The_test_culture_does_not_affect_the_server()
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat.NegativeSign = "minus";
        CultureInfo.CurrentCulture = culture;
        await using var redis = await RaftNodeServer.StartAsync();

        Assert.Contains("multi=-1", (await redis.AskAsync("CLIENT", "INFO")).AsString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Disposing_a_busy_server_releases_its_memory_connections_and_directory()
    {
        const string Fill = """
            for i = 1, 600 do
              redis.call('HSET', 'h', i, i) redis.call('ZADD', 'z', i, i) redis.call('SADD', 's', 'm' .. i) redis.call('RPUSH', 'l', i)
              redis.call('XADD', 'x', '*', 'f', i) redis.call('SET', i, i, 'EX', 1000)
            end
            redis.call('RESTORE', 'copy', 0, redis.call('DUMP', 'z')) redis.call('UNLINK', 'z')
            """;
        await using var redis = await RaftNodeServer.StartAsync(new() { Settings = ["appendonly yes", "aof-use-rdb-preamble no"] });
        await redis.AskAsync("EVAL", Fill, "0");
        using var idle = await SendAsync(redis, "PING\r\n"u8.ToArray());
        using var replies = new StreamReader(idle.GetStream());
        Assert.Equal("+PONG", await replies.ReadLineAsync());
        using var busy = await SendAsync(redis, "BGSAVE\r\nDEBUG SLEEP 1000\r\n"u8.ToArray());
        await Eventually.Is(() => Directory.GetFiles(redis.Folder, "*.rdb").Length > 0);

        await redis.DisposeAsync();

        Assert.Equal(0, redis.LeakedBytes);
        Assert.Null(await replies.ReadLineAsync().WaitAsync(Eventually.DefaultDeadline));
        Assert.False(Directory.Exists(redis.Folder));
    }

    [Fact]
    public async Task A_failed_start_reports_the_cause()
    {
        await using var first = await RaftNodeServer.StartAsync();

        Assert.Contains("Settings[0]: maxmemory", await GetStartErrorAsync("maxmemory much"), StringComparison.Ordinal);
        Assert.Contains("cannot listen", await GetStartErrorAsync($"port {first.Endpoint.Port}"), StringComparison.Ordinal);

        static async Task<string> GetStartErrorAsync(string line) =>
            (await Assert.ThrowsAsync<InvalidOperationException>(() => RaftNodeServer.StartAsync(new() { Settings = [line] }))).Message;
    }

    private static async Task<TcpClient> SendAsync(RaftNodeServer server, byte[] requests)
    {
        var client = new TcpClient(server.Endpoint.Host, server.Endpoint.Port);
        await client.GetStream().WriteAsync(requests);
        return client;
    }
}
