using Resilience.Tests.Caches;
using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Connections;

public sealed class DemotionTests
{
    [Fact]
    [Trait("Duration", "Long")]
    public Task A_writer_follows_an_address_that_moves_late() => Task.WhenAll(
        FollowAsync(ClientKind.Aspire, startsDemoted: false),
        FollowAsync(ClientKind.BeforeBuild, startsDemoted: false),
        FollowAsync(ClientKind.Aspire, startsDemoted: true),
        FollowAsync(ClientKind.BeforeBuild, startsDemoted: true),
        FollowAsync(ClientKind.Keyed, startsDemoted: false, "user default on nopass ~* &* +@all -quit -info -config -hello"));

    [Fact]
    public async Task A_keyspace_listener_can_configure_the_new_primary_when_its_connection_is_restored()
    {
        await using var first = await RedisProcess.StartAsync("notify-keyspace-events E$");
        await using var second = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(first.Endpoint);
        await using var app = await ClientApp.ConnectAsync($"{proxy.Address},allowAdmin=true");
        var events = await app.Client.GetSubscriber().SubscribeAsync(RedisChannel.Literal("__keyevent@0__:set"));
        app.Client.ConnectionRestored += (_, restored) =>
            app.Client.GetServer(restored.EndPoint!).ConfigSet("notify-keyspace-events", "E$", CommandFlags.FireAndForget);

        proxy.Target = second.Endpoint;
        await first.RunAsync($"REPLICAOF 127.0.0.1 {FreePorts.Next()}");

        await Eventually.Is(async () =>
        {
            await second.RunAsync("SET key value");
            return events.TryRead(out _);
        });
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Connections_recover_and_no_command_is_repeated()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var replica = await RedisProcess.StartAsync($"replicaof 127.0.0.1 {server.Endpoint.Port}");
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync(proxy.Address);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        var writes = new List<Task>();
        var writer = Task.Run(async () =>
        {
            while (await timer.WaitForNextTickAsync())
            {
                writes.Add(AppendAsync(writes.Count));
            }
        });

        proxy.DropReplies();
        await app.WritesAsync();
        proxy.Target = replica.Endpoint;
        proxy.ResetAll();
        await app.LogsAsync("is a replica");
        proxy.Target = server.Endpoint;
        await app.WritesAsync();
        timer.Dispose();
        await writer;
        await Task.WhenAll(writes).ContinueWith(_ => { }, TaskScheduler.Default);

        var stored = (await ClientApp.SendAsync(server, "LRANGE list 0 -1")).Split(' ').Select(int.Parse).ToArray();
        Assert.Distinct(stored);
        Assert.Contains(stored, number => !writes[number].IsCompletedSuccessfully);
        Assert.Empty(Enumerable.Range(0, writes.Count).Where(number => writes[number].IsCompletedSuccessfully).Except(stored));

        async Task AppendAsync(int number) => await app.Database.ListRightPushAsync("list", number);
    }

    [Fact]
    public async Task A_reader_stays_connected_to_a_demoted_server()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var next = await RedisProcess.StartAsync("repl-diskless-sync-delay 60");
        await using var app = await ClientApp.ConnectAsync(server.Endpoint.ToString());
        await ClientApp.SendAsync(server, $"REPLICAOF 127.0.0.1 {next.Endpoint.Port}");
        await app.Client.ConfigureAsync();
        var operations = app.Client.OperationCount;

        await Eventually.Is(() => app.Client.OperationCount > operations + 6);

        Assert.Equal(1, app.Client.GetCounters().Interactive.SocketCount);
    }

    [Theory]
    [InlineData("")]
    [InlineData("user default on nopass ~* &* +@all -@dangerous")]
    public async Task A_backplane_leaves_a_demoted_primary_without_a_failed_command(string config)
    {
        await using var next = await RedisProcess.StartAsync();
        await using var server = await RedisProcess.StartAsync(config, "user admin on >secret +@all");
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var older = await ClientApp.ConnectAsync(proxy.Address, ClientKind.BeforeBuild);
        await using var admin = await ConnectionMultiplexer.ConnectAsync($"{server.Endpoint},user=admin,password=secret,allowAdmin=true");
        await admin.GetServers()[0].ExecuteAsync("REPLICAOF", "127.0.0.1", next.Endpoint.Port);
        await older.LogsAsync("is a replica");

        proxy.Target = next.Endpoint;
        await using var newer = await ClientApp.ConnectAsync(proxy.Address);
        var channel = RedisChannel.Literal("news");
        await newer.Client.GetSubscriber().SubscribeAsync(channel);

        // Publish until the newer instance receives a message. Any command that fails during the move fails the test.
        using var deadline = new CancellationTokenSource(Eventually.DefaultDeadline);
        while (await older.Database.PublishAsync(channel, "item") == 0)
        {
            deadline.Token.ThrowIfCancellationRequested();
        }
    }

    private static async Task FollowAsync(ClientKind kind, bool startsDemoted, params string[] config)
    {
        await using var next = await RedisProcess.StartAsync("repl-diskless-sync-delay 0");
        var demote = $"replicaof 127.0.0.1 {next.Endpoint.Port}";
        await using var server = await RedisProcess.StartAsync(startsDemoted ? [demote] : config);
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync(proxy.Address, kind);
        var receives = await app.SubscribeAsync();
        var accepted = proxy.Accepted;

        await ClientApp.SendAsync(server, demote);
        var writing = app.WritesAsync();
        await Eventually.Is(() => proxy.Accepted >= accepted + 2);
        proxy.Target = next.Endpoint;

        await writing;

        // Replication would otherwise deliver messages to a subscription that hasn't moved.
        await ClientApp.SendAsync(server, "REPLICAOF NO ONE");
        await receives();
    }
}
