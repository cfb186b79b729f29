using RedisLib.Connections;
using RedisLib.Resp;
using TestServers;

namespace RedisLib.Tests.Connections;

/// <summary>Tests transfers of large values, which may exceed the command timeout as long as they keep making progress.</summary>
public sealed class TransferTests
{
    private const int Chunks = 4;
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMilliseconds(300);

    [Fact]
    public async Task A_large_reply_does_not_hit_the_command_timeout_while_data_keeps_arriving()
    {
        await using var test = await Transfer.BeginAsync(transferTimeout: CommandTimeout * Chunks * 2);

        for (var chunk = 0; chunk < Chunks; chunk++)
        {
            await test.SendChunkAsync();
            test.Clock.Advance(CommandTimeout * 0.9);
        }

        test.SendLastChunk();

        Assert.Equal("....!", (await test.Reply.WaitAsync(Eventually.DefaultDeadline)).AsString());
    }

    [Fact]
    public async Task A_stalled_large_reply_fails_after_the_command_timeout()
    {
        await using var test = await Transfer.BeginAsync(transferTimeout: TimeSpan.FromHours(1));
        await test.SendChunkAsync();

        test.Clock.Advance(CommandTimeout * 1.1);

        var exception = await Assert.ThrowsAsync<RedisConnectionException>(() => test.Reply.WaitAsync(Eventually.DefaultDeadline));
        Assert.Contains("sent nothing for", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_large_reply_fails_after_the_transfer_timeout_even_if_data_keeps_arriving()
    {
        await using var test = await Transfer.BeginAsync(transferTimeout: CommandTimeout * 2);

        for (var chunk = 0; chunk < Chunks; chunk++)
        {
            await test.SendChunkAsync();
            test.Clock.Advance(CommandTimeout * 0.9);
        }

        var exception = await Assert.ThrowsAsync<RedisConnectionException>(() => test.Reply.WaitAsync(Eventually.DefaultDeadline));
        Assert.Contains("no reply within 600 ms", exception.Message, StringComparison.Ordinal);
        Assert.True(test.Connection.IsConnected);
    }

    [Fact]
    public async Task A_large_write_fails_and_the_client_reconnects_if_the_server_stops_reading()
    {
        const string HalfWay = "half way";
        const int TakenBytes = 64 * 1024;
        const int BytesBeyondAnyKernelBuffer = 32 * 1024 * 1024;
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.AcceptHelloAsync();
            if (session.Number == 1)
            {
                await session.ReadAsync(HalfWay);
                await session.HoldOpenAsync();
            }

            await session.ReadAsync("PING\r\n");
            await session.WriteAsync("+PONG\r\n");
            await session.HoldOpenAsync();
        });
        await using var connection = new NodeConnection(new NodeConnectionOptions
        {
            Endpoint = peer.Endpoint,
            CommandTimeout = CommandTimeout,
            TransferTimeout = TimeSpan.FromHours(1),
            HeartbeatInterval = TimeSpan.FromHours(1),
        });
        await connection.WaitUntilConnectedAsync();
        var value = $"{new string('x', TakenBytes)}{HalfWay}{new string('x', BytesBeyondAnyKernelBuffer)}";

        var sending = connection.SendAsync(RedisCommand.Create("SET", "k", value)).AsTask();
        var waiting = connection.SendAsync(RedisCommand.Create("GET", "k")).AsTask();

        var failure = await Assert.ThrowsAsync<RedisConnectionException>(() => sending.WaitAsync(Eventually.DefaultDeadline));
        Assert.True(failure.MayHaveBeenApplied);
        failure = await Assert.ThrowsAsync<RedisConnectionException>(() => waiting.WaitAsync(Eventually.DefaultDeadline));
        Assert.False(failure.MayHaveBeenApplied);
        await Eventually.Is(() => peer.Accepted == 2 && connection.IsConnected);
        Assert.Equal("PONG", (await connection.SendAsync(RedisCommand.Create("PING"))).AsString());
    }

