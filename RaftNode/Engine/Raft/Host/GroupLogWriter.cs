using System.Diagnostics;
using RaftNode.Raft.Host.Entries;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;

namespace RaftNode.Raft.Host;

/// <summary>The log on the disk, with the thread that writes it while the disk is slow or much is to be written.</summary>
internal sealed class GroupLogWriter : IGroupLog
{
    /// <summary>A larger write takes longer than handing it to the writing thread.</summary>
    private const long MaxBytesAtOnce = 256 * 1024;

    /// <summary>After a write this slow, the writing thread takes over for a while. It is half a heartbeat.</summary>
    private static readonly TimeSpan SlowWrite = TimeSpan.FromMilliseconds(30);

    /// <summary>A leader writes on the event loop while writes average less than this. A hand-off costs two thread switches.</summary>
    private static readonly TimeSpan QuickWrite = TimeSpan.FromMilliseconds(1);

    /// <summary>The number of the last writes that make the average time of a write, about.</summary>
    private const int AveragedWrites = 8;

    /// <summary>
    /// The least interval between marks. A mark costs a tenth of a write, and the next write is as good a proof. Unmarked entries are
    /// written again after a restart.
    /// </summary>
    private static readonly TimeSpan MarkInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>The time for which the writing thread keeps a slow disk: about as long as a busy disk stays busy.</summary>
    private static readonly TimeSpan SlowTime = TimeSpan.FromSeconds(1);

    private readonly RecoveredLog _recovered;
    private readonly ConsensusLogWriter _writer;
    private readonly TimeProvider _time;
    private readonly List<LogWrite> _posted = [];
    private readonly Queue<(long Write, IReadOnlyList<Activity> Spans)> _traced = new();
    private long _postedBytes;
    private long _durable;
    private long? _slowAt;
    private long? _unmarkedSince;
    private TimeSpan _average;

    public GroupLogWriter(RecoveredLog recovered, TimeProvider time, Action wake)
    {
        _recovered = recovered;
        _time = time;
        _writer = recovered.StartWriter(
            durable =>
            {
                Volatile.Write(ref _durable, durable.Number);
                wake();
            },
            _ => wake());
    }

    public long Durable => Volatile.Read(ref _durable);

    public DiskException? Problem => _writer.Problem;

    public long PendingBytes => _writer.PendingBytes + _postedBytes;

    public LogStatistics Statistics => _writer.Statistics;

    public void Post(LogWrite write)
    {
        _posted.Add(write);
        _postedBytes += write.Size;
        for (var i = 0; i < write.Entries.Count; i++)
        {
            if (EntrySpans.Begin("append", write.Entries[i], _time) is { Count: > 0 } spans)
            {
                _traced.Enqueue((write.Number, spans));
            }
        }
    }

    public void Flush(DiskNeed need)
    {
        MarkWhenDue();
        if (_posted.Count > 0)
        {
            Write(need);
        }

        while (_traced.TryPeek(out var oldest) && oldest.Write <= Durable)
        {
            EntrySpans.End(_traced.Dequeue().Spans);
        }
    }

    public void PostCompact(long index) => _writer.PostCompact(index);

    public void Dispose()
    {
        _posted.ForEach(_writer.Post);
        _writer.Dispose();
        _recovered.Reader.Dispose();
    }

    private bool IsSlow => _slowAt is { } slowAt && _time.GetElapsedTime(slowAt) < SlowTime;

    private void MarkWhenDue()
    {
        if (!IsSlow && _unmarkedSince is { } since && _time.GetElapsedTime(since) >= MarkInterval && _writer.TryMark())
        {
            _unmarkedSince = null;
        }
    }

    private void Write(DiskNeed need)
    {
        if (_postedBytes > MaxBytesAtOnce || IsSlow || !TryWriteAtOnce(need))
        {
            _posted.ForEach(_writer.Post);
        }

        _posted.Clear();
        _postedBytes = 0;
        _unmarkedSince ??= _time.GetTimestamp();
    }

    private bool TryWriteAtOnce(DiskNeed need)
    {
        var start = _time.GetTimestamp();
        if (!_writer.TryWrite(_posted))
        {
            return false;
        }

        // Every disk stalls now and then, so one slow write counts only up to a limit.
        var elapsed = _time.GetElapsedTime(start);
        _average += (TimeSpan.FromTicks(Math.Min(elapsed.Ticks, 2 * QuickWrite.Ticks)) - _average) / AveragedWrites;
        _slowAt = null;
        if (elapsed > SlowWrite || (need == DiskNeed.Clients && _average > QuickWrite))
        {
            _slowAt = start;
            _average = TimeSpan.Zero;
        }

        Volatile.Write(ref _durable, _posted[^1].Number);
        return true;
    }
}
