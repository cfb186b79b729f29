using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using RaftNode.Server.Telemetry;
using RedisLib.Resp;
using TestServers;

namespace RaftNode.Tests.Server.Instrumentation;

/// <summary>
/// Tests the spans that are created for commands. These tests run alone because the listener receives spans from every server in the
/// process.
/// </summary>
[Collection(AloneCollection.Name)]
public sealed class CommandSpansTests : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    private readonly ConcurrentQueue<Activity> _spans = new();
    private readonly ActivityListener _listener;

    public CommandSpansTests()
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == RaftNodeTelemetry.ActivitySourceName,
            Sample = static (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = _spans.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public void Dispose() => _listener.Dispose();

    [Fact]
    public async Task A_command_has_a_span_that_tells_what_it_was_and_not_what_it_said()
    {
        using var server = new InProcessServer();
        using var connection = server.Connect();

        await Eventually.Is(() => Task.FromResult(Spans("INCR", () => connection.Ask("INCR hidden")).Count > 0), Deadline);

        var span = Spans("INCR")[0];
        Assert.Equal(ActivityKind.Server, span.Kind);
        Assert.Equal("redis", span.GetTagItem("db.system.name"));
        Assert.Equal("0", span.GetTagItem("db.namespace"));
        Assert.Null(span.Parent);
        Assert.DoesNotContain(span.TagObjects, tag => $"{tag.Value}".Contains("hidden", StringComparison.Ordinal));
        Assert.InRange(span.Duration, TimeSpan.Zero, TimeSpan.FromSeconds(10));
    }

    [Fact]
    public async Task Whoever_watches_the_server_leaves_no_spans()
    {
        using var server = new InProcessServer("slowlog-log-slower-than -1");
        using var connection = server.Connect();

        await Eventually.Is(() => Task.FromResult(Spans("INCR", () => connection.AskAll([["PING"u8.ToArray()], ["INCR"u8.ToArray(), "a"u8.ToArray()]])).Count > 0), Deadline);

        Assert.Empty(Spans("PING"));
    }

    [Fact]
    public async Task Of_many_commands_some_have_a_span()
    {
        using var server = new InProcessServer("trace-spans-per-second 5", "slowlog-log-slower-than -1");
        using var connection = server.Connect();
        var start = Stopwatch.GetTimestamp();

        await Eventually.Is(() => Task.FromResult(Spans("DECR", () => connection.AskAll([.. Enumerable.Repeat<IReadOnlyList<byte[]>>(["DECR"u8.ToArray(), "many"u8.ToArray()], 1000)])).Count >= 10), Deadline);

        var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        Assert.InRange(Spans("DECR").Count, 10, 5 * (seconds + 2));
    }

    [Fact]
    public async Task A_slow_command_has_a_span_though_no_others_have()
    {
        using var server = new InProcessServer("trace-spans-per-second 0", "slowlog-log-slower-than 0");
        using var connection = server.Connect();

        await Eventually.Is(() => Task.FromResult(Spans("APPEND", () => connection.Ask("APPEND a b")).Count > 0), Deadline);

        Assert.Equal(true, Spans("APPEND")[0].GetTagItem("raftnode.slow"));
        connection.Ask("CONFIG SET slowlog-log-slower-than -1");
        var count = Spans("APPEND").Count;
        connection.Ask("APPEND a b");
        Assert.Equal(count, Spans("APPEND").Count);
    }

    [Fact]
    public async Task The_request_after_RAFT_TRACE_is_in_the_trace_of_its_client_and_no_other_is()
    {
        using var server = new InProcessServer("trace-spans-per-second 0", "slowlog-log-slower-than -1");
        using var connection = server.Connect();

        await Eventually.Is(() => Task.FromResult(Spans("SETEX", () => AskInTrace(connection, ClientSpan, "SETEX a 100 1", "GETDEL a")).Count > 0), Deadline);

        var span = Spans("SETEX")[0];
        Assert.Equal(ClientSpan, span.ParentId);
        Assert.Equal(ActivityKind.Server, span.Kind);
        Assert.Equal("SETEX", span.GetTagItem("db.operation.name"));
        Assert.Equal(ActivityStatusCode.Unset, span.Status);
        Assert.Empty(Spans("GETDEL"));
    }

    [Fact]
    public async Task A_request_that_is_refused_has_its_span_too_and_leaves_it_to_nobody_else()
    {
        using var server = new InProcessServer("trace-spans-per-second 0", "slowlog-log-slower-than -1");
        using var connection = server.Connect();

        await Eventually.Is(() => Task.FromResult(Spans("STRLEN", () => AskInTrace(connection, ClientSpan, "STRLEN", "SETRANGE a 0 b")).Count > 0), Deadline);

        Assert.Equal("ERR", Spans("STRLEN")[0].GetTagItem("db.response.status_code"));
        Assert.Equal(ActivityStatusCode.Error, Spans("STRLEN")[0].Status);
        Assert.Empty(Spans("SETRANGE"));
    }

    [Fact]
    public async Task The_span_of_a_request_that_waits_lasts_until_it_is_answered()
    {
        using var server = new InProcessServer("trace-spans-per-second 0", "slowlog-log-slower-than -1");
        using var connection = server.Connect();

        await Eventually.Is(() => Task.FromResult(Spans("BLPOP", () => AskInTrace(connection, ClientSpan, "BLPOP a 0.1", "LLEN a")).Count > 0), Deadline);

        Assert.InRange(Spans("BLPOP")[0].Duration, TimeSpan.FromSeconds(0.09), Deadline);
        Assert.Empty(Spans("LLEN"));
    }

    [Fact]
    public async Task A_trace_that_is_not_sampled_or_cannot_be_read_leaves_no_spans()
    {
        using var server = new InProcessServer("trace-spans-per-second 0", "slowlog-log-slower-than -1");
        using var connection = server.Connect();
        await Eventually.Is(() => Task.FromResult(Spans("TTL", () => AskInTrace(connection, ClientSpan, "TTL a")).Count > 0), Deadline);

        Assert.Equal("OK", AskInTrace(connection, $"{ClientSpan[..^1]}0", "PTTL a")[0].AsString());
        Assert.Equal("ERR invalid traceparent", AskInTrace(connection, "00-1-2-3", "PTTL a")[0].AsString());

        Assert.Empty(Spans("PTTL"));
    }

    private const string ClientSpan = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    private static IReadOnlyList<RespValue> AskInTrace(TestConnection connection, string trace, params string[] requests) =>
        connection.AskAll([.. requests.Prepend($"RAFT.TRACE {trace}").Select(request => request.Split(' ').Select(Encoding.ASCII.GetBytes).ToArray())]);

    private List<Activity> Spans(string name, Action? before = null)
    {
        before?.Invoke();
        return [.. _spans.Where(span => span.DisplayName == name)];
    }
}
