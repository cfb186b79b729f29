using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;

namespace RaftNode.Raft.Wal.Writing;

/// <summary>The segments of a log, the last of which grows.</summary>
/// <remarks>One thread uses it, though any may read <see cref="Size"/>.</remarks>
internal sealed class SegmentFiles : IDisposable
{
    private readonly IDisk _disk;
    private readonly LogIdentity _identity;
    private readonly SyncMeter _meter;
    private readonly SegmentOutput _output = new();
    private readonly PreallocatedSpace _prepared;
    private readonly SpareSegment _spare;
    private readonly Lock _lock = new();
    private readonly List<Segment> _segments;
    private SegmentHeader? _newHeader;
    private IDiskFile? _file;

    public SegmentFiles(IDisk disk, LogIdentity identity, LogLimits limits, IReadOnlyList<Segment> segments, SyncMeter meter)
    {
        _disk = disk;
        _identity = identity;
        _meter = meter;
        _prepared = new PreallocatedSpace(limits);
        _spare = new SpareSegment(disk, limits);
        _segments = [.. segments];
        if (_segments is [.., var last])
        {
            _file = disk.Open(SegmentName.Of(last.Number));
            _prepared.Begin(_file);
        }
    }

    /// <summary>The number of segments, and the number of bytes in them that count.</summary>
    public (int Count, long Bytes) Size
    {
        get
        {
            lock (_lock)
            {
                return (_segments.Count, _segments.Sum(segment => segment.Length));
            }
        }
    }

    /// <summary>The number of bytes in the last segment that count; null when there is none.</summary>
    public long? LastLength => _segments is [.., var last] ? last.Length : null;

    /// <summary>Begins a segment. Its header is written with its first batch.</summary>
    /// <param name="position">The position at which the log ends.</param>
    /// <param name="batch">The number of the first batch.</param>
    /// <param name="isReset">Whether the log begins anew.</param>
    public void Begin(LogPosition position, long batch, bool isReset)
    {
        _file?.Dispose();
        var number = _segments is [.., var last] ? last.Number + 1 : 1;
        _newHeader = new SegmentHeader(LogFormat.Version, _identity, number, batch, position, isReset);
        _file = _spare.Begin(number);
        _prepared.Begin(_file);
        lock (_lock)
        {
            _segments.Add(new Segment(number, position, 0));
        }
    }

    /// <summary>Appends a batch to the last segment, and returns when it is on the disk.</summary>
    /// <returns>The place of the first record.</returns>
    public EntryPlace Append(BatchHeader batch, IReadOnlyList<PlannedRecord> records)
    {
        var segment = _segments[^1];
        _output.Begin(_file!, _identity.Seed(segment.Number), segment.Length);
        if (_newHeader is { } header)
        {
            _output.Append(header);
        }

        _output.Append(batch);
        var body = _output.Offset;
        var lowestCut = segment.LowestCut;
        for (var i = 0; i < records.Count; i++)
        {
            _output.Append(records[i]);
            lowestCut = records[i].Entry is null ? Math.Min(lowestCut, records[i].TruncateFrom) : lowestCut;
        }

        _output.Flush();
        _prepared.Follow(_output.Offset, _output.Offset - segment.Length);
        _meter.Measure(_file!.Sync);
        if (_newHeader is not null)
        {
            _disk.SyncFolder();
            _newHeader = null;
        }

        lock (_lock)
        {
            _segments[^1] = segment with { Length = _output.Offset, LowestCut = lowestCut };
        }

        return new EntryPlace(default, segment.Number, body);
    }

    /// <summary>
    /// Counts the segments, from the first on, that are not needed for entries above an index, and tells the position at which the log
    /// begins without them. Some stay that have the entry which a later truncation left as the last one.
    /// </summary>
    public (int Count, LogPosition Base) Below(long index)
    {
        var lowestCut = long.MaxValue;
        for (var i = _segments.Count - 1; i > 0; i--)
        {
            lowestCut = Math.Min(lowestCut, _segments[i].LowestCut);
            if (_segments[i].Base.Index <= index && _segments[i].Base.Index < lowestCut)
            {
                return (i, _segments[i].Base);
            }
        }

        return (0, default);
    }

    /// <summary>
    /// Removes segments, from the first on, and keeps the highest of them for later. It goes for good before the others: those that a loss
    /// of power brings back have a gap behind them then, and are not taken for the beginning of the log.
    /// </summary>
    public void Delete(int count)
    {
        if (count == 0)
        {
            return;
        }

        _spare.Remove(_segments[count - 1]);
        _disk.SyncFolder();
        for (var i = count - 2; i >= 0; i--)
        {
            _disk.Delete(SegmentName.Of(_segments[i].Number));
        }

        lock (_lock)
        {
            _segments.RemoveRange(0, count);
        }
    }

    /// <summary>Removes all segments but the last one.</summary>
    public void DeleteAllButLast() => Delete(_segments.Count - 1);

    public void Dispose() => _file?.Dispose();
}
