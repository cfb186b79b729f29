using System.Collections.Concurrent;
using RedisLib.Tests.Connections;

namespace RedisLib.Tests.Modes.Raft;

/// <summary>Tests how the client retries a write whose reply is lost, using a scripted server.</summary>
public sealed class RaftRetryTests
{
    private const string UnknownCommand = "-ERR unknown command 'RAFT.ONCE', with args beginning with: '1' '2'\r\n";

    private const string Info =
        "raft_dbid:abc\r\nraft_node_id:1\r\nraft_state:up\r\nraft_role:leader\r\nraft_is_voting:yes\r\nraft_leader_id:1\r\n"
        + "raft_current_term:1\r\nraft_commit_index:1\r\nraft_last_applied_index:1\r\n";

    /// <summary>The raw write requests that the server received, in order.</summary>
    private readonly ConcurrentQueue<string> _writes = new();

    [Theory]
    [InlineData("")]
    [InlineData("-TIMEOUT not committed yet: whether what was asked has happened is not known\r\n")]
    [InlineData("-CLUSTERDOWN No raft leader\r\n")]
    [InlineData("-NOTLEADER Failed to proxy command\r\n")]
    public async Task A_write_with_an_unknown_outcome_is_retried_with_the_same_sequence_number(string firstReply)
    {
        await using var peer = Serve(firstReply, "+OK\r\n");
        await using var connection = Connect(peer);

        await connection.WriteAsync("key", "value"u8.ToArray());

        Assert.Equal(2, _writes.Count);
        Assert.Single(_writes.Distinct());
        Assert.Contains("RAFT.ONCE", _writes.First(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("INCR")]
    [InlineData("EVAL")]
    public async Task A_retry_of_an_evicted_session_fails_with_an_unknown_outcome(string command)
    {
        await using var peer = Serve("", "-TIMEOUT session evicted: the request was not run again\r\n", "+OK\r\n");
        await using var connection = Connect(peer);

        var exception = await Assert.ThrowsAsync<RedisUnavailableException>(
            async () => await connection.ExecuteAsync(RedisCommand.Create(command, "text", 0, "value")));

        Assert.True(exception.MayHaveBeenApplied);
        Assert.Equal(2, _writes.Count);
    }

    [Fact]
    public async Task Each_write_increments_the_sequence_number_and_acknowledges_the_previous_write()
    {
        await using var peer = Serve("+OK\r\n", "+OK\r\n");
        await using var connection = Connect(peer);

        await connection.WriteAsync("key", "value"u8.ToArray());
        await connection.WriteAsync("key", "value"u8.ToArray());

        Assert.Contains("\r\n$1\r\n1\r\n$1\r\n0\r\n$3\r\nSET", _writes.First(), StringComparison.Ordinal);
        Assert.Contains("\r\n$1\r\n2\r\n$1\r\n1\r\n$3\r\nSET", _writes.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Deduplication_is_turned_off_after_the_server_rejects_RAFT_ONCE()
    {
        await using var peer = Serve(UnknownCommand, "+OK\r\n", "+OK\r\n");
        await using var connection = Connect(peer);

        await connection.WriteAsync("key", "value"u8.ToArray());
        await connection.WriteAsync("key", "value"u8.ToArray());

        Assert.Equal([true, false, false], _writes.Select(write => write.Contains("RAFT.ONCE", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("-TIMEOUT not committed yet: whether what was asked has happened is not known\r\n")]
    public async Task A_write_with_an_unknown_outcome_is_not_retried_without_deduplication(string reply)
    {
        await using var peer = Serve(UnknownCommand, reply, "+OK\r\n");
        await using var connection = Connect(peer);

        var exception = await Assert.ThrowsAsync<RedisUnavailableException>(async () =>
            await connection.WriteAsync("key", "value"u8.ToArray()));

        Assert.True(exception.MayHaveBeenApplied);
        Assert.Equal(2, _writes.Count);
    }

    [Fact]
    public async Task A_write_that_may_have_been_applied_fails_if_the_server_rejects_RAFT_ONCE_on_retry()
    {
        await using var peer = Serve("", UnknownCommand, "+OK\r\n");
        await using var connection = Connect(peer);

        var exception = await Assert.ThrowsAsync<RedisUnavailableException>(async () =>
            await connection.WriteAsync("key", "value"u8.ToArray()));

        Assert.True(exception.MayHaveBeenApplied);
        Assert.Equal(2, _writes.Count);
    }

    [Theory]
    [InlineData("BUSY the lock is held")]
    [InlineData("TIMEOUT of the order")]
    [InlineData("ERR the job cannot be executed within an hour")]
    [InlineData("MOVED 7 shelf:3")]
    public async Task A_script_error_is_returned_without_a_retry(string error)
    {
        await using var peer = Serve($"-{error}\r\n", "+OK\r\n");
        await using var connection = Connect(peer);

        var exception = await Assert.ThrowsAsync<RedisServerException>(async () =>
            await connection.ExecuteAsync(RedisCommand.Create("EVAL", "return 1", 1, "key", "value")));

        Assert.Equal(error, exception.ServerMessage);
        Assert.Single(_writes);
    }

    private static IRedisConnection Connect(ScriptedPeer peer) => RedisConnection.Create(
        new RedisOptions { Mode = RedisMode.Raft, Endpoints = [peer.Endpoint], OperationTimeout = TimeSpan.FromSeconds(
            30), CommandTimeout = TimeSpan.FromSeconds(20) });

    /// <summary>
    /// Starts a fake single-node Raft group that responds to writes with the specified replies, in order. An empty reply closes the
    /// connection.
    /// </summary>
    private ScriptedPeer Serve(params string[] replies)
    {
        var left = new ConcurrentQueue<string>(replies);
        return new ScriptedPeer(async session =>
        {
            while (true)
            {
                var request = await session.ReadAsync(
                    "HELLO\r\n$1\r\n3\r\n", "FOLLOWER\r\n", "RAFT.INFO\r\n", "ROLE\r\n", "PING\r\n", "value\r\n");
                var isWrite = request.EndsWith("value\r\n", StringComparison.Ordinal);
                var reply = request switch
                {
                    _ when request.Contains("HELLO", StringComparison.Ordinal) => "%1\r\n$5\r\nproto\r\n:3\r\n",
                    _ when request.Contains("RAFT.INFO", StringComparison.Ordinal) => $"${Info.Length}\r\n{Info}\r\n",
                    _ when request.Contains("ROLE", StringComparison.Ordinal) => "*3\r\n$6\r\nmaster\r\n:1\r\n*0\r\n",
                    _ when isWrite && left.TryDequeue(out var next) => next,
                    _ => "+OK\r\n",
                };
                if (isWrite)
                {
                    _writes.Enqueue(request);
                }

                if (reply.Length == 0)
                {
                    return;
                }

                await session.WriteAsync(reply);
            }
        });
    }
}
