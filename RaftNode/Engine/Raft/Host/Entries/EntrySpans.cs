using System.Diagnostics;
using RaftNode.Raft.Core.Log;
using RaftNode.Telemetry.Tracing;

namespace RaftNode.Raft.Host.Entries;

/// <summary>
/// Creates spans for a node's work on a log entry. The spans belong to the traces of the client requests that produced the entry.
/// </summary>
internal static class EntrySpans
{
    /// <summary>
    /// The maximum age of an entry that gets spans. Without this limit, a node that catches up after an outage would stretch old traces by
    /// the length of the outage.
    /// </summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    /// <summary>Starts a span for each trace in an entry. Returns an empty list if tracing is disabled or the entry is too old.</summary>
    public static IReadOnlyList<Activity> Begin(string name, LogEntry entry, TimeProvider time)
    {
        if (!Spans.IsEnabled || entry.Kind != EntryKind.Data || !EntryTraces.HasTraces(entry.Payload.Span)
            || time.GetUtcNow().ToUnixTimeMilliseconds() - EntryReader.GetTime(entry) > MaxAge.TotalMilliseconds)
        {
            return [];
        }

        var begun = new List<Activity>();
        foreach (var trace in EntryTraces.Read(entry.Payload.Span))
        {
            if (Spans.Begin(name, ActivityKind.Internal, trace) is { } span)
            {
                span.SetTag("raftnode.raft.term", entry.Term);
                span.SetTag("raftnode.raft.index", entry.Index);
                begun.Add(span);
            }
        }

        return begun;
    }

    public static void End(IReadOnlyList<Activity> spans)
    {
        for (var i = 0; i < spans.Count; i++)
        {
            spans[i].Stop();
        }
    }
}
