using RedisLib.Resp;
using TestServers;

namespace RaftNode.Tests.Server.Features.Clients;

/// <summary>
/// Tests the CLIENT TRACKING behavior that the conformance tests can't cover: client IDs, limits, and differences from Redis.
/// </summary>
public sealed class TrackingTests : IDisposable
{
    private readonly InProcessServer _server = new("enable-debug-command yes", "tracking-table-max-keys 3");
    private readonly TestConnection _reader;
    private readonly TestConnection _other;

    public TrackingTests()
    {
        (_reader, _other) = (_server.Connect(), _server.Connect());
        _reader.Execute("HELLO 3");
        _reader.Execute("CLIENT TRACKING ON");
    }

    public void Dispose()
    {
        _reader.Dispose();
        _other.Dispose();
        _server.Dispose();
    }

    [Theory]
    [InlineData("GET a", "SWAPDB 0 1", "invalidate all")]
    [InlineData("GET a", "DEBUG RELOAD", "invalidate all")]
    [InlineData("EVAL \"return redis.call('get', 'a')\" 0", "DEL a", "invalidate a")]
    public void A_change_invalidates_a_read(string read, string change, string push)
    {
        _other.Execute("SET a 1");
        _reader.Execute(read);

        _other.Execute(change);

        Assert.Equal((push, "PONG"), (Format(_reader.Execute("PING")), Format(_reader.Receive())));
    }

    [Theory]
    [InlineData("KEYS *", "")]
    [InlineData("EXISTS a", "0")]
    public async Task A_key_found_expired_is_invalidated_even_if_it_is_not_deleted(string command, string missing)
    {
        foreach (var line in (string[])["MULTI", "SET a 1 PX 1", "GET a", "CLIENT PAUSE 100000 WRITE", "EXEC"])
        {
            _reader.Execute(line);
        }

        await Eventually.Is(() => Format(_other.Execute(command)) == missing);

        Assert.Equal("invalidate a", Format(_reader.Execute("PING")));
    }

    [Fact]
    public async Task A_RESP2_subscriber_receives_redirected_invalidations_until_it_disconnects()
    {
        var id = _other.Execute("CLIENT ID").AsInt64();
        _other.Execute("SUBSCRIBE __redis__:invalidate");
        _reader.Execute($"CLIENT TRACKING ON REDIRECT {id}");
        _reader.Execute("MGET a b");
        _reader.Execute("SET a 1");
        Assert.Equal("message __redis__:invalidate a", Format(_other.Receive()));

        _other.Dispose();
        await Eventually.Is(() => !Format(_reader.Execute("CLIENT LIST")).Contains($"id={id} ", StringComparison.Ordinal));
        _reader.Execute("SET b 1");

        Assert.Equal($"tracking-redir-broken {id}", Format(_reader.Receive()));
        Assert.Matches($" flags=tR .* redir={id} ", Format(_reader.Execute("CLIENT INFO")));
    }

    [Fact]
    public void A_full_table_invalidates_its_oldest_keys()
    {
        _reader.Execute("MGET a b c d");
        Assert.Equal("invalidate a", Format(_reader.Receive()));

        _other.Execute("CONFIG SET tracking-table-max-keys 2");

        Assert.Equal("invalidate b", Format(_reader.Receive()));
    }

    [Fact]
    public async Task Tracked_keys_are_removed_when_their_client_disconnects()
    {
        _other.Execute("CLIENT TRACKING ON");
        _other.Execute("MGET a b");
        _reader.Execute("MGET b c");
        Assert.True(InfoContains("tracking_clients:2") && InfoContains("tracking_total_keys:3\r\ntracking_total_items:4"));

        _other.Dispose();

        await Eventually.Is(() => InfoContains("tracking_clients:1") && InfoContains("tracking_total_keys:2\r\ntracking_total_items:2"));
        _reader.Execute("SET b 1");
        Assert.Equal("invalidate b", Format(_reader.Receive()));

        bool InfoContains(string lines) => Format(_reader.Execute("INFO")).Contains(lines, StringComparison.Ordinal);
    }

    [Fact]
    public void Too_many_prefixes_are_rejected()
    {
        var prefixes = string.Join(' ', Enumerable.Range(0, 1025).Select(number => $"PREFIX {number}:"));

        Assert.Contains("1024 prefixes", Format(_other.Execute($"CLIENT TRACKING ON BCAST {prefixes}")), StringComparison.Ordinal);
    }

    private static string Format(RespValue value) => value.Type switch
    {
        RespType.Null => "all",
        RespType.Integer => $"{value.AsInt64()}",
        RespType.Array or RespType.Push => string.Join(' ', value.AsArray().Select(Format)),
        _ => value.AsString(),
    };
}
