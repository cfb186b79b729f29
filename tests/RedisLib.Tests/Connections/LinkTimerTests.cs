using RedisLib.Connections;
using TestServers;

namespace RedisLib.Tests.Connections;

public sealed class LinkTimerTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    private readonly ManualClock _clock = new();
    private readonly TaskCompletionSource _mayReply = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _mayPush = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _hasReceivedPush;

    [Fact]
    public async Task The_timer_stops_while_the_connection_is_idle_and_resumes_for_the_next_command()
    {
        await using var peer = new ScriptedPeer(ServeAsync);
        await using var connection = await ConnectAsync(peer);
        _mayReply.SetResult();
        await connection.ExecuteAsync(RedisCommand.Create("GET", "k"));

        await Eventually.Is(() =>
        {
            var before = _clock.Firings;
            _clock.Advance(Step);
            return _clock.Firings == before;
        });

        var unanswered = connection.ExecuteAsync(RedisCommand.Create("GET", "other"));
        _clock.Advance(TimeSpan.FromMinutes(1));
        await Assert.ThrowsAsync<RedisConnectionException>(() => unanswered.AsTask().WaitAsync(TimeSpan.FromSeconds(30)));
    }

    [Fact]
    public async Task A_heartbeat_interval_can_be_longer_than_a_system_timer_supports()
    {
        await using var peer = new ScriptedPeer(ServeAsync);
        await using var connection = new NodeConnection(new() { Endpoint = peer.Endpoint, HeartbeatInterval = TimeSpan.MaxValue });
        await connection.WaitUntilConnectedAsync();
        _mayReply.SetResult();

        Assert.Equal("v", (await connection.ExecuteAsync(RedisCommand.Create("GET", "k"))).AsString());
    }

    [Fact]
    public async Task A_push_message_arrives_while_a_continuation_blocks_the_reader_and_no_command_is_in_flight()
    {
        using var release = new ManualResetEventSlim();
        await using var peer = new ScriptedPeer(ServeAsync);
        await using var connection = await ConnectAsync(peer);
        var blocked = BlockAfterReplyAsync();
        _mayReply.SetResult();
        await _mayPush.Task;
        try
        {
            // The first tick comes too early to replace the reader, so the timer must keep running.
            _clock.Advance(TimeSpan.FromMilliseconds(10));
            _clock.Advance(Step);
            await Eventually.Is(() => _hasReceivedPush);
        }
        finally
        {
            release.Set();
            await blocked;
        }

        async Task BlockAfterReplyAsync()
        {
            var reply = connection.ExecuteAsync(RedisCommand.Create("GET", "k"));
            _clock.Advance(TimeSpan.FromMilliseconds(20));
            await reply.ConfigureAwait(false);
            _mayPush.SetResult();
            release.Wait();
        }
    }

    private async Task<NodeConnection> ConnectAsync(ScriptedPeer peer)
    {
        var connection = new NodeConnection(new NodeConnectionOptions
        {
            Endpoint = peer.Endpoint,
            HeartbeatInterval = TimeSpan.FromDays(365),
            TimeProvider = _clock,
            PushHandler = _ => _hasReceivedPush = true,
        });
        await connection.WaitUntilConnectedAsync();
        return connection;
    }

    private async Task ServeAsync(ScriptedPeer.Session session)
    {
        await session.AcceptHelloAsync();
        await session.ReadAsync("k\r\n");
        await _mayReply.Task;
        await session.WriteAsync("$1\r\nv\r\n");
        await Task.WhenAny(_mayPush.Task, session.HoldOpenAsync());
        await session.WriteAsync(">2\r\n$10\r\ninvalidate\r\n_\r\n");
        await session.HoldOpenAsync();
    }
}
