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
        _reader.Ask("HELLO 3");
        _reader.Ask("CLIENT TRACKING ON");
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
        _other.Ask("SET a 1");
        _reader.Ask(read);

        _other.Ask(change);

        Assert.Equal((push, "PONG"), (TextOf(_reader.Ask("PING")), TextOf(_reader.Receive())));
    }

    [Theory]
    [InlineData("KEYS *", "")]
    [InlineData("EXISTS a", "0")]
    public async Task A_key_that_is_seen_expired_and_stays_is_invalidated(string look, string missing)
    {
        foreach (var line in (string[])["MULTI", "SET a 1 PX 1", "GET a", "CLIENT PAUSE 100000 WRITE", "EXEC"])
        {
            _reader.Ask(line);
        }

        await Eventually.Is(() => TextOf(_other.Ask(look)) == missing);

        Assert.Equal("invalidate a", TextOf(_reader.Ask("PING")));
    }

    [Fact]
    public async Task A_subscriber_with_RESP2_gets_redirected_invalidations_until_it_is_gone()
    {
        var id = _other.Ask("CLIENT ID").AsInt64();
        _other.Ask("SUBSCRIBE __redis__:invalidate");
        _reader.Ask($"CLIENT TRACKING ON REDIRECT {id}");
        _reader.Ask("MGET a b");
        _reader.Ask("SET a 1");
        Assert.Equal("message __redis__:invalidate a", TextOf(_other.Receive()));

        _other.Dispose();
        await Eventually.Is(() => !TextOf(_reader.Ask("CLIENT LIST")).Contains($"id={id} ", StringComparison.Ordinal));
        _reader.Ask("SET b 1");

        Assert.Equal($"tracking-redir-broken {id}", TextOf(_reader.Receive()));
        Assert.Matches($" flags=tR .* redir={id} ", TextOf(_reader.Ask("CLIENT INFO")));
    }

    [Fact]
    public void A_full_table_invalidates_its_oldest_keys()
    {
        _reader.Ask("MGET a b c d");
        Assert.Equal("invalidate a", TextOf(_reader.Receive()));

        _other.Ask("CONFIG SET tracking-table-max-keys 2");

        Assert.Equal("invalidate b", TextOf(_reader.Receive()));
    }

    [Fact]
    public async Task The_keys_of_a_client_leave_the_table_with_it()
    {
        _other.Ask("CLIENT TRACKING ON");
        _other.Ask("MGET a b");
        _reader.Ask("MGET b c");
        Assert.True(Shows("tracking_clients:2") && Shows("tracking_total_keys:3\r\ntracking_total_items:4"));

        _other.Dispose();

        await Eventually.Is(() => Shows("tracking_clients:1") && Shows("tracking_total_keys:2\r\ntracking_total_items:2"));
        _reader.Ask("SET b 1");
        Assert.Equal("invalidate b", TextOf(_reader.Receive()));

        bool Shows(string lines) => TextOf(_reader.Ask("INFO")).Contains(lines, StringComparison.Ordinal);
    }

    [Fact]
    public void Too_many_prefixes_are_refused()
    {
        var prefixes = string.Join(' ', Enumerable.Range(0, 1025).Select(number => $"PREFIX {number}:"));

        Assert.Contains("1024 prefixes", TextOf(_other.Ask($"CLIENT TRACKING ON BCAST {prefixes}")), StringComparison.Ordinal);
    }

    private static string TextOf(RespValue value) => value.Type switch
    {
        RespType.Null => "all",
        RespType.Integer => $"{value.AsInt64()}",
        RespType.Array or RespType.Push => string.Join(' ', value.AsArray().Select(TextOf)),
        _ => value.AsString(),
    };
}
