using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;

namespace RaftNode.Raft.Wal.Writing;

/// <summary>Manages the segment files of the WAL and appends batches to the last segment.</summary>
/// <remarks>Only <see cref="Size"/> is thread-safe.</remarks>
internal sealed class SegmentFiles : IDisposable
{
    private readonly IDisk _disk;
    private readonly LogIdentity _identity;
    private readonly SyncMeter _meter;
    private readonly SegmentOutput _output = new();
    private readonly PreallocatedSpace _preallocated;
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
        _preallocated = new PreallocatedSpace(limits);
        _spare = new SpareSegment(disk, limits);
        _segments = [.. segments];
        if (_segments is [.., var last])
        {
            _file = disk.Open(SegmentName.Format(last.Number));
            _preallocated.Begin(_file);
        }
    }

    /// <summary>Gets the number of segments and the total number of valid bytes in them.</summary>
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

    /// <summary>Gets the number of valid bytes in the last segment, or null if there are no segments.</summary>
    public long? LastLength => _segments is [.., var last] ? last.Length : null;

    /// <summary>Starts a new segment. The segment header is written together with the first batch.</summary>
    /// <param name="position">The current end of the log.</param>
    /// <param name="batch">The number of the segment's first batch.</param>
    /// <param name="isReset">Whether the log restarts with this segment.</param>
    public void Begin(LogPosition position, long batch, bool isReset)
    {
        _file?.Dispose();
        var number = _segments is [.., var last] ? last.Number + 1 : 1;
        _newHeader = new SegmentHeader(LogFormat.Version, _identity, number, batch, position, isReset);
        _file = _spare.Begin(number);
        _preallocated.Begin(_file);
        lock (_lock)
        {
            _segments.Add(new Segment(number, position, 0));
        }
    }

    /// <summary>Appends a batch to the last segment and waits until it is durable.</summary>
    /// <returns>The location of the first record in the batch.</returns>
    public EntryLocation Append(BatchHeader batch, IReadOnlyList<PlannedRecord> records)
    {
        var segment = _segments[^1];
        _output.Begin(_file!, _identity.Seed(segment.Number), segment.Length);
        if (_newHeader is { } header)
        {
            _output.Append(header);
        }

        _output.Append(batch);
        var body = _output.Offset;
        var lowestTruncation = segment.LowestTruncation;
        for (var i = 0; i < records.Count; i++)
        {
            _output.Append(records[i]);
            lowestTruncation = records[i].Entry is null ? Math.Min(lowestTruncation, records[i].TruncateFrom) : lowestTruncation;
        }

        _output.Flush();
        _preallocated.OnBatchWritten(_output.Offset, _output.Offset - segment.Length);
        _meter.Measure(_file!.Sync);
        if (_newHeader is not null)
        {
            _disk.SyncDirectory();
            _newHeader = null;
        }

        lock (_lock)
        {
            _segments[^1] = segment with { Length = _output.Offset, LowestTruncation = lowestTruncation };
        }

        return new EntryLocation(default, segment.Number, body);
    }

    /// <summary>
    /// Returns how many of the oldest segments can be deleted when compacting up to an index, and the resulting start of the log. A segment
    /// is kept if a later truncation record refers back to its entries.
    /// </summary>
    public (int Count, LogPosition Base) FindCompactable(long index)
    {
        var lowestTruncation = long.MaxValue;
        for (var i = _segments.Count - 1; i > 0; i--)
        {
            lowestTruncation = Math.Min(lowestTruncation, _segments[i].LowestTruncation);
            if (_segments[i].Base.Index <= index && _segments[i].Base.Index < lowestTruncation)
            {
                return (i, _segments[i].Base);
            }
        }

        return (0, default);
    }

    /// <summary>Deletes the specified number of oldest segments, possibly keeping one file for reuse.</summary>
    /// <remarks>
    /// The newest of these segments is removed and synced first. If a power loss restores any of the others, recovery sees a gap and
    /// ignores them.
    /// </remarks>
    public void Delete(int count)
    {
        if (count == 0)
        {
            return;
        }

        _spare.Remove(_segments[count - 1]);
        _disk.SyncDirectory();
        for (var i = count - 2; i >= 0; i--)
        {
            _disk.Delete(SegmentName.Format(_segments[i].Number));
        }

        lock (_lock)
        {
            _segments.RemoveRange(0, count);
        }
    }

    /// <summary>Deletes all segments except the last one.</summary>
    public void DeleteAllButLast() => Delete(_segments.Count - 1);

    public void Dispose() => _file?.Dispose();
}