    [Fact]
    public async Task A_command_that_times_out_behind_a_large_write_reports_that_it_may_have_been_applied()
    {
        const int ChunkBytes = 8 * 1024 * 1024;
        using var chunks = new SemaphoreSlim(0);
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var peer = new ScriptedPeer(async session =>
        {
            await session.AcceptHelloAsync();
            for (var chunk = 0; chunk < Chunks; chunk++)
            {
                await chunks.WaitAsync(session.ShutdownToken);
                await session.SkipAsync(ChunkBytes);
            }

            await session.ReadAsync("behind");
            arrived.SetResult();
            await session.HoldOpenAsync();
        });
        var clock = new ManualClock();
        await using var connection = new NodeConnection(new NodeConnectionOptions
        {
            Endpoint = peer.Endpoint,
            CommandTimeout = CommandTimeout,
            TransferTimeout = CommandTimeout * 2,
            HeartbeatInterval = TimeSpan.FromHours(1),
            TimeProvider = clock,
        });
        await connection.WaitUntilConnectedAsync();
        var value = new byte[Chunks * ChunkBytes];

        var sending = connection.SendAsync(RedisCommand.Create("SET", "k", value)).AsTask();
        var waiting = connection.SendAsync(RedisCommand.Create("SET", "behind", "1")).AsTask();
        for (var chunk = 1; chunk < Chunks; chunk++)
        {
            clock.Advance(CommandTimeout * 0.9);
            chunks.Release();
            await Eventually.Is(() => connection.TimeSinceTransfer == TimeSpan.Zero);
        }

        var failure = await Assert.ThrowsAsync<RedisConnectionException>(() => waiting.WaitAsync(Eventually.DefaultDeadline));
        Assert.True(failure.MayHaveBeenApplied);
        await Assert.ThrowsAsync<RedisConnectionException>(() => sending.WaitAsync(Eventually.DefaultDeadline));
        Assert.True(connection.IsConnected);
        chunks.Release();
        await arrived.Task.WaitAsync(Eventually.DefaultDeadline);
    }

    /// <summary>Runs a <c>GET</c> command whose reply arrives in chunks. The test controls the clock and when each chunk is sent.</summary>
    private sealed class Transfer : IAsyncDisposable
    {
        private readonly SemaphoreSlim _chunks = new(0);
        private readonly ScriptedPeer _peer;

        private Transfer(TimeSpan transferTimeout)
        {
            _peer = new ScriptedPeer(ReplyInChunksAsync);
            Connection = new NodeConnection(new NodeConnectionOptions
            {
                Endpoint = _peer.Endpoint,
                CommandTimeout = CommandTimeout,
                TransferTimeout = transferTimeout,
                HeartbeatInterval = TimeSpan.FromHours(1),
                TimeProvider = Clock,
            });
        }

        public ManualClock Clock { get; } = new();

        public NodeConnection Connection { get; }

        public Task<RespValue> Reply { get; private set; } = null!;

        public static async Task<Transfer> BeginAsync(TimeSpan transferTimeout)
        {
            var transfer = new Transfer(transferTimeout);
            await transfer.Connection.WaitUntilConnectedAsync();
            transfer.Clock.Advance(CommandTimeout * 2);
            transfer.Reply = transfer.Connection.ExecuteAsync(RedisCommand.Create("GET", "k")).AsTask();
            return transfer;
        }

        public Task SendChunkAsync()
        {
            _chunks.Release();
            return Eventually.Is(() => Connection.TimeSinceTransfer == TimeSpan.Zero);
        }

        public void SendLastChunk() => _chunks.Release();

        public async ValueTask DisposeAsync()
        {
            await Connection.DisposeAsync();
            await _peer.DisposeAsync();
            _chunks.Dispose();
        }

        private async Task ReplyInChunksAsync(ScriptedPeer.Session session)
        {
            await session.AcceptHelloAsync();
            await session.ReadAsync("k\r\n");
            for (var chunk = 0; chunk < Chunks; chunk++)
            {
                await _chunks.WaitAsync(session.ShutdownToken);
                await session.WriteAsync(chunk == 0 ? $"${Chunks + 1}\r\n." : ".");
            }

            await _chunks.WaitAsync(session.ShutdownToken);
            await session.WriteAsync("!\r\n");
            await session.HoldOpenAsync();
        }
    }
}
