using System.Text;
using RedisTopologies.Hosting.Drills.Recording;
using RedisTopologies.Hosting.Drills.Timeline;
using RedisTopologies.Hosting.Experiments;

namespace Hosting.Tests.Drills;

/// <summary>Feeds conversations to a tap in chunks of seeded, random sizes.</summary>
public sealed class ConnectionTapTests
{
    private static readonly Dictionary<string, CommandShape> Shapes = new (string Names, CommandShape Shape)[]
    {
        ("GET HMGET", new(CommandAccess.Read, 1, 1, 1)),
        ("SET DEL INCR BLPOP XREADGROUP", new(CommandAccess.Write, 1, 1, 1)),
        ("PING SELECT AUTH HELLO CLIENT MULTI EXEC EVAL EVALSHA PUBLISH SUBSCRIBE UNSUBSCRIBE PSUBSCRIBE", 
            new(CommandAccess.None, 0, 0, 0)),
    }.SelectMany(one => one.Names.Split(' '), (one, name) => (name, one.Shape)).ToDictionary(StringComparer.Ordinal);

    private readonly Random _random = new(50);
    private readonly AppTraffic _traffic = new();
    private readonly List<Signal> _signals = [];
    private readonly ConnectionTap _tap;

    public ConnectionTapTests() => _tap = new(new(_traffic, Process: 1), Shapes);

    [Fact]
    public void Pipelined_replies_are_matched_with_their_requests()
    {
        Send($"set big:1 {new string('x', 300_000)}", "PING", "INCR hits", "GET user:7", "NOSUCH thing", "GET __Booksleeve_TieBreak");
        Reply("+OK", "+PONG", "-READONLY You can't write", $"$200000|{new string('y', 200_000)}", "-ERR unknown", "$-1");

        var sample = Take();
        Assert.Equal(["GET on user:*", "SET on big:*"], Describe(sample));
        Assert.Equal([new("READONLY", "INCR on hits", 1)], sample.Errors);
        Assert.True(_tap.IsOnReplica);
    }

    [Theory]
    [InlineData("GET shop__MSOCV_redis-resilience-probe", "Resilience", 0)]
    [InlineData("HMGET redis-resilience-probe absexp sldexp data", "Resilience", 0)]
    [InlineData("HMGET v2:__fc:t:* absexp sldexp data", "FusionCache", 1)]
    [InlineData("HMGET price:1 amount", "None", 1)]
    public void A_read_reveals_its_library_and_a_probe_is_not_work(string request, string feature, int work)
    {
        Send(request);
        Reply("$-1");

        Assert.Equal((feature, work), ($"{_traffic.Features}", Describe(Take()).Length));
    }

    [Theory]
    [InlineData("*1|:1", 1)]
    [InlineData("*1|-NOSCRIPT No matching script", 0)]
    [InlineData("*-1", 0)]
    [InlineData("_", 0)]
    [InlineData("-EXECABORT Transaction discarded", 0)]
    public void A_queued_command_counts_only_if_its_transaction_runs(string result, int count)
    {
        Send("MULTI", "INCR hits", "EXEC");
        Reply("+OK", "+QUEUED");
        Assert.Empty(Take().Counts);

        Reply(result);
        Assert.Equal(count, Describe(Take()).Length);
    }

    [Fact]
    public void A_command_belongs_to_the_database_that_was_last_selected_successfully()
    {
        Send("SELECT 3", "GET a", "PUBLISH news 1", "SELECT 99");
        Reply("+OK", "$1|x", ":0", "-ERR DB index is out of range");
        Send("GET b");
        Reply("$1|x");

        Assert.Equal(["GET on a in database 3", "GET on b in database 3", "PUBLISH on news"], Describe(Take()));
        Assert.Equal(new TrafficTotals(Calls: 5, RoundTrips: 2, Bytes: 175), _traffic.TakeUsage().Totals);
    }

    [Fact]
    public void Polls_are_counted_apart_from_their_results_and_deletions_by_key()
    {
        Send("BLPOP jobs mails 1", "BLPOP jobs mails 1", "SET lock 1 NX", "DEL user:1 user:2 user:3");
        Reply("*-1", "*2|$4|jobs|$1|x", "$-1", ":0");

        Assert.Equal(
            ["2 BLPOP on jobs", "1 BLPOP on jobs with a result", "1 SET on lock", "3 DEL on user:*"],
            Take().Counts.Where(one => _signals[one.Signal].Pattern is not null).Select(one => $"{one.Count} {_signals[one.Signal]}"));
        Assert.Equal(["jobs", "mails"], _traffic.Queues.Select(queue => queue.Name));
    }

    [Fact]
    public void A_script_has_the_same_name_by_text_and_by_hash()
    {
        Send("EVALSHA 63143B6F8007B98C53CA2149822777B3566F9241 1 lock:1", "EVAL return 1 lock:2", "EVAL return 0 secret");
        Reply("-NOSCRIPT No matching script", "$-1", "$-1");

        var sample = Take();
        Assert.Equal(["script 63143b", "script 63143b on lock:*"], Describe(sample));
        Assert.Equal("script 63143b on lock:*", Assert.Single(sample.Errors).Command);
    }

