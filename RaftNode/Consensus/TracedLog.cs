using System.Diagnostics;
using RaftNode.Consensus.Entries;
using RaftNode.Persistence.ConsensusLog;
using RaftNode.Persistence.ConsensusLog.Disks;

namespace RaftNode.Consensus;

/// <summary>A log that records a span for the write of each traced entry.</summary>
internal sealed class TracedLog(IGroupLog log, TimeProvider time) : IGroupLog
{
    private readonly Queue<(long Write, IReadOnlyList<Activity> Spans)> _open = new();

    /// <summary>Reading it ends the spans of finished writes.</summary>
    public long Durable
    {
        get
        {
            var durable = log.Durable;
            while (_open.TryPeek(out var oldest) && oldest.Write <= durable)
            {
                EntrySpans.End(_open.Dequeue().Spans);
            }

            return durable;
        }
    }

    public DiskException? Problem => log.Problem;

    public long PendingBytes => log.PendingBytes;

    public LogStatistics Statistics => log.Statistics;

    public void Post(LogWrite write)
    {
        for (var i = 0; i < write.Entries.Count; i++)
        {
            if (EntrySpans.Begin("append", write.Entries[i], time) is { Count: > 0 } spans)
            {
                _open.Enqueue((write.Number, spans));
            }
        }

        log.Post(write);
    }

    public void Flush(DiskNeed need) => log.Flush(need);

    public void PostCompact(long index) => log.PostCompact(index);

    public void Dispose() => log.Dispose();
}
