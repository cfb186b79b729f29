using TestServers;

namespace RaftNode.Tests.Server.Blocking;

/// <summary>Tests blocking commands over real client connections.</summary>
public sealed class BlockedClientsTests : IAsyncLifetime
{
    private RaftNodeProcess _server = null!;
    private TextClient _other = null!;

    public async Task InitializeAsync()
    {
        _server = await InProcess.StartAsync();
        _other = await TextClient.ConnectAsync(_server.Endpoint);
    }

    public async Task DisposeAsync()
    {
        await _other.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Theory]
    [InlineData("", "*-1")]
    [InlineData("TIMEOUT", "*-1")]
    [InlineData("ERROR", "-UNBLOCKED client unblocked via CLIENT UNBLOCK")]
    public async Task CLIENT_UNBLOCK_unblocks_a_client(string reason, string reply)
    {
        await using var waiting = await TextClient.ConnectAsync(_server.Endpoint);
        var id = await BlockAsync(waiting, "BLPOP k 0");

        Assert.Equal(":1", await _other.ExecuteAsync($"CLIENT UNBLOCK {id} {reason}"));

        Assert.Equal(reply, await waiting.ReadLineAsync());
        Assert.Equal(":0", await _other.ExecuteAsync($"CLIENT UNBLOCK {id}"));
        Assert.Equal(":1", await _other.ExecuteAsync("RPUSH k a"));
        Assert.Equal(":1", await waiting.ExecuteAsync("LLEN k"));
    }

    /// <summary>Verifies that expiration or eviction unblocks the client even though no other command accesses the stream.</summary>
    [Theory]
    [InlineData("PEXPIRE k 100", ":1")]
    [InlineData("CONFIG SET maxmemory 1 maxmemory-policy allkeys-random", "+OK")]
    public async Task A_blocked_XREADGROUP_fails_when_the_stream_expires_or_is_evicted(string cause, string reply)
    {
        await using var waiting = await TextClient.ConnectAsync(_server.Endpoint);
        await _other.ExecuteAsync("XGROUP CREATE k readers $ MKSTREAM");
        await BlockAsync(waiting, "XREADGROUP GROUP readers one BLOCK 0 STREAMS k >");

        Assert.Equal(reply, await _other.ExecuteAsync(cause));

        Assert.Equal("-UNBLOCKED the stream key no longer exists", await waiting.ReadLineAsync());
    }

    [Fact]
    public async Task An_unblocked_WAIT_returns_the_current_replica_count()
    {
        await using var waiting = await TextClient.ConnectAsync(_server.Endpoint);
        var id = await BlockAsync(waiting, "WAIT 1 0");

        Assert.Equal(":1", await _other.ExecuteAsync($"CLIENT UNBLOCK {id}"));

        Assert.Equal(":0", await waiting.ReadLineAsync());
    }

    [Fact]
    public async Task A_client_that_was_killed_is_not_served()
    {
        await using var killed = await TextClient.ConnectAsync(_server.Endpoint);
        var id = await BlockAsync(killed, "BLPOP k 0");

        Assert.Equal(":1", await _other.ExecuteAsync($"CLIENT KILL ID {id}"));

        Assert.Null(await killed.ReadLineAsync());
        Assert.Equal(":1", await _other.ExecuteAsync("RPUSH k a"));
        Assert.Equal(":1", await _other.ExecuteAsync("LLEN k"));
    }

    [Fact]
    public async Task A_killed_client_does_not_consume_an_element_pushed_in_the_same_pipeline()
    {
        await using var killed = await TextClient.ConnectAsync(_server.Endpoint);
        var id = await BlockAsync(killed, "BLPOP k 0");

        await _other.SendAsync($"CLIENT KILL ID {id}\r\nRPUSH k a\r\nLLEN k\r\n");

        Assert.Equal(":1", await _other.ReadLineAsync());
        Assert.Equal(":1", await _other.ReadLineAsync());
        Assert.Equal(":1", await _other.ReadLineAsync());
        Assert.Null(await killed.ReadLineAsync());
    }

    [Fact]
    public async Task A_blocked_client_with_replies_off_is_served_without_a_reply()
    {
        await using var silent = await TextClient.ConnectAsync(_server.Endpoint);
        await BlockAsync(silent, "CLIENT REPLY OFF\r\nBLPOP k 0");

        Assert.Equal(":2", await _other.ExecuteAsync("RPUSH k a b"));

        Assert.Equal(":1", await _other.ExecuteAsync("LLEN k"));
        Assert.Equal("+OK", await silent.ExecuteAsync("CLIENT REPLY ON"));
    }

    [Fact]
    public async Task Hundreds_of_blocked_clients_are_served_in_FIFO_order()
    {
        var waiting = new List<TextClient>();
        for (var i = 0; i < 300; i++)
        {
            var client = await TextClient.ConnectAsync(_server.Endpoint);
            await BlockAsync(client, "BLPOP other k 100");
            waiting.Add(client);
        }

        for (var i = 0; i < waiting.Count; i++)
        {
            await _other.ExecuteAsync($"RPUSH k {i}");
        }

        for (var i = 0; i < waiting.Count; i++)
        {
            await using var client = waiting[i];
            var reply = new List<string?>();
            for (var line = 0; line < 5; line++)
            {
                reply.Add(await client.ReadLineAsync());
            }

            Assert.Equal(i.ToString(), reply[^1]);
        }
    }

    /// <summary>Sends a blocking command, waits until the client is blocked, and returns the client ID.</summary>
    private async Task<string> BlockAsync(TextClient client, string command)
    {
        var id = (await client.ExecuteAsync("CLIENT ID"))![1..];
        await client.SendAsync(command + "\r\n");
        await Eventually.Is(async () => (await _other.GetTextAsync($"CLIENT LIST ID {id}")).Contains("flags=b", StringComparison.Ordinal));
        return id;
    }
}
