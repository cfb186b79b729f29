using System.Diagnostics;
using RedisLib.Administration;
using StackExchange.Redis;
using TestServers;

namespace Hosting.Tests.Drills;

/// <summary>Runs the .NET fixes that a drill prints. The <c>drills</c> suite also runs these tests with other client versions.</summary>
[Trait("Duration", "Long")]
public sealed class PrintedFixTests
{
    private const string RestrictedUser = "user app on >secret ~* &* +@all -@dangerous";
    private const string Restricted = "user=app,password=secret";

    /// <summary>The duration of a stall, which exceeds the client's default timeout.</summary>
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(7);

    /// <summary>The time in which the fix checks the servers at least twice.</summary>
    private static readonly TimeSpan TwoChecks = TimeSpan.FromSeconds(4.5);

    /// <summary>The time that a Sentinel failover can take on a busy machine.</summary>
    private static readonly TimeSpan FailoverTimeout = TimeSpan.FromSeconds(60);

    // The cases of a test run concurrently, because they mostly wait.
    [Fact]
    [Trait("Tier", "Nightly")]
    public Task Writes_resume_if_the_address_moves_late() => Task.WhenAll(
        DemoteAsync(lateSeconds: 1),
        DemoteAsync(lateSeconds: 6),
        DemoteAsync(lateSeconds: 3, Restricted),
        DemoteAsync(lateSeconds: 3, $"{Restricted},protocol=resp3"),
        DemoteAsync(lateSeconds: 3, usesScript: true),
        DemoteAsync(lateSeconds: 3, disconnects: true),
        DemoteAsync(lateSeconds: 3, startsLate: true));

    [Theory]
    [NightlyData(Restricted)]
    [InlineData($"{Restricted},protocol=resp3")]
    public async Task A_client_that_only_publishes_moves_to_the_new_primary(string options)
    {
        await using var old = await RedisProcess.StartAsync(RestrictedUser);
        await using var next = await RedisProcess.StartAsync(RestrictedUser, "repl-diskless-sync-delay 0");
        await using var address = new TcpProxy(old.Endpoint);
        using var publisher = await ConnectWithFixesAsync($"{address.Endpoint},{options}");
        using var subscriber = await ConnectionMultiplexer.ConnectAsync($"{next.Endpoint}");
        var news = await subscriber.GetSubscriber().SubscribeAsync(RedisChannel.Literal("news"));
        await AssertUndisturbedAsync(publisher, db => db.PublishAsync(RedisChannel.Literal("other"), "hi"));

        await SendAsync(old, "REPLICAOF", next.Endpoint.Host, $"{next.Endpoint.Port}");
        address.Target = next.Endpoint;

        await Eventually.Is(async () => await TryAsync(publisher.GetSubscriber().PublishAsync(news.Channel, "hi")) && news.TryRead(out _));
    }

    [Fact]
    public Task No_connection_to_a_healthy_server_or_a_reader_endpoint_is_closed() =>
        Task.WhenAll(UseHealthyServersAsync(""), UseHealthyServersAsync(Restricted), UseSentinelAsync(), UseClusterAsync());

