using System.Diagnostics;
using RaftNode.Raft.Core.Log;
using RaftNode.Telemetry.Tracing;

namespace RaftNode.Raft.Host.Entries;

/// <summary>The spans for a member's work on an entry, in the traces of the clients that asked for its changes.</summary>
internal static class EntrySpans
{
    /// <summary>Older entries get no spans: a member that was away would stretch their traces by its whole absence.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    /// <summary>Begins a span for each trace of an entry; none if tracing is off.</summary>
    public static IReadOnlyList<Activity> Begin(string name, LogEntry entry, TimeProvider time)
    {
        if (!Spans.AreWanted || entry.Kind != EntryKind.Data || !EntryTraces.AreIn(entry.Payload.Span)
            || time.GetUtcNow().ToUnixTimeMilliseconds() - EntryReader.TimeOf(entry) > MaxAge.TotalMilliseconds)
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
