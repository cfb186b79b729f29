using System.Diagnostics;
using RedisLib.Connections;
using RedisLib.Telemetry;

namespace RedisLib.Tests.Connections;

/// <summary>Tests the exact bytes that the client sends to propagate trace context to the server.</summary>
public sealed class TraceTests : IDisposable
{
    private const string Get = "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n";

    private readonly Activity _request = new Activity("a request").SetIdFormat(ActivityIdFormat.W3C).Start();
    private readonly ActivityListener _listener;
    private Activity? _command;

    public TraceTests()
    {
        // The listener also sees activities from other tests in this process, so sample only those in this test's trace.
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == RedisTelemetry.ActivitySourceName,
            Sample = (ref ActivityCreationOptions<ActivityContext> options) =>
                options.Parent.TraceId != _request.TraceId ? ActivitySamplingResult.None
                : _request.Recorded ? ActivitySamplingResult.AllDataAndRecorded
                : ActivitySamplingResult.PropagationData,
            ActivityStarted = command => _command = command,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public void Dispose()
    {
        _listener.Dispose();
        _request.Dispose();
    }

    [Theory]
    [InlineData("+OK\r\n")]
    [InlineData("-ERR unknown command 'RAFT.TRACE', with args beginning with: \r\n")]
    public async Task RAFT_TRACE_precedes_a_sampled_request_and_its_reply_is_ignored(string traceReply)
    {
        _request.ActivityTraceFlags = ActivityTraceFlags.Recorded;
        var sent = "";
        await using var peer = new ScriptedPeer(async session =>
        {
            await AcceptHelloAsync(session, "raftnode");
            sent = await session.ReadAsync(Get);
            await session.WriteAsync($"{traceReply}$1\r\nv\r\n");
            await session.HoldOpenAsync();
        });
        await using var connection = new NodeConnection(new NodeConnectionOptions { Endpoint = peer.Endpoint });
        await connection.WaitUntilConnectedAsync();

        var reply = await connection.SendAsync(RedisCommand.Create("GET", "k"));

        Assert.Equal("v", reply.AsString());
        Assert.Equal(_request.SpanId, _command!.ParentSpanId);
        Assert.Equal($"*2\r\n$10\r\nRAFT.TRACE\r\n$55\r\n00-{_request.TraceId}-{_command.SpanId}-01\r\n{Get}", sent);
    }

    [Theory]
    [InlineData(false, "raftnode")]
    [InlineData(true, "search")]
    public async Task Unsampled_requests_and_requests_to_other_servers_have_no_trace_context(bool isSampled, string module)
    {
        _request.ActivityTraceFlags = isSampled ? ActivityTraceFlags.Recorded : ActivityTraceFlags.None;
        var sent = "";
        await using var peer = new ScriptedPeer(async session =>
        {
            await AcceptHelloAsync(session, module);
            sent = await session.ReadAsync(Get);
            await session.WriteAsync("$1\r\nv\r\n");
            await session.HoldOpenAsync();
        });
        await using var connection = new NodeConnection(new NodeConnectionOptions { Endpoint = peer.Endpoint });
        await connection.WaitUntilConnectedAsync();

        Assert.Equal("v", (await connection.SendAsync(RedisCommand.Create("GET", "k"))).AsString());

        Assert.NotNull(_command);
        Assert.Equal(Get, sent);
    }

    [Fact]
    public async Task A_transaction_sends_its_trace_context_before_EXEC()
    {
        _request.ActivityTraceFlags = ActivityTraceFlags.Recorded;
        var sent = "";
        await using var peer = new ScriptedPeer(async session =>
        {
            await AcceptHelloAsync(session, "raftnode");
            sent = await session.ReadAsync("EXEC\r\n");
            await session.WriteAsync("+OK\r\n+QUEUED\r\n+OK\r\n*1\r\n$1\r\nv\r\n");
            await session.HoldOpenAsync();
        });
        await using var connection = new NodeConnection(new NodeConnectionOptions { Endpoint = peer.Endpoint });
        await connection.WaitUntilConnectedAsync();

        var replies = await connection.SendBatchAsync(
            [RedisCommand.Create("MULTI"), RedisCommand.Create("GET", "k"), RedisCommand.Create("EXEC")]);

        Assert.Equal(["OK", "QUEUED", "[v]"], replies.Select(reply => reply.ToString()));
        Assert.Equal($"*1\r\n$5\r\nMULTI\r\n{Get}*2\r\n$10\r\nRAFT.TRACE\r\n$55\r\n{_command!.Id}\r\n*1\r\n$4\r\nEXEC\r\n", sent);
    }

    private static async Task AcceptHelloAsync(ScriptedPeer.Session session, string module)
    {
        await session.ReadAsync("HELLO\r\n$1\r\n3\r\n");
        await session.WriteAsync($"%1\r\n$7\r\nmodules\r\n*1\r\n%2\r\n$4\r\nname\r\n${module.Length}\r\n{module}\r\n$3\r\nver\r\n:1\r\n");
    }
}