    [Theory]
    [InlineData('*')]
    [InlineData('>')]
    public void Subscriptions_and_messages_do_not_disturb_the_replies(char type)
    {
        Send("SUBSCRIBE news room:1 room:2", "GET a", "UNSUBSCRIBE room:1", "INCR b");
        Reply($"{type}3|$9|subscribe|$4|news|:1", $"{type}3|$9|subscribe|$6|room:1|:2", $"{type}3|$9|subscribe|$6|room:2|:3");
        Reply($"{type}3|$7|message|$4|news|$6|secret", "-LOADING", $"{type}3|$11|unsubscribe|$6|room:1|:2", ":1");

        Assert.Equal(["INCR on b", "messages on news"], Describe(Take()));
        Assert.Equal(["news", "room:*"], _tap.Subscriptions.Select(signal => signal.Pattern).Order());

        Send("UNSUBSCRIBE", "GET c");
        Reply($"{type}3|$11|unsubscribe|$4|news|:1", $"{type}3|$11|unsubscribe|$6|room:2|:0", "*3|$7|message|$6|secret|$1|x");

        Assert.Equal(["GET on c"], Describe(Take()));
        Assert.Empty(_tap.Subscriptions);
    }

    [Fact]
    public void In_RESP3_a_value_is_not_mistaken_for_a_message()
    {
        Send("SUBSCRIBE news", "GET a");
        Reply(">3|$9|subscribe|$4|news|:1", "*2|$7|message|$6|secret");

        Assert.Equal(["GET on a"], Describe(Take()));
    }

    [Fact]
    public void A_command_that_keeps_waiting_for_data_counts_as_work()
    {
        Send("XREADGROUP GROUP billing worker BLOCK 0 STREAMS orders >");

        Assert.Empty(Take().Counts);
        Assert.Equal(["XREADGROUP in the consumer group billing on orders"], Describe(Take()));
    }

    [Theory]
    [InlineData("StackExchange.Redis 2.5.61", "CLIENT SETNAME laptop(SE.Redis-v2.5.61.22961)")]
    [InlineData("StackExchange.Redis 2.13.23", "CLIENT SETINFO lib-name SE.Redis-aspire", "CLIENT SETINFO lib-ver 2.13.23.1")]
    [InlineData("ioredis 6.1.0", "client SETINFO LIB-VER 6.1.0", "client SETINFO LIB-NAME ioredis(bullmq_v6)")]
    [InlineData(null, "HELLO 3 AUTH default secret SETNAME my-secret-name")]
    public void A_client_is_identified_by_its_handshake(string? client, params string[] requests)
    {
        Send(requests);

        Assert.Equal(client, _traffic.Clients.SingleOrDefault()?.ToString());
    }

    [Theory]
    [InlineData("PING\r\n")]
    [InlineData("*3\r\n$6\r\nCLIENT\r\n$5\r\nREPLY\r\n$3\r\nOFF\r\n")]
    public void A_connection_that_cannot_be_followed_is_reported_and_ignored(string request)
    {
        _tap.Read(Encoding.ASCII.GetBytes(request), isRequest: true);
        Send("GET a");
        Reply("+OK", "+OK");

        Assert.True(_traffic.HasUnreadableTraffic);
        Assert.Empty(Take().Counts);
    }

    [Theory]
    [InlineData(10, "SET on early")]
    [InlineData(300_000)]
    public void Traffic_that_precedes_the_attribution_counts_unless_it_exceeds_the_backlog(int valueBytes, params string[] expected)
    {
        var client = new DrillClient();
        Feed(chunk => client.Record(chunk, isRequest: true), [$"*3|$3|SET|$5|early|${valueBytes}|{new string('x', valueBytes)}"]);
        Feed(chunk => client.Record(chunk, isRequest: false), ["+OK"]);

        client.SetOwner(new(_traffic, Process: 1), Shapes);

        Assert.Equal(expected, Describe(Take()));
        Assert.Equal(expected.Length == 0, _traffic.HasUnreadableTraffic);
    }

    private string[] Describe(AppSample sample) =>
    [
        .. sample.Counts.Select(count => _signals[count.Signal]).Where(signal => signal is { IsWork: true, Pattern: not null })
            .Select(signal => $"{signal}").Order(StringComparer.Ordinal),
    ];

    private AppSample Take()
    {
        _tap.CountWaiting();
        return _traffic.AddTo(new(0), _signals);
    }

    private void Send(params string[] requests) => Feed(
        chunk => _tap.Read(chunk, isRequest: true),
        requests.Select(request => request.Split(' '))
            .Select(words => $"*{words.Length}|{string.Join('|', words.Select(word => $"${word.Length}|{word}"))}"));

    private void Reply(params string[] replies) => Feed(chunk => _tap.Read(chunk, isRequest: false), replies);

    /// <summary>Passes on values in which each <c>|</c> is a line break.</summary>
    private void Feed(Action<ReadOnlySpan<byte>> read, IEnumerable<string> values)
    {
        var bytes = Encoding.ASCII.GetBytes($"{string.Join('|', values)}|".Replace("|", "\r\n", StringComparison.Ordinal));
        for (var rest = bytes.AsSpan(); !rest.IsEmpty;)
        {
            var count = Math.Min(rest.Length, _random.Next(1, 60));
            read(rest[..count]);
            rest = rest[count..];
        }
    }
}
