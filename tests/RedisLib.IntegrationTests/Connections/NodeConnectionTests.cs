using RedisLib.Connections;
using RedisLib.Resp;
using TestServers;

namespace RedisLib.IntegrationTests.Connections;

public sealed class NodeConnectionTests
{
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMilliseconds(400);

    [Fact]
    public async Task Speaks_RESP3_and_runs_commands()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = await ConnectAsync(server);

        Assert.Equal("OK", (await connection.ExecuteAsync(RedisCommand.Create("SET", "key", "value"))).AsString());
        Assert.Equal("value", (await connection.ExecuteAsync(RedisCommand.Create("GET", "key"))).AsString());
        Assert.Equal(RespVersion.Resp3, connection.Protocol);
    }

    [Theory]
    [InlineData("::1")]
    [InlineData("localhost")]
    public async Task Reaches_a_server_by_an_IPv6_address_and_by_a_name(string host)
    {
        await using var server = await RedisProcess.StartAsync("bind 127.0.0.1 ::1");
        await using var connection = new NodeConnection(
            new NodeConnectionOptions { Endpoint = new RedisEndpoint(host, server.Endpoint.Port) });
        await connection.WaitUntilConnectedAsync();

        Assert.Equal("PONG", (await connection.ExecuteAsync(Ping)).AsString());
    }

    [Fact]
    public async Task Five_hundred_callers_each_get_their_own_replies()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = await ConnectAsync(server);

        await Task.WhenAll(Enumerable.Range(0, 500).Select(caller => Task.Run(async () =>
        {
            for (var iteration = 0; iteration < 50; iteration++)
            {
                var text = $"{caller}:{iteration}";
                Assert.Equal(text, (await connection.ExecuteAsync(RedisCommand.Create("ECHO", text))).AsString());
            }
        })));
    }

    [Fact]
    public async Task SendAsync_returns_an_error_reply_and_ExecuteAsync_throws()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = await ConnectAsync(server);
        var command = RedisCommand.Create("NONSENSE");

        Assert.Equal("ERR", (await connection.SendAsync(command)).ErrorCode);
        var exception = await Assert.ThrowsAsync<RedisServerException>(async () => await connection.ExecuteAsync(command));

        Assert.Equal("ERR", exception.Code);
        Assert.Equal(server.Endpoint, exception.Endpoint);
    }

    [Fact]
    public async Task A_batch_is_not_interleaved_with_other_commands()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = await ConnectAsync(server);

        var batches = await Task.WhenAll(Enumerable.Range(0, 50).Select(i => connection.SendBatchAsync(
            [RedisCommand.Create("MULTI"), RedisCommand.Create("INCR", "n"), RedisCommand.Create("INCR", "n"), RedisCommand.Create("EXEC")])
                .AsTask()));

        Assert.All(batches, replies =>
        {
            var results = replies[3].AsArray();
            Assert.Equal(results[0].AsInt64() + 1, results[1].AsInt64());
        });
        Assert.Equal(100, (await connection.ExecuteAsync(RedisCommand.Create("GET", "n"))).AsInt64());
    }

    [Fact]
    public async Task Canceling_a_call_returns_immediately_and_keeps_later_replies_in_order()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = await ConnectAsync(server);
        using var cancellation = new CancellationTokenSource();

        var sleep = connection.SendAsync(RedisCommand.Create("DEBUG", "SLEEP", 0.5), cancellation.Token).AsTask();
        var echo = connection.SendAsync(RedisCommand.Create("ECHO", "mine")).AsTask();
        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sleep);
        Assert.False(echo.IsCompleted);
        Assert.Equal("mine", (await echo).AsString());
    }

    [Fact]
    public async Task A_paused_server_is_detected_by_the_command_timeout_and_used_again_after_it_resumes()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = await ConnectAsync(
            server, options => options with { CommandTimeout = ShortTimeout, ConnectTimeout = ShortTimeout });

        server.Pause();
        var exception = await Assert.ThrowsAsync<RedisConnectionException>(async () => await connection.SendAsync(Ping));

        Assert.True(exception.MayHaveBeenApplied);
        Assert.Contains("(CommandTimeout)", exception.Message, StringComparison.Ordinal);
        await Eventually.Is(() => !connection.IsConnected);

        server.Resume();
        await Eventually.Is(() => connection.IsConnected);
        Assert.Equal("PONG", (await connection.ExecuteAsync(Ping)).AsString());
    }

    [Fact]
    public async Task The_heartbeat_detects_a_paused_server_on_an_idle_connection()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = await ConnectAsync(
            server,
            options => options with { CommandTimeout = ShortTimeout, HeartbeatInterval = ShortTimeout, ConnectTimeout = ShortTimeout });

        server.Pause();

        await Eventually.Is(() => !connection.IsConnected);
    }

    [Fact]
    public async Task Killing_the_server_fails_pending_commands_and_the_client_reconnects_after_a_restart()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = await ConnectAsync(server);
        var inFlight = connection.SendAsync(RedisCommand.Create("DEBUG", "SLEEP", 5)).AsTask();

        await server.KillAsync();
        var broken = await Assert.ThrowsAsync<RedisConnectionException>(() => inFlight);
        Assert.True(broken.MayHaveBeenApplied);
        await Eventually.Is(() => !connection.IsConnected);
        var rejected = await Assert.ThrowsAsync<RedisConnectionException>(async () => await connection.SendAsync(Ping));
        Assert.False(rejected.MayHaveBeenApplied);

        await server.RestartAsync();
        await Eventually.Is(() => connection.IsConnected);
        Assert.Equal("PONG", (await connection.ExecuteAsync(Ping)).AsString());
    }

    [Fact]
    public async Task Drop_fails_pending_commands_and_reconnects()
    {
        await using var server = await RedisProcess.StartAsync();
        var connects = 0;
        await using var connection = await ConnectAsync(
            server, options => options with { StateChanged = (_, state) => Interlocked.Add(ref connects, state.IsConnected ? 1 : 0) });
        var inFlight = connection.SendAsync(RedisCommand.Create("DEBUG", "SLEEP", 0.3)).AsTask();

        connection.Drop("it was demoted");

        var exception = await Assert.ThrowsAsync<RedisConnectionException>(() => inFlight);
        Assert.Contains("it was demoted", exception.Message, StringComparison.Ordinal);
        await Eventually.Is(() => connects == 2);
        Assert.Equal("PONG", (await connection.ExecuteAsync(Ping)).AsString());
    }

    [Fact]
    public async Task Disposing_fails_pending_commands_and_rejects_new_ones()
    {
        await using var server = await RedisProcess.StartAsync();
        var connection = await ConnectAsync(server);
        var inFlight = connection.SendAsync(RedisCommand.Create("DEBUG", "SLEEP", 1)).AsTask();

        await connection.DisposeAsync();

        Assert.True((await Assert.ThrowsAsync<RedisConnectionException>(() => inFlight)).MayHaveBeenApplied);
        var late = await Assert.ThrowsAsync<RedisConnectionException>(async () => await connection.SendAsync(Ping));
        Assert.False(late.MayHaveBeenApplied);
    }

    [Theory]
    [InlineData(null, RespVersion.Resp3, "requires a password, but none is configured")]
    [InlineData("wrong", RespVersion.Resp3, "rejected the user name or password")]
    [InlineData(null, RespVersion.Resp2, "requires a password, but none is configured")]
    [InlineData("wrong", RespVersion.Resp2, "rejected the user name or password")]
    internal async Task A_wrong_or_missing_password_is_reported_immediately(string? password, RespVersion protocol, string reason)
    {
        await using var server = await RedisProcess.StartAsync(new RedisProcessOptions { Password = "right" });
        await using var connection = new NodeConnection(
            new NodeConnectionOptions { Endpoint = server.Endpoint, Password = password, Protocol = protocol });

        var exception = await Assert.ThrowsAsync<RedisConnectionException>(
            () => connection.WaitUntilConnectedAsync().WaitAsync(Eventually.DefaultDeadline));

        Assert.Contains(reason, exception.Message, StringComparison.Ordinal);
        Assert.False(exception.MayHaveBeenApplied);
    }

    [Theory]
    [InlineData(RespVersion.Resp2)]
    [InlineData(RespVersion.Resp3)]
    internal async Task The_password_client_name_and_setup_commands_are_sent_on_every_connect(RespVersion protocol)
    {
        await using var server = await RedisProcess.StartAsync(new RedisProcessOptions { Password = "secret" });
        await using var connection = await ConnectAsync(server, options => options with
        {
            Password = "secret",
            ClientName = "tester",
            Protocol = protocol,
            SetupCommands = [RedisCommand.Create("CLIENT", "NO-EVICT", "on"), RedisCommand.Create("SELECT", 3)],
        });

        connection.Drop("to connect again");
        await Eventually.Is(() => connection.IsConnected);
        var info = (await connection.ExecuteAsync(RedisCommand.Create("CLIENT", "INFO"))).AsString();

        Assert.Contains("name=tester", info, StringComparison.Ordinal);
        Assert.Contains("db=3", info, StringComparison.Ordinal);
        Assert.Equal(protocol, connection.Protocol);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_64_MB_value_round_trips_alongside_a_small_command()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = await ConnectAsync(server);
        var value = new byte[64 * 1024 * 1024];
        new Random(1).NextBytes(value);

        var set = connection.ExecuteAsync(RedisCommand.Create("SET", "big", value)).AsTask();
        var ping = connection.ExecuteAsync(Ping).AsTask();
        await Task.WhenAll(set, ping);
        var read = (await connection.ExecuteAsync(RedisCommand.Create("GET", "big"))).AsBytes();

        Assert.True(value.AsSpan().SequenceEqual(read));
    }

    [Fact]
    public async Task Sending_does_not_block_the_caller_if_the_server_stops_reading()
    {
        await using var server = await RedisProcess.StartAsync();

        // Use a long timeout so that a blocked sender stays blocked until the test drops the connection.
        await using var connection = await ConnectAsync(server, options => options with { CommandTimeout = TimeSpan.FromMinutes(10) });
        var value = new byte[16 * 1024 * 1024];
        server.Pause();

        var sends = await Task.Run(() =>
            Enumerable.Range(0, 3).Select(_ => connection.SendAsync(RedisCommand.Create("SET", "big", value)).AsTask()).ToList())
            .WaitAsync(Eventually.DefaultDeadline);

        connection.Drop("all senders are free");
        var failures = await Task.WhenAll(sends.Select(send => Assert.ThrowsAsync<RedisConnectionException>(() => send)));
        Assert.Contains(failures, failure => !failure.MayHaveBeenApplied);
    }

    [Theory]
    [InlineData(RespVersion.Resp2)]
    [InlineData(RespVersion.Resp3)]
    internal async Task Messages_of_a_subscription_go_to_the_push_handler_and_replies_to_their_callers(RespVersion protocol)
    {
        await using var server = await RedisProcess.StartAsync();
        var messages = System.Threading.Channels.Channel.CreateBounded<RespValue>(100);
        await using var subscriber = await ConnectAsync(server, options => options with
        {
            Protocol = protocol,
            SetupCommands = [RedisCommand.Create("SUBSCRIBE", "one", "two")],
            PushHandler = message => messages.Writer.TryWrite(message),
        });
        await using var publisher = await ConnectAsync(server);

        var confirmation = await subscriber.ExecuteAsync(RedisCommand.Create("PSUBSCRIBE", "thr*", "fou*"));
        foreach (var channel in new[] { "one", "two", "three" })
        {
            Assert.Equal(1, (await publisher.ExecuteAsync(RedisCommand.Create("PUBLISH", channel, "hello"))).AsInt64());
        }

        Assert.Equal(2, confirmation.AsArray().Count);
        Assert.Equal("message one hello", await NextAsync(messages));
        Assert.Equal("message two hello", await NextAsync(messages));
        Assert.Equal("pmessage thr* three hello", await NextAsync(messages));
        var unsubscribed = await subscriber.ExecuteAsync(RedisCommand.Create("UNSUBSCRIBE", "one"));
        Assert.Equal("unsubscribe", unsubscribed.AsArray()[0].AsString());
        Assert.False((await subscriber.ExecuteAsync(Ping)).IsError);
    }

    [Fact]
    public async Task Callers_wait_when_the_pending_command_limit_is_reached()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = await ConnectAsync(server, options => options with { MaxPendingCommands = 4 });

        var sleep = connection.ExecuteAsync(RedisCommand.Create("DEBUG", "SLEEP", 0.2)).AsTask();
        var echoes = Enumerable.Range(0, 100).Select(i => connection.ExecuteAsync(RedisCommand.Create("ECHO", i)).AsTask()).ToList();

        Assert.InRange(connection.PendingCommands, 1, 4);
        await sleep;
        Assert.Equal(Enumerable.Range(0, 100).Select(i => (long)i), (await Task.WhenAll(echoes)).Select(reply => reply.AsInt64()));
    }

    [Fact]
    public async Task A_command_that_times_out_waiting_for_a_free_slot_is_reported_as_not_applied()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = await ConnectAsync(
            server, options => options with { MaxPendingCommands = 1, CommandTimeout = ShortTimeout });
        server.Pause();
        var inFlight = connection.SendAsync(Ping).AsTask();

        var waiting = await Assert.ThrowsAsync<RedisConnectionException>(async () => await connection.SendAsync(Ping));

        Assert.False(waiting.MayHaveBeenApplied);
        Assert.True((await Assert.ThrowsAsync<RedisConnectionException>(() => inFlight)).MayHaveBeenApplied);
    }

    [Fact]
    public async Task A_continuation_that_blocks_the_reader_thread_does_not_stall_the_connection()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = await ConnectAsync(server);

        // The continuation of a single reply runs on the reader thread. Block that thread on another reply, which it would normally read
        // itself.
        var blocked = Task.Run(async () =>
        {
            await connection.ExecuteAsync(RedisCommand.Create("DEBUG", "SLEEP", 0.05));
            Assert.StartsWith("redis", Thread.CurrentThread.Name, StringComparison.Ordinal);
            return connection.ExecuteAsync(Ping).AsTask().GetAwaiter().GetResult().AsString();
        });

        Assert.Equal("PONG", await blocked.WaitAsync(Eventually.DefaultDeadline));
        Assert.Equal("PONG", (await connection.ExecuteAsync(Ping)).AsString());
    }

    private static RedisCommand Ping { get; } = RedisCommand.Create("PING");

    private static async Task<NodeConnection> ConnectAsync(
        RedisProcess server, Func<NodeConnectionOptions, NodeConnectionOptions>? change = null)
    {
        var options = new NodeConnectionOptions { Endpoint = server.Endpoint };
        var connection = new NodeConnection(change?.Invoke(options) ?? options);
        await connection.WaitUntilConnectedAsync();
        return connection;
    }

    private static async Task<string> NextAsync(System.Threading.Channels.Channel<RespValue> messages)
    {
        var message = await messages.Reader.ReadAsync().AsTask().WaitAsync(Eventually.DefaultDeadline);
        return string.Join(' ', message.AsArray().Select(part => part.AsString()));
    }
}
