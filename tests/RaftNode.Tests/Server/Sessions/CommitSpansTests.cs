using System.Collections.Concurrent;
using System.Diagnostics;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Tracing;

namespace RaftNode.Tests.Server.Sessions;

/// <summary>
/// Tests the spans for requests that wait for the Raft group. These tests run alone because the listener receives spans from every server
/// in the process.
/// </summary>
[Collection(NonParallelCollection.Name)]
public sealed class CommitSpansTests : IDisposable
{
    private readonly ConcurrentQueue<Activity> _ended = new();
    private readonly ActivityListener _listener;

    public CommitSpansTests()
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == Spans.SourceName,
            Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = _ended.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public void Dispose() => _listener.Dispose();

    [Theory]
    [InlineData(true, ActivityStatusCode.Unset)]
    [InlineData(false, ActivityStatusCode.Error)]
    public void Request_spans_end_on_commit_and_are_errors_if_the_outcome_is_unknown(bool isCommitted, ActivityStatusCode status)
    {
        var spans = new CommitSpans();
        spans.Add(Spans.Begin("write", ActivityKind.Server, parent: default)!, isInLog: true);
        spans.Add(Spans.Begin("read", ActivityKind.Server, parent: default)!, isInLog: false);
        spans.Begin();
        Assert.Empty(_ended);

        spans.End(isCommitted);

        Assert.Equal(["commit", "confirm", "write", "read"], _ended.Select(span => span.OperationName));
        Assert.All(_ended, span => Assert.Equal(status, span.Status));
    }
}
