using System.Text;
using RaftNode.Server.Features.Raft.Proxying;
using RedisLib.Resp;

namespace RaftNode.Tests.Server.Features.Raft.Proxying;

public sealed class ProxyExchangeTests
{
    private readonly RespWriter _client = new();
    private readonly ProxyExchange _exchange;

    public ProxyExchangeTests() =>
        _exchange = new ProxyExchange(() => _client, static (reply, error) => reply.WriteError(error), isLastHop: false);

    private string ToClient => Encoding.UTF8.GetString(_client.Written.Span);

    [Fact]
    public void Replies_are_relayed_unchanged_for_any_chunk_size()
    {
        const string Replies = "+OK\r\n%1\r\n$1\r\nk\r\n,3.0\r\n$4\r\n\r\n\r\n\r\n-ERR no\r\n";
        for (var size = 1; size <= Replies.Length; size++)
        {
            _client.Clear();
            for (var i = 0; i < 4; i++)
            {
                Forward("GET", "k");
            }

            foreach (var chunk in Encoding.UTF8.GetBytes(Replies).Chunk(size))
            {
                _exchange.Feed(chunk);
            }

            Assert.Equal(Replies, ToClient);
            Assert.Equal(0, _exchange.PendingCount);
        }
    }

    [Fact]
    public void Sent_data_is_released_even_if_the_send_buffer_never_empties()
    {
        for (var i = 0; i < 100; i++)
        {
            Forward("SET", "k", new string('v', 10_000));
            _exchange.Sent(_exchange.Unsent.Length - 1);
        }

        Assert.InRange(_exchange.BufferBytes, 1, 100_000);
    }

    [Fact]
    public void A_transaction_is_one_request_with_one_reply()
    {
        _exchange.Enqueue([Request("INCR", "a"), Request("GET", "a")], ReplyUse.Client, mayTakeLong: false, trace: null);

        Assert.Equal(
            "*1\r\n$5\r\nMULTI\r\n*2\r\n$4\r\nINCR\r\n$1\r\na\r\n*2\r\n$3\r\nGET\r\n$1\r\na\r\n*1\r\n$4\r\nEXEC\r\n", TakeUnsent());
        _exchange.Feed("+OK\r\n+QUEUED\r\n+QUEUED\r\n"u8);
        Assert.Equal("", ToClient);
        Assert.Equal(1, _exchange.PendingCount);
        _exchange.Feed("*2\r\n:1\r\n$1\r\n1\r\n"u8);
        Assert.Equal("*2\r\n:1\r\n$1\r\n1\r\n", ToClient);
    }

    [Fact]
    public void Trace_context_is_forwarded_to_the_leader()
    {
        _exchange.Enqueue(Request("GET", "a"), ReplyUse.Client, mayTakeLong: false, trace: "00-1-2-01");
        _exchange.Enqueue([Request("GET", "a")], ReplyUse.Client, mayTakeLong: false, trace: "00-3-4-01");

        Assert.Equal("RAFT.TRACE 00-1-2-01 GET a MULTI GET a RAFT.TRACE 00-3-4-01 EXEC", GetWords(TakeUnsent()));
        _exchange.Feed("+OK\r\n$-1\r\n+OK\r\n+QUEUED\r\n+OK\r\n*1\r\n$-1\r\n"u8);
        Assert.Equal("$-1\r\n*1\r\n$-1\r\n", ToClient);
    }

    [Fact]
    public void Suppressed_replies_are_discarded()
    {
        _exchange.Enqueue(Request("INCR", "a"), ReplyUse.None, mayTakeLong: false, trace: null);
        Forward("GET", "a");

        _exchange.Feed(":1\r\n$1\r\n1\r\n"u8);

        Assert.Equal("$1\r\n1\r\n", ToClient);
    }

    [Fact]
    public void The_handshake_sends_the_password_protocol_and_database_and_hides_its_replies()
    {
        Assert.False(_exchange.IsPreparedFor(RespVersion.Resp3, 2));

        _exchange.Prepare(RespVersion.Resp3, 2, new("default", "secret"), "default");

        Assert.Equal("HELLO 3 AUTH default secret RAFT.PROXY ONCE SELECT 2", GetWords(TakeUnsent()));
        Assert.True(_exchange.IsPreparing);
        _exchange.Feed("%1\r\n+proto\r\n:3\r\n+OK\r\n+OK\r\n"u8);
        Assert.False(_exchange.IsPreparing);
        Assert.True(_exchange.IsPreparedFor(RespVersion.Resp3, 2));
        _exchange.Prepare(RespVersion.Resp2, 0, new("default", "secret"), "default");
        Assert.Equal("HELLO 2 SELECT 0", GetWords(TakeUnsent()));
        Assert.Equal("", ToClient);
        Assert.Null(_exchange.HandshakeError);
    }

    [Fact]
    public void A_handshake_error_from_the_leader_is_recorded()
    {
        _exchange.Prepare(RespVersion.Resp2, 0, new("default", "secret"), "default");

        _exchange.Feed("-WRONGPASS invalid username-password pair\r\n"u8);

        Assert.Equal("WRONGPASS invalid username-password pair", _exchange.HandshakeError);
    }

    [Fact]
    public void Closing_fails_sent_requests_with_TIMEOUT_and_unsent_requests_with_NOTLEADER()
    {
        Forward("INCR", "a");
        Forward("INCR", "b");
        TakeUnsent();
        Forward("INCR", "c");
        _exchange.Sent(10);
        _exchange.Feed(":1\r\n"u8);

        Assert.Equal((1, 1), _exchange.FailPending());

        Assert.StartsWith(":1\r\n-TIMEOUT no reply from leader", ToClient, StringComparison.Ordinal);
        Assert.Contains("\r\n-NOTLEADER Failed to proxy command", ToClient, StringComparison.Ordinal);
        Assert.Equal(0, _exchange.PendingCount);
    }

    [Fact]
    public void An_unsolicited_reply_is_a_protocol_error()
    {
        Assert.Throws<RespProtocolException>(() => _exchange.Feed("+OK\r\n"u8));
        Assert.Throws<RespProtocolException>(() => _exchange.Feed("HTTP/1.1 400 Bad Request\r\n"u8));
    }

    private static RespRequest Request(params string[] words)
    {
        var writer = new RespWriter();
        writer.WriteArrayHeader(words.Length);
        Array.ForEach(words, writer.WriteBulkString);
        var reader = new RespRequestReader();
        writer.Written.CopyTo(reader.GetBuffer());
        reader.Advance(writer.WrittenCount);
        Assert.True(reader.TryRead(out var request));
        return request.Copy();
    }

    private static string GetWords(string requests) =>
        string.Join(' ', requests.Split("\r\n").Where(line => line is not ['*' or '$', ..] and not ""));

    private void Forward(params string[] words) => _exchange.Enqueue(Request(words), ReplyUse.Client, mayTakeLong: false, trace: null);

    private string TakeUnsent()
    {
        var text = Encoding.UTF8.GetString(_exchange.Unsent);
        _exchange.Sent(_exchange.Unsent.Length);
        return text;
    }
}
