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
[Collection(NonParallelCollection.Name)]
public sealed class CommandSpansTests : IDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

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
    public async Task A_command_span_has_the_command_name_but_not_its_arguments()
    {
        using var server = new InProcessServer();
        using var connection = server.Connect();

        await Eventually.Is(() => Task.FromResult(Spans("INCR", () => connection.Execute("INCR hidden")).Count > 0), WaitTimeout);

        var span = Spans("INCR")[0];
        Assert.Equal(ActivityKind.Server, span.Kind);
        Assert.Equal("redis", span.GetTagItem("db.system.name"));
        Assert.Equal("0", span.GetTagItem("db.namespace"));
        Assert.Null(span.Parent);
        Assert.DoesNotContain(span.TagObjects, tag => $"{tag.Value}".Contains("hidden", StringComparison.Ordinal));
        Assert.InRange(span.Duration, TimeSpan.Zero, TimeSpan.FromSeconds(10));
    }

    [Fact]
    public async Task Monitoring_commands_create_no_spans()
    {
        using var server = new InProcessServer("slowlog-log-slower-than -1");
        using var connection = server.Connect();

        await Eventually.Is(
            () => Task.FromResult(
                Spans("INCR", () => connection.ExecuteAll([["PING"u8.ToArray()], ["INCR"u8.ToArray(), "a"u8.ToArray()]])).Count > 0),
            WaitTimeout);

        Assert.Empty(Spans("PING"));
    }

    [Fact]
    public async Task Slow_monitoring_handshake_and_administration_commands_start_no_traces()
    {
        using var server = new InProcessServer("slowlog-log-slower-than 0");
        using var connection = server.Connect();
        await Eventually.Is(() => Task.FromResult(Spans("INCR", () => connection.Execute("INCR a")).Count > 0), WaitTimeout);
        string[] requests =
        [
            "PING", "ROLE", "INFO commandstats", "SLOWLOG GET", "RAFT.INFO", "HELLO 2", "CLIENT SETNAME app", "SELECT 0", "ECHO a",
            "CONFIG GET save", "ACL SETUSER app", "GET __Booksleeve_TieBreak", "PUBLISH __Booksleeve_MasterChanged *",
        ];

        Array.ForEach(requests, request => connection.Execute(request));

        Assert.All(_spans, span => Assert.Equal("INCR", span.DisplayName));
    }

    [Theory]
    [InlineData("EVAL", "EVAL return 0")]
    [InlineData("PUBLISH", "PUBLISH news a")]
    [InlineData("EXEC", "MULTI", "INCR a", "EXEC")]
    public async Task A_slow_script_message_or_transaction_starts_a_trace(string name, params string[] requests)
    {
        using var server = new InProcessServer("trace-spans-per-second 0", "slowlog-log-slower-than 0");
        using var connection = server.Connect();

        await Eventually.Is(
            () => Task.FromResult(Spans(name, () => Array.ForEach(requests, request => connection.Execute(request))).Count > 0),
            WaitTimeout);
    }

    [Fact]
    public async Task Command_spans_are_rate_limited()
    {
        using var server = new InProcessServer("trace-spans-per-second 5", "slowlog-log-slower-than -1");
        using var connection = server.Connect();
        var start = Stopwatch.GetTimestamp();

        await Eventually.Is(
            () => Task.FromResult(Spans("DECR", () => connection.ExecuteAll(
                [.. Enumerable.Repeat<IReadOnlyList<byte[]>>(["DECR"u8.ToArray(), "many"u8.ToArray()], 1000)])).Count >= 10),
            WaitTimeout);

        var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        Assert.InRange(Spans("DECR").Count, 10, 5 * (seconds + 2));
    }

    [Fact]
    public async Task A_slow_command_has_a_span_even_when_sampling_is_off()
    {
        using var server = new InProcessServer("trace-spans-per-second 0", "slowlog-log-slower-than 0");
        using var connection = server.Connect();

        await Eventually.Is(() => Task.FromResult(Spans("APPEND", () => connection.Execute("APPEND a b")).Count > 0), WaitTimeout);

        Assert.Equal(true, Spans("APPEND")[0].GetTagItem("raftnode.slow"));
        connection.Execute("CONFIG SET slowlog-log-slower-than -1");
        var count = Spans("APPEND").Count;
        connection.Execute("APPEND a b");
        Assert.Equal(count, Spans("APPEND").Count);
    }

    [Fact]
    public async Task RAFT_TRACE_applies_only_to_the_next_request()
    {
        using var server = new InProcessServer("trace-spans-per-second 0", "slowlog-log-slower-than -1");
        using var connection = server.Connect();

        await Eventually.Is(
            () => Task.FromResult(Spans("SETEX", () => ExecuteInTrace(connection, ClientSpan, "SETEX a 100 1", "GETDEL a")).Count > 0),
            WaitTimeout);

        var span = Spans("SETEX")[0];
        Assert.Equal(ClientSpan, span.ParentId);
        Assert.Equal(ActivityKind.Server, span.Kind);
        Assert.Equal("SETEX", span.GetTagItem("db.operation.name"));
        Assert.Equal(ActivityStatusCode.Unset, span.Status);
        Assert.Empty(Spans("GETDEL"));
    }

    [Fact]
    public async Task A_rejected_request_gets_a_span_and_does_not_pass_its_trace_to_the_next_request()
    {
        using var server = new InProcessServer("trace-spans-per-second 0", "slowlog-log-slower-than -1");
        using var connection = server.Connect();

        await Eventually.Is(
            () => Task.FromResult(Spans("STRLEN", () => ExecuteInTrace(connection, ClientSpan, "STRLEN", "SETRANGE a 0 b")).Count > 0),
            WaitTimeout);

        Assert.Equal("ERR", Spans("STRLEN")[0].GetTagItem("db.response.status_code"));
        Assert.Equal(ActivityStatusCode.Error, Spans("STRLEN")[0].Status);
        Assert.Empty(Spans("SETRANGE"));
    }

    [Fact]
    public async Task The_span_of_a_blocking_request_lasts_until_its_reply()
    {
        using var server = new InProcessServer("trace-spans-per-second 0", "slowlog-log-slower-than -1");
        using var connection = server.Connect();

        await Eventually.Is(
            () => Task.FromResult(Spans("BLPOP", () => ExecuteInTrace(connection, ClientSpan, "BLPOP a 0.1", "LLEN a")).Count > 0),
            WaitTimeout);

        Assert.InRange(Spans("BLPOP")[0].Duration, TimeSpan.FromSeconds(0.09), WaitTimeout);
        Assert.Empty(Spans("LLEN"));
    }

    [Fact]
    public async Task An_unsampled_or_invalid_trace_creates_no_spans()
    {
        using var server = new InProcessServer("trace-spans-per-second 0", "slowlog-log-slower-than -1");
        using var connection = server.Connect();
        await Eventually.Is(
            () => Task.FromResult(Spans("TTL", () => ExecuteInTrace(connection, ClientSpan, "TTL a")).Count > 0), WaitTimeout);

        Assert.Equal("OK", ExecuteInTrace(connection, $"{ClientSpan[..^1]}0", "PTTL a")[0].AsString());
        Assert.Equal("ERR invalid traceparent", ExecuteInTrace(connection, "00-1-2-3", "PTTL a")[0].AsString());

        Assert.Empty(Spans("PTTL"));
    }

    private const string ClientSpan = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    private static IReadOnlyList<RespValue> ExecuteInTrace(TestConnection connection, string trace, params string[] requests) =>
        connection.ExecuteAll(
            [.. requests.Prepend($"RAFT.TRACE {trace}").Select(request => request.Split(' ').Select(Encoding.ASCII.GetBytes).ToArray())]);

    private List<Activity> Spans(string name, Action? before = null)
    {
        before?.Invoke();
        return [.. _spans.Where(span => span.DisplayName == name)];
    }
}
