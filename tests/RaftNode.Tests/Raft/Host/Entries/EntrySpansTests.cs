using System.Diagnostics;
using RaftNode.Commands;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Host.Entries;
using RaftNode.Telemetry.Tracing;

namespace RaftNode.Tests.Raft.Host.Entries;

/// <summary>
/// Tests the tracing spans of log entries. These tests run in isolation because the listener would also receive spans from other in-process
/// servers.
/// </summary>
[Collection(NonParallelCollection.Name)]
public sealed class EntrySpansTests : IDisposable
{
    private readonly ManualTime _time = new();
    private readonly ActivityListener _listener = new()
    {
        ShouldListenTo = source => source.Name == Spans.SourceName,
        Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
    };

    public EntrySpansTests() => ActivitySource.AddActivityListener(_listener);

    public void Dispose() => _listener.Dispose();

    [Fact]
    public void An_entry_has_a_span_in_the_trace_of_each_of_its_requests()
    {
        var span = Assert.Single(EntrySpans.Begin("append", CreateEntry(Trace), _time));

        Assert.Equal(Trace.TraceId, span.TraceId);
        Assert.Equal(Trace.SpanId, span.ParentSpanId);
        Assert.Equal(5L, span.GetTagItem("raftnode.raft.index"));
        Assert.Null(Activity.Current);
        Assert.Empty(EntrySpans.Begin("append", CreateEntry(null), _time));
    }

    /// <summary>A span for a late entry would stretch the trace over the whole time that the node was offline.</summary>
    [Fact]
    public void An_entry_that_arrives_late_has_no_span()
    {
        var entry = CreateEntry(Trace);
        _time.Advance(TimeSpan.FromSeconds(11));

        Assert.Empty(EntrySpans.Begin("append", entry, _time));
    }

    /// <summary>Entries come from other nodes, so their timestamps can't be assumed to be valid.</summary>
    [Fact]
    public void An_entry_with_an_invalid_timestamp_does_not_throw()
    {
        var entry = CreateEntry(Trace);
        var payload = entry.Payload.ToArray();
        payload.AsSpan(1, sizeof(long)).Fill(0x7F);

        EntrySpans.End(EntrySpans.Begin("append", entry with { Payload = payload }, _time));
    }

    private static ActivityContext Trace { get; } =
        new(ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded, isRemote: true);

    private LogEntry CreateEntry(ActivityContext? trace)
    {
        var effects = new Effects { Trace = trace };
        effects.Begin(0).WriteArrayHeader(1);
        var writer = new EntryWriter();
        var now = _time.GetUtcNow().ToUnixTimeMilliseconds();
        writer.Add(effects, now);
        return new LogEntry(new LogPosition(2, 5), EntryKind.Data, writer.Seal(now)[0]);
    }
}
