using System.Net;
using System.Net.Sockets;
using RedisLib.Connections;
using RedisLib.Resp;
using TestServers;

namespace RedisLib.Tests.Connections;

public sealed class NodeConnectionTests
{
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// A connect timeout that is long enough for the first attempt on a busy machine. Tests that expect the connection to fail wait for the
    /// full timeout.
    /// </summary>
    private static readonly TimeSpan LongTimeout = TimeSpan.FromSeconds(3);

    private static RedisCommand Get { get; } = RedisCommand.Create("GET", "k");

    [Fact]
    public async Task The_client_falls_back_to_RESP2_if_the_server_lacks_HELLO()
    {
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.ReadAsync("SETNAME\r\n$2\r\nme\r\n");
            await session.WriteAsync("-ERR unknown command 'HELLO'\r\n");
            Assert.Contains("AUTH\r\n$6\r\nsecret", await session.ReadAsync("secret\r\n"), StringComparison.Ordinal);
            await session.WriteAsync("+OK\r\n");
            await session.ReadAsync("SETNAME\r\n$2\r\nme\r\n");
            await session.WriteAsync("+OK\r\n");
            await session.ReadAsync("PING\r\n");
            await session.WriteAsync("+PONG\r\n");
            await session.ReadAsync("k\r\n");
            await session.WriteAsync("$-1\r\n");
            await session.HoldOpenAsync();
        });
        await using var connection = Connect(peer, options => options with { Password = "secret", ClientName = "me" });

        await connection.WaitUntilConnectedAsync();

        Assert.Equal(RespVersion.Resp2, connection.Protocol);
        Assert.True((await connection.ExecuteAsync(Get)).IsNull);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_disconnect_during_or_soon_after_the_handshake_is_retried_with_backoff(bool isAfterHandshake)
    {
        await using var peer = new ScriptedPeer(session => session.Number switch
        {
            < 4 when isAfterHandshake => session.AcceptHelloAsync(),
            < 4 => Task.CompletedTask,
            _ => ServeAsync(session),
        });
        await using var connection = Connect(peer);
        var start = TimeProvider.System.GetTimestamp();

        await Eventually.Is(() => peer.Accepted == 4 && connection.IsConnected);

        Assert.True(TimeProvider.System.GetElapsedTime(start) >= (BackOff.MinDelay + (BackOff.MinDelay * 2) + (BackOff.MinDelay * 4)) / 2);
    }

    [Fact]
    public async Task A_handshake_error_is_reported_to_waiting_callers()
    {
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.WriteAsync("-ERR max number of clients reached\r\n");
            await session.HoldOpenAsync();
        });
        await using var connection = Connect(peer, options => options with { ConnectTimeout = LongTimeout });

        var exception = await Assert.ThrowsAsync<RedisConnectionException>(() => connection.WaitUntilConnectedAsync());

        Assert.Contains("max number of clients reached", exception.Message, StringComparison.Ordinal);
        Assert.False(exception.MayHaveBeenApplied);
    }

    [Fact]
    public async Task A_rejected_setup_command_fails_the_connection_attempt_with_the_server_error()
    {
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.AcceptHelloAsync();
            await session.ReadAsync("READONLY\r\n");
            await session.WriteAsync("-ERR This instance has cluster support disabled\r\n");
            await session.HoldOpenAsync();
        });
        await using var connection = Connect(
            peer, options => options with { ConnectTimeout = LongTimeout, SetupCommands = [RedisCommand.Create("READONLY")] });

        var exception = await Assert.ThrowsAsync<RedisConnectionException>(() => connection.WaitUntilConnectedAsync());

        Assert.Contains("cluster support disabled", exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("-ERR unknown command 'RAFT.READS', with args beginning with: 'FOLLOWER' \r\n", true)]
    [InlineData("-NOPERM User app has no permissions to run the 'raft.reads' command\r\n", true)]
    [InlineData("-ERR wrong number of arguments for 'raft.reads' command\r\n", false)]
    public async Task An_unknown_or_denied_optional_setup_command_does_not_fail_the_connection(string reply, bool isAccepted)
    {
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.AcceptHelloAsync();
            await session.ReadAsync("FOLLOWER\r\n");
            await session.WriteAsync(reply);
            await session.HoldOpenAsync();
        });
        await using var connection = Connect(
            peer, options =>
                options with { ConnectTimeout = LongTimeout, OptionalSetupCommands = [RedisCommand.Create("RAFT.READS", "FOLLOWER")] });

        var connecting = connection.WaitUntilConnectedAsync();

        if (isAccepted)
        {
            await connecting;
            Assert.Equal(["RAFT.READS"], connection.UnavailableCommands);
        }
        else
        {
            await Assert.ThrowsAsync<RedisConnectionException>(() => connecting);
        }
    }

    [Fact]
    public async Task A_server_that_does_not_speak_RESP_is_reported()
    {
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.WriteAsync("HTTP/1.1 400 Bad Request\r\n\r\n");
            await session.HoldOpenAsync();
        });
        await using var connection = Connect(peer, options => options with { ConnectTimeout = LongTimeout });

        var exception = await Assert.ThrowsAsync<RedisConnectionException>(() => connection.WaitUntilConnectedAsync());

        Assert.Contains("is not valid RESP", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Connecting_times_out_if_the_server_accepts_but_never_replies()
    {
        await using var peer = new ScriptedPeer(session => session.HoldOpenAsync());
        await using var connection = Connect(peer, options => options with { ConnectTimeout = ShortTimeout });

        var exception = await Assert.ThrowsAsync<RedisConnectionException>(
            () => connection.WaitUntilConnectedAsync().WaitAsync(Eventually.DefaultDeadline));

        Assert.False(exception.MayHaveBeenApplied);
    }

    [Fact]
    public async Task Connecting_times_out_if_the_server_never_accepts()
    {
        // Linux drops connection requests when the accept queue is full, which simulates a firewall.
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen(0);
        using var filler = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await filler.ConnectAsync(listener.LocalEndPoint!);
        var endpoint = new RedisEndpoint("127.0.0.1", ((IPEndPoint)listener.LocalEndPoint!).Port);
        await using var connection = new NodeConnection(new NodeConnectionOptions { Endpoint = endpoint, ConnectTimeout = ShortTimeout });
        await Assert.ThrowsAsync<RedisConnectionException>(() => connection.WaitUntilConnectedAsync());

        var exception = await Assert.ThrowsAsync<RedisConnectionException>(async () => await connection.SendAsync(Get));

        Assert.False(exception.MayHaveBeenApplied);
        Assert.Contains("300 ms", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Closing_does_not_wait_for_a_connect_that_hangs()
    {
        await using var peer = new ScriptedPeer(session => session.HoldOpenAsync());
        var connection = Connect(peer, options => options with { ConnectTimeout = TimeSpan.FromMinutes(1) });

        await connection.DisposeAsync().AsTask().WaitAsync(Eventually.DefaultDeadline);
        await connection.DisposeAsync();
    }

    [Fact]
    public async Task An_unknown_host_name_appears_in_the_error()
    {
        await using var connection = new NodeConnection(new NodeConnectionOptions
        {
            Endpoint = new RedisEndpoint("no-such-host.invalid", 6379),
            ConnectTimeout = TimeSpan.FromSeconds(2),
        });

        var exception = await Assert.ThrowsAsync<RedisConnectionException>(() => connection.WaitUntilConnectedAsync());

        Assert.Contains("no-such-host.invalid", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unsolicited_reply_causes_a_reconnect()
    {
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.AcceptHelloAsync();
            if (session.Number == 1)
            {
                await session.WriteAsync("+SURPRISE\r\n");
            }

            await ServeGetsAsync(session);
        });
        await using var connection = Connect(peer);

        await Eventually.Is(() => peer.Accepted == 2 && connection.IsConnected);
        Assert.Equal("v", (await connection.ExecuteAsync(Get)).AsString());
    }

    [Fact]
    public async Task A_malformed_reply_fails_the_command_and_causes_a_reconnect()
    {
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.AcceptHelloAsync();
            if (session.Number == 1)
            {
                await session.ReadAsync("k\r\n");
                await session.WriteAsync("$1\r\nvXX");
            }

            await ServeGetsAsync(session);
        });
        await using var connection = Connect(peer);
        await connection.WaitUntilConnectedAsync();

        var exception = await Assert.ThrowsAsync<RedisConnectionException>(async () => await connection.ExecuteAsync(Get));

        Assert.True(exception.MayHaveBeenApplied);
        await connection.WaitUntilConnectedAsync();
        Assert.Equal("v", (await connection.ExecuteAsync(Get)).AsString());
    }

    [Fact]
    public async Task Complete_replies_before_a_malformed_reply_are_delivered()
    {
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.AcceptHelloAsync();
            await session.ReadAsync("k\r\n");
            await session.ReadAsync("k\r\n");
            await session.ReadAsync("k\r\n");
            await session.WriteAsync("$3\r\none\r\n$3\r\ntwo\r\n?\r\n");
            await session.HoldOpenAsync();
        });
        await using var connection = Connect(peer);
        await connection.WaitUntilConnectedAsync();

        var replies = Enumerable.Range(0, 3).Select(_ => connection.ExecuteAsync(Get).AsTask()).ToList();

        Assert.Equal("one", (await replies[0].WaitAsync(Eventually.DefaultDeadline)).AsString());
        Assert.Equal("two", (await replies[1].WaitAsync(Eventually.DefaultDeadline)).AsString());
        await Assert.ThrowsAsync<RedisConnectionException>(() => replies[2].WaitAsync(Eventually.DefaultDeadline));
    }

    [Fact]
    public async Task Fragmented_replies_interleaved_with_push_messages_are_delivered()
    {
        var pushes = 0;
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.AcceptHelloAsync();
            await session.ReadAsync("k\r\n");
            await session.ReadAsync("k\r\n");
            foreach (var next in
                ">2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\nk\r\n$3\r\none\r\n>2\r\n+a\r\n+b\r\n|1\r\n+ttl\r\n:1\r\n$3\r\ntwo\r\n")
            {
                await session.WriteAsync($"{next}");
            }

            await session.HoldOpenAsync();
        });
        await using var connection = Connect(peer, options => options with { PushHandler = _ => Interlocked.Increment(ref pushes) });
        await connection.WaitUntilConnectedAsync();

        var replies = await Task.WhenAll(connection.ExecuteAsync(Get).AsTask(), connection.ExecuteAsync(Get).AsTask());

        Assert.Equal(["one", "two"], replies.Select(reply => reply.AsString()));
        Assert.Equal(2, pushes);
    }

    [Fact]
    public async Task A_handler_that_throws_does_not_break_the_connection()
    {
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.AcceptHelloAsync();
            await session.WriteAsync(">1\r\n+boom\r\n");
            await ServeGetsAsync(session);
        });
        await using var connection = Connect(peer, options => options with
        {
            PushHandler = _ => throw new InvalidOperationException("from a push"),
            StateChanged = (_, _) => throw new InvalidOperationException("from a change"),
        });

        await connection.WaitUntilConnectedAsync();

        Assert.Equal("v", (await connection.ExecuteAsync(Get)).AsString());
    }

    [Fact]
    public async Task A_slow_command_times_out_without_closing_the_connection()
    {
        var clock = new ManualClock();
        var alive = new TaskCompletionSource();
        var isLate = new TaskCompletionSource();
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.AcceptHelloAsync();
            await session.ReadAsync("k\r\n");
            await isLate.Task;
            await session.WriteAsync(">1\r\n+alive\r\n");
            await session.ReadAsync("k\r\n");
            await session.WriteAsync("$4\r\nlate\r\n$1\r\nv\r\n");
            await session.HoldOpenAsync();
        });
        await using var connection = Connect(peer, options => options with
        {
            CommandTimeout = ShortTimeout,
            TimeProvider = clock,
            PushHandler = _ => alive.SetResult(),
        });
        await connection.WaitUntilConnectedAsync();

        // The push message shows that the server is alive, so the connection stays open. The command still times out because its reply is
        // late.
        var slow = connection.ExecuteAsync(Get).AsTask();
        clock.Advance(ShortTimeout / 2);
        isLate.SetResult();
        await alive.Task;
        clock.Advance(ShortTimeout / 2);
        var exception = await Assert.ThrowsAsync<RedisConnectionException>(() => slow);

        Assert.True(exception.MayHaveBeenApplied);
        Assert.Contains("no reply within 300 ms", exception.Message, StringComparison.Ordinal);
        Assert.True(connection.IsConnected);
        Assert.Equal("v", (await connection.ExecuteAsync(Get)).AsString());
    }

    [Fact]
    public async Task Pending_commands_fail_if_the_server_sends_nothing_for_the_command_timeout()
    {
        var clock = new ManualClock();
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.AcceptHelloAsync();
            await session.HoldOpenAsync();
        });
        await using var connection = Connect(peer, options => options with { CommandTimeout = ShortTimeout, TimeProvider = clock });
        await connection.WaitUntilConnectedAsync();
        var replies = Enumerable.Range(0, 3).Select(_ => connection.ExecuteAsync(Get).AsTask()).ToList();

        clock.Advance(ShortTimeout - TimeSpan.FromMilliseconds(1));
        Assert.True(connection.IsConnected);
        clock.Advance(TimeSpan.FromMilliseconds(25));

        var failures = await Task.WhenAll(replies.Select(reply => Assert.ThrowsAsync<RedisConnectionException>(() => reply)));
        Assert.All(failures, failure => Assert.True(failure.MayHaveBeenApplied));
        Assert.All(failures, failure => Assert.Contains("sent nothing for", failure.Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_idle_connection_sends_a_PING_every_heartbeat_interval()
    {
        var clock = new ManualClock();
        var pings = 0;
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.AcceptHelloAsync();
            while (true)
            {
                await session.ReadAsync("PING\r\n");
                Interlocked.Increment(ref pings);
                await session.WriteAsync("+PONG\r\n");
            }
        });
        await using var connection = Connect(peer, options => options with { HeartbeatInterval = ShortTimeout, TimeProvider = clock });
        await connection.WaitUntilConnectedAsync();

        clock.Advance(ShortTimeout - TimeSpan.FromMilliseconds(1));
        Assert.Equal(0, connection.PendingCommands);
        for (var beat = 1; beat <= 3; beat++)
        {
            clock.Advance(ShortTimeout);
            await Eventually.Is(() => pings == beat && connection.PendingCommands == 0);
        }

        Assert.True(connection.IsConnected);
    }

    [Fact]
    public async Task Subscription_commands_whose_replies_cannot_be_counted_are_rejected()
    {
        await using var peer = new ScriptedPeer(ServeAsync);
        await using var connection = Connect(peer);

        await Assert.ThrowsAsync<ArgumentException>(async () => await connection.SendAsync(RedisCommand.Create("UNSUBSCRIBE")));
        await Assert.ThrowsAsync<ArgumentException>(async () => await connection.SendBatchAsync([RedisCommand.Create("SUBSCRIBE", "c")]));
    }

    [Theory]
    [InlineData("", 6379, 1, "Endpoint")]
    [InlineData("host", 0, 1, "Endpoint")]
    [InlineData("host", 6379, 0, "CommandTimeout")]
    public void An_out_of_range_setting_is_rejected_with_its_name(string host, int port, int commandSeconds, string setting)
    {
        var options = new NodeConnectionOptions
        {
            Endpoint = new RedisEndpoint(host, port),
            CommandTimeout = TimeSpan.FromSeconds(commandSeconds),
        };

        Assert.Equal(setting, Assert.Throws<RedisConfigurationException>(() => new NodeConnection(options)).Setting);
    }

    private static NodeConnection Connect(ScriptedPeer peer, Func<NodeConnectionOptions, NodeConnectionOptions>? change = null)
    {
        var options = new NodeConnectionOptions { Endpoint = peer.Endpoint };
        return new NodeConnection(change?.Invoke(options) ?? options);
    }

    private static async Task ServeAsync(ScriptedPeer.Session session)
    {
        await session.AcceptHelloAsync();
        await ServeGetsAsync(session);
    }

    private static async Task ServeGetsAsync(ScriptedPeer.Session session)
    {
        while (true)
        {
            await session.ReadAsync("k\r\n");
            await session.WriteAsync("$1\r\nv\r\n");
        }
    }
}
