using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;
using RaftNode.Raft.Wal.Terms;

namespace RaftNode.Raft.Wal.Recovery;

/// <summary>Scans the WAL segments during recovery without modifying them.</summary>
internal sealed class LogScan : IDisposable
{
    private readonly LogIdentity _identity;
    private readonly SyncMarker _mark;
    private readonly EntryIndex _index;
    private readonly List<(ulong Number, IDiskFile File, SegmentHeader? Header)> _files = [];
    private readonly List<ulong> _obsolete = [];
    private readonly List<Segment> _segments = [];
    private long _lastBatch;
    private long _unsyncedStart;

    private LogScan(LogIdentity identity, SyncMarker mark, LogLimits limits)
    {
        _identity = identity;
        _mark = mark;
        _index = new EntryIndex(limits.IndexSpacingBytes);
    }

    /// <summary>Scans all segments and returns the valid part of the log.</summary>
    /// <exception cref="LogException">A segment belongs to another node or has an unsupported format version.</exception>
    /// <exception cref="DiskException">A segment can't be read.</exception>
    public static ScannedLog Run(IDisk disk, LogIdentity identity, SyncMarker mark, LogLimits limits)
    {
        using var scan = new LogScan(identity, mark, limits);
        scan.Open(disk);
        return scan.Run();
    }

    public void Dispose() => _files.ForEach(file => file.File.Dispose());

    /// <summary>
    /// Opens the last run of consecutively numbered segments. Segments before a gap were already deleted and reappeared after a power loss.
    /// </summary>
    private void Open(IDisk disk)
    {
        var numbers = disk.List().Select(name => SegmentName.TryParse(name, out var number) ? number : 0)
            .Where(number => number > 0).Order().ToList();
        var first = numbers.Count - 1;
        while (first > 0 && numbers[first - 1] == numbers[first] - 1)
        {
            first--;
        }

        _obsolete.AddRange(numbers.Take(first));
        foreach (var number in numbers.Skip(Math.Max(0, first)))
        {
            var file = disk.Open(SegmentName.Format(number));
            _files.Add((number, file, null));
            _files[^1] = (number, file, ReadHeader(file, number));
        }
    }

    private SegmentHeader? ReadHeader(IDiskFile file, ulong number)
    {
        Span<byte> bytes = stackalloc byte[SegmentHeader.Length];
        var count = file.Read(bytes, 0);
        if (!SegmentHeader.TryRead(bytes[..count], out var header))
        {
            return null;
        }

        var name = SegmentName.Format(number);
        if (header.Version != LogFormat.Version)
        {
            throw LogFormat.UnknownVersion(name, $"{header.Version}");
        }

        if (header.Identity != _identity)
        {
            throw new LogException(
                $"The file {name} belongs to {header.Identity}, but this is {_identity}. Each node needs its own directory.");
        }

        return header.Number == number ? header : null;
    }

    private ScannedLog Run()
    {
        var start = Math.Max(0, _files.FindLastIndex(file => file.Header is { IsReset: true } header && HasFirstBatch(file.File, header)));
        _obsolete.AddRange(_files.Take(start).Select(file => file.Number));
        if (start < _files.Count && _files[start].Header is { } first)
        {
            _lastBatch = first.FirstBatch - 1;
            _index.Reset(first.Base);
        }

        var next = start;
        while (next < _files.Count && TryScan(_files[next], next == start))
        {
            next++;
        }

        var search = Search(next);
        _obsolete.AddRange(_files.Skip(next).Select(file => file.Number));
        return new ScannedLog
        {
            Segments = _segments,
            Obsolete = _obsolete,
            Index = _index,
            LastBatch = _lastBatch,
            UnsyncedStart = _unsyncedStart,
            IsDamaged = search.IsDamaged,
            RepairTarget = search.RepairTarget,
        };
    }

    /// <summary>
    /// Determines whether the header of a segment's first batch is valid. A log reset takes effect only after that batch has been written.
    /// </summary>
    private bool HasFirstBatch(IDiskFile file, SegmentHeader header)
    {
        Span<byte> bytes = stackalloc byte[BatchHeader.Length];
        var count = file.Read(bytes, SegmentHeader.Length);
        return BatchHeader.TryRead(bytes[..count], _identity.Seed(header.Number), out var batch) && batch.Number == header.FirstBatch;
    }

    /// <summary>
    /// Scans a segment if it starts exactly where the previous segment ended. Returns false if the header is invalid or there is a gap.
    /// </summary>
    private bool TryScan((ulong Number, IDiskFile File, SegmentHeader? Header) file, bool isFirst)
    {
        if (file.Header is not { } header || (!isFirst && (header.FirstBatch != _lastBatch + 1 || header.Base != _index.Last)))
        {
            return false;
        }

        var scan = new SegmentScan(file.File, header, _index) { LastDurableBatch = _mark.Batch };
        scan.Run();
        _lastBatch = scan.LastBatch;
        _unsyncedStart = _mark.Batch < header.FirstBatch ? 0 : scan.UnsyncedStart;
        _segments.Add(new Segment(file.Number, header.Base, scan.End) { LowestTruncation = scan.LowestTruncation });
        return true;
    }

    /// <summary>Searches for evidence that synced data existed beyond the valid end of the log.</summary>
    /// <param name="next">The index of the first file that isn't part of the valid log.</param>
    private DataLossDetector Search(int next)
    {
        var search = new DataLossDetector(_identity, _lastBatch, _index.Spacing);
        search.Examine(_mark);
        if (_segments is [.., var last])
        {
            search.Examine(_files[next - 1].File, last.Number, last.Length);
        }

        for (var i = next; i < _files.Count; i++)
        {
            var (number, file, header) = _files[i];
            if (header is { } found)
            {
                search.Examine(found);
            }

            search.Examine(file, number, 0);
        }

        return search;
    }
}
