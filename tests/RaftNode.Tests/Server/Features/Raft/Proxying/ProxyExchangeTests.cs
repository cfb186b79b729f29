using System.Text;
using RaftNode.Server.Features.Raft.Proxying;
using RedisLib.Resp;

namespace RaftNode.Tests.Server.Features.Raft.Proxying;

public sealed class ProxyExchangeTests
{
    private readonly RespWriter _client = new();
    private readonly ProxyExchange _exchange;

    public ProxyExchangeTests() => _exchange = new ProxyExchange(() => _client, static (reply, error) => reply.WriteError(error), isLast: false);

    private string ToClient => Encoding.UTF8.GetString(_client.Written.Span);

    [Fact]
    public void Replies_go_to_the_client_as_they_are_however_they_come()
    {
        const string Replies = "+OK\r\n%1\r\n$1\r\nk\r\n,3.0\r\n$4\r\n\r\n\r\n\r\n-ERR no\r\n";
        for (var size = 1; size <= Replies.Length; size++)
        {
            _client.Clear();
            for (var i = 0; i < 4; i++)
            {
                Ask("GET", "k");
            }

            foreach (var piece in Encoding.UTF8.GetBytes(Replies).Chunk(size))
            {
                _exchange.Feed(piece);
            }

            Assert.Equal(Replies, ToClient);
            Assert.Equal(0, _exchange.OwedCount);
        }
    }

    [Fact]
    public void What_was_sent_takes_no_memory_though_there_is_always_more_to_send()
    {
        for (var i = 0; i < 100; i++)
        {
            Ask("SET", "k", new string('v', 10_000));
            _exchange.Sent(_exchange.Unsent.Length - 1);
        }

        Assert.InRange(_exchange.BufferBytes, 1, 100_000);
    }

    [Fact]
    public void A_transaction_is_one_request_with_one_reply()
    {
        _exchange.Ask([Request("INCR", "a"), Request("GET", "a")], ReplyUse.Client, mayTakeLong: false, trace: null);

        Assert.Equal("*1\r\n$5\r\nMULTI\r\n*2\r\n$4\r\nINCR\r\n$1\r\na\r\n*2\r\n$3\r\nGET\r\n$1\r\na\r\n*1\r\n$4\r\nEXEC\r\n", TakeUnsent());
        _exchange.Feed("+OK\r\n+QUEUED\r\n+QUEUED\r\n"u8);
        Assert.Equal("", ToClient);
        Assert.Equal(1, _exchange.OwedCount);
        _exchange.Feed("*2\r\n:1\r\n$1\r\n1\r\n"u8);
        Assert.Equal("*2\r\n:1\r\n$1\r\n1\r\n", ToClient);
    }

    [Fact]
    public void The_leader_is_told_the_trace_of_what_it_executes()
    {
        _exchange.Ask(Request("GET", "a"), ReplyUse.Client, mayTakeLong: false, trace: "00-1-2-01");
        _exchange.Ask([Request("GET", "a")], ReplyUse.Client, mayTakeLong: false, trace: "00-3-4-01");

        Assert.Equal("RAFT.TRACE 00-1-2-01 GET a MULTI GET a RAFT.TRACE 00-3-4-01 EXEC", WordsOf(TakeUnsent()));
        _exchange.Feed("+OK\r\n$-1\r\n+OK\r\n+QUEUED\r\n+OK\r\n*1\r\n$-1\r\n"u8);
        Assert.Equal("$-1\r\n*1\r\n$-1\r\n", ToClient);
    }

    [Fact]
    public void What_the_client_does_not_want_is_nobodys()
    {
        _exchange.Ask(Request("INCR", "a"), ReplyUse.None, mayTakeLong: false, trace: null);
        Ask("GET", "a");

        _exchange.Feed(":1\r\n$1\r\n1\r\n"u8);

        Assert.Equal("$1\r\n1\r\n", ToClient);
    }

    [Fact]
    public void The_leader_is_told_password_protocol_and_database_and_the_client_hears_nothing_of_it()
    {
        Assert.False(_exchange.IsPreparedFor(RespVersion.Resp3, 2));

        _exchange.Prepare(RespVersion.Resp3, 2, new("default", "secret"), "default");

        Assert.Equal("HELLO 3 AUTH default secret RAFT.PROXY ONCE SELECT 2", WordsOf(TakeUnsent()));
        Assert.True(_exchange.IsPreparing);
        _exchange.Feed("%1\r\n+proto\r\n:3\r\n+OK\r\n+OK\r\n"u8);
        Assert.False(_exchange.IsPreparing);
        Assert.True(_exchange.IsPreparedFor(RespVersion.Resp3, 2));
        _exchange.Prepare(RespVersion.Resp2, 0, new("default", "secret"), "default");
        Assert.Equal("HELLO 2 SELECT 0", WordsOf(TakeUnsent()));
        Assert.Equal("", ToClient);
        Assert.Null(_exchange.Refusal);
    }

    [Fact]
    public void A_leader_that_does_not_agree_is_not_asked()
    {
        _exchange.Prepare(RespVersion.Resp2, 0, new("default", "secret"), "default");

        _exchange.Feed("-WRONGPASS invalid username-password pair\r\n"u8);

        Assert.Equal("WRONGPASS invalid username-password pair", _exchange.Refusal);
    }

    [Fact]
    public void At_the_end_each_request_is_answered_with_what_is_known_of_it()
    {
        Ask("INCR", "a");
        Ask("INCR", "b");
        TakeUnsent();
        Ask("INCR", "c");
        _exchange.Sent(10);
        _exchange.Feed(":1\r\n"u8);

        Assert.Equal((1, 1), _exchange.End());

        Assert.StartsWith(":1\r\n-TIMEOUT no reply from leader", ToClient, StringComparison.Ordinal);
        Assert.Contains("\r\n-NOTLEADER Failed to proxy command", ToClient, StringComparison.Ordinal);
        Assert.Equal(0, _exchange.OwedCount);
    }

    [Fact]
    public void Who_answers_what_was_not_asked_is_no_leader()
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

    private static string WordsOf(string requests) => string.Join(' ', requests.Split("\r\n").Where(line => line is not ['*' or '$', ..] and not ""));

    private void Ask(params string[] words) => _exchange.Ask(Request(words), ReplyUse.Client, mayTakeLong: false, trace: null);

    private string TakeUnsent()
    {
        var text = Encoding.UTF8.GetString(_exchange.Unsent);
        _exchange.Sent(_exchange.Unsent.Length);
        return text;
    }
}