    [Fact]
    [Trait("Tier", "Nightly")]
    public Task Writes_resume_after_a_Sentinel_or_Cluster_failover() =>
        Task.WhenAll(UseSentinelAsync(failsOver: true), UseClusterAsync(failsOver: true));

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task A_stall_closes_no_connection()
    {
        await using var server = await RedisProcess.StartAsync();
        using var redis = await ConnectWithFixesAsync($"{server.Endpoint},allowAdmin=true");
        var id = (long)await redis.GetDatabase().ExecuteAsync("CLIENT", "ID");

        server.Pause();
        await RepeatAsync(Stall, () => TryAsync(redis.GetDatabase().StringIncrementAsync("hits").WaitAsync(Stall / 10)));
        server.Resume();

        await AssertUndisturbedAsync(redis, db => db.StringIncrementAsync("hits"));
        Assert.Equal(id, (long)await redis.GetDatabase().ExecuteAsync("CLIENT", "ID"));
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task The_checks_end_when_the_multiplexer_is_disposed()
    {
        await using var server = await RedisProcess.StartAsync();
        var redis = await ConnectionMultiplexer.ConnectAsync($"{server.Endpoint}");
        var checks = redis.QuitOnReadOnlyAsync();

        await redis.DisposeAsync();

        await checks.WaitAsync(Eventually.DefaultDeadline);
    }

    [Theory]
    [InlineData("password=wrong")]
    [InlineData("abortConnect=false")]
    public async Task Startup_fails_if_Redis_rejects_the_credentials(string options)
    {
        await using var server = await RedisProcess.StartAsync();
        await SendAsync(server, "CONFIG", "SET", "requirepass", "right");

        await Assert.ThrowsAsync<RedisConnectionException>(
            () => RedisStartup.WaitForRedisAsync($"{server.Endpoint},{options}").WaitAsync(Eventually.DefaultDeadline));
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task Startup_waits_until_Redis_is_back()
    {
        await using var server = await RedisProcess.StartAsync(RestrictedUser);
        await server.KillAsync();

        var waiting = RedisStartup.WaitForRedisAsync($"{server.Endpoint},{Restricted},abortConnect=false,connectTimeout=500");

        await Assert.ThrowsAsync<TimeoutException>(() => waiting.WaitAsync(TwoChecks));
        await server.RestartAsync();
        await waiting.WaitAsync(Eventually.DefaultDeadline);
    }

    [Fact]
    public async Task Concurrent_consumers_create_a_missing_group_and_read_each_entry_once()
    {
        await using var server = await RedisProcess.StartAsync(RestrictedUser);
        using var redis = await ConnectionMultiplexer.ConnectAsync($"{server.Endpoint},{Restricted}");
        var db = redis.GetDatabase();
        Assert.Empty(await ReadAsync(db));
        await db.KeyDeleteAsync("orders");
        await db.StreamAddAsync("orders", "id", 1);

        var batches = await Task.WhenAll(ReadAsync(db), ReadAsync(db), ReadAsync(db));

        Assert.Single(batches.SelectMany(batch => batch));
        Assert.Empty(await ReadAsync(db));
        await db.StringSetAsync("orders", "not a stream");
        await Assert.ThrowsAsync<RedisServerException>(() => ReadAsync(db));
    }

    private static async Task DemoteAsync(
        int lateSeconds, string options = "", bool usesScript = false, bool startsLate = false, bool disconnects = false)
    {
        await using var old = await RedisProcess.StartAsync(RestrictedUser);
        await using var next = await RedisProcess.StartAsync(RestrictedUser, "repl-diskless-sync-delay 0");
        await using var address = new TcpProxy(old.Endpoint);
        Task ReplicateAsync() => SendAsync(old, "REPLICAOF", next.Endpoint.Host, $"{next.Endpoint.Port}");
        await (startsLate ? ReplicateAsync() : Task.CompletedTask);
        using var redis = await ConnectWithFixesAsync($"{address.Endpoint},{options}", expectPrimary: startsLate);
        var news = await redis.GetSubscriber().SubscribeAsync(RedisChannel.Literal("news"));
        var db = redis.GetDatabase();
        Task<bool> WriteAsync() =>
            TryAsync(usesScript ? db.ScriptEvaluateAsync("return redis.call('INCR', KEYS[1])", ["hits"]) : db.StringIncrementAsync("hits"));

        await ReplicateAsync();
        if (disconnects)
        {
            address.ResetAll();
        }

        await RepeatAsync(TimeSpan.FromSeconds(lateSeconds), async () => Assert.False(await WriteAsync()));
        address.Target = next.Endpoint;

        var name = (lateSeconds, options, usesScript, startsLate, disconnects);
        await Eventually.Is(WriteAsync, expression: $"a write in {name}");
        await Eventually.Is(
            async () => await TryAsync(db.PublishAsync(news.Channel, "hello")) && news.TryRead(out _), expression: $"a message in {name}");
        await AssertUndisturbedAsync(redis, async _ => Assert.True(await WriteAsync()));
    }

    private static async Task UseHealthyServersAsync(string options)
    {
        await using var servers = await MasterReplicaServers.StartAsync(1, configLines: [RestrictedUser]);
        await FormAsync(servers);
        using var writer = await ConnectWithFixesAsync($"{servers.DataNodes[0].Endpoint},{options}");
        using var reader = await ConnectWithFixesAsync($"{servers.DataNodes[1].Endpoint},{options}");
        await writer.GetSubscriber().SubscribeAsync(RedisChannel.Literal("news"));

        await Task.WhenAll(AssertUndisturbedAsync(writer, ReadAsync), AssertUndisturbedAsync(reader, db => db.StringGetAsync("hits")));
    }

    private static async Task UseSentinelAsync(bool failsOver = false)
    {
        await using var servers = await SentinelServers.StartAsync(replicas: 1);
        await UseTopologyAsync(servers, $"{servers.Sentinels[0].Endpoint},serviceName={SentinelServers.ServiceName}", failsOver);
    }

    private static async Task UseClusterAsync(bool failsOver = false)
    {
        await using var servers = await ClusterServers.StartAsync();
        await UseTopologyAsync(servers, $"{servers.DataNodes[0].Endpoint}", failsOver);
    }

    private static async Task UseTopologyAsync(ServerGroup servers, string connectionString, bool failsOver)
    {
        await FormAsync(servers);
        await RedisStartup.WaitForRedisAsync(connectionString).WaitAsync(Eventually.DefaultDeadline);
        using var redis = await ConnectWithFixesAsync(connectionString);
        if (failsOver)
        {
            var db = redis.GetDatabase();
            var old = await db.IdentifyEndpointAsync("orders");
            await Eventually.Is(
                async () => servers.Sentinels is [var sentinel, ..]
                    ? await SendAsync(sentinel, "SENTINEL", "FAILOVER", SentinelServers.ServiceName)
                    : (await Task.WhenAll(servers.DataNodes.Skip(3).Select(node => SendAsync(node, "CLUSTER", "FAILOVER")))).All(ok => ok),
                FailoverTimeout);
            await Eventually.Is(
                async () => await TryAsync(ReadAsync(db)) && !Equals(old, await db.IdentifyEndpointAsync("orders")), FailoverTimeout);

            // Sentinel disconnects the old primary's clients some seconds later, so wait for a period without a disconnection.
            await Eventually.Is(() => TryAsync(AssertUndisturbedAsync(redis, ReadAsync)), FailoverTimeout);
        }
        else
        {
            await AssertUndisturbedAsync(redis, ReadAsync);
        }
    }

    private static async Task FormAsync(ServerGroup servers)
    {
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
    }

    private static async Task<ConnectionMultiplexer> ConnectWithFixesAsync(string connectionString, bool expectPrimary = false)
    {
        var redis = await ConnectionMultiplexer.ConnectAsync($"{connectionString},abortConnect=false,keepAlive=10");
        await Eventually.Is(() => redis.IsConnected);
        _ = redis.QuitOnReadOnlyAsync(expectPrimary);
        return redis;
    }

    private static async Task AssertUndisturbedAsync(ConnectionMultiplexer redis, Func<IDatabase, Task> work)
    {
        var disconnections = 0;
        redis.ConnectionFailed += (_, _) => Interlocked.Increment(ref disconnections);
        await RepeatAsync(TwoChecks, () => work(redis.GetDatabase()));
        Assert.Equal(0, disconnections);
    }

    private static Task<StreamEntry[]> ReadAsync(IDatabase db) => db.ReadOrCreateGroupAsync("orders", "billing", "worker", count: 10);

    private static async Task<bool> SendAsync(RedisProcess server, params string[] command) =>
        (await Tool.RunAsync("redis-cli", ["-p", $"{server.Endpoint.Port}", .. command])).StartsWith("OK", StringComparison.Ordinal);

    private static async Task<bool> TryAsync(Task work) => await Record.ExceptionAsync(() => work) is null;

    /// <summary>Generates traffic at 20 requests per second.</summary>
    private static async Task RepeatAsync(TimeSpan duration, Func<Task> work)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1) / 20);
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < duration; await timer.WaitForNextTickAsync())
        {
            await work();
        }
    }
}
