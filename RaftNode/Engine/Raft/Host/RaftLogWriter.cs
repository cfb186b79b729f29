using System.Diagnostics;
using RaftNode.Raft.Host.Entries;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;

namespace RaftNode.Raft.Host;

/// <summary>
/// Writes the Raft log to disk. Small writes run on the calling thread, and a background thread takes over for large writes or when the
/// disk is slow.
/// </summary>
internal sealed class RaftLogWriter : IRaftLogWriter
{
    /// <summary>
    /// The largest write to perform on the calling thread, in bytes. Larger writes take longer than a handoff to the writer thread.
    /// </summary>
    private const long MaxInlineBytes = 256 * 1024;

    /// <summary>
    /// The write duration above which the disk is considered slow and the writer thread takes over. The value is half the default heartbeat
    /// interval.
    /// </summary>
    private static readonly TimeSpan SlowWrite = TimeSpan.FromMilliseconds(30);

    /// <summary>
    /// The average write duration below which a leader writes directly on the event loop. A handoff to the writer thread costs two context
    /// switches.
    /// </summary>
    private static readonly TimeSpan FastWrite = TimeSpan.FromMilliseconds(1);

    /// <summary>The approximate number of recent writes in the moving average of the write duration.</summary>
    private const int AverageWindow = 8;

    /// <summary>The minimum interval between sync markers, which record that the log is durable.</summary>
    /// <remarks>
    /// A marker costs about a tenth of a write, and the next write serves the same purpose. Entries that no marker covers are rewritten
    /// after a restart.
    /// </remarks>
    private static readonly TimeSpan MarkInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// How long writes stay on the writer thread after the disk was found to be slow. The value is about as long as a burst of disk
    /// activity lasts.
    /// </summary>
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

    public RaftLogWriter(RecoveredLog recovered, TimeProvider time, Action wake)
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

    public DiskException? Error => _writer.Error;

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

    public void Flush(FlushMode mode)
    {
        MarkWhenDue();
        if (_posted.Count > 0)
        {
            Write(mode);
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

    private void Write(FlushMode mode)
    {
        if (_postedBytes > MaxInlineBytes || IsSlow || !TryWriteInline(mode))
        {
            _posted.ForEach(_writer.Post);
        }

        _posted.Clear();
        _postedBytes = 0;
        _unmarkedSince ??= _time.GetTimestamp();
    }

    private bool TryWriteInline(FlushMode mode)
    {
        var start = _time.GetTimestamp();
        if (!_writer.TryWrite(_posted))
        {
            return false;
        }

        // Every disk stalls occasionally, so cap the effect of a single slow write on the average.
        var elapsed = _time.GetElapsedTime(start);
        _average += (TimeSpan.FromTicks(Math.Min(elapsed.Ticks, 2 * FastWrite.Ticks)) - _average) / AverageWindow;
        _slowAt = null;
        if (elapsed > SlowWrite || (mode == FlushMode.Clients && _average > FastWrite))
        {
            _slowAt = start;
            _average = TimeSpan.Zero;
        }

        Volatile.Write(ref _durable, _posted[^1].Number);
        return true;
    }
}
