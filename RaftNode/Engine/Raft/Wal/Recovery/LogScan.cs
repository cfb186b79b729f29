using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;
using RaftNode.Raft.Wal.Terms;

namespace RaftNode.Raft.Wal.Recovery;

/// <summary>Reads the files of a log, and changes none.</summary>
internal sealed class LogScan : IDisposable
{
    private readonly LogIdentity _identity;
    private readonly DurableMark _mark;
    private readonly EntryPlaces _places;
    private readonly List<(ulong Number, IDiskFile File, SegmentHeader? Header)> _files = [];
    private readonly List<ulong> _superfluous = [];
    private readonly List<Segment> _segments = [];
    private long _lastBatch;
    private long _unsureStart;

    private LogScan(LogIdentity identity, DurableMark mark, LogLimits limits)
    {
        _identity = identity;
        _mark = mark;
        _places = new EntryPlaces(limits.PlaceBytes);
    }

    /// <summary>Reads the segments of the log.</summary>
    /// <exception cref="LogException">A segment is not this member's, or has a version that this program does not read.</exception>
    /// <exception cref="DiskException">A segment cannot be read.</exception>
    public static ScannedLog Run(IDisk disk, LogIdentity identity, DurableMark mark, LogLimits limits)
    {
        using var scan = new LogScan(identity, mark, limits);
        scan.Open(disk);
        return scan.Run();
    }

    public void Dispose() => _files.ForEach(file => file.File.Dispose());

    /// <summary>
    /// Opens the consecutive segments up to the highest. Those below a gap were removed, and a power loss has brought them back.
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

        _superfluous.AddRange(numbers.Take(first));
        foreach (var number in numbers.Skip(Math.Max(0, first)))
        {
            var file = disk.Open(SegmentName.Of(number));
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

        var name = SegmentName.Of(number);
        if (header.Version != LogFormat.Version)
        {
            throw LogFormat.UnknownVersion(name, $"{header.Version}");
        }

        if (header.Identity != _identity)
        {
            throw new LogException(
                $"The file {name} belongs to {header.Identity}, and this is {_identity}. Give each member a folder of its own.");
        }

        return header.Number == number ? header : null;
    }

    private ScannedLog Run()
    {
        var start = Math.Max(0, _files.FindLastIndex(file => file.Header is { IsReset: true } header && HasBegun(file.File, header)));
        _superfluous.AddRange(_files.Take(start).Select(file => file.Number));
        if (start < _files.Count && _files[start].Header is { } first)
        {
            _lastBatch = first.FirstBatch - 1;
            _places.Reset(first.Base);
        }

        var next = start;
        while (next < _files.Count && TryScan(_files[next], next == start))
        {
            next++;
        }

        var search = Search(next);
        _superfluous.AddRange(_files.Skip(next).Select(file => file.Number));
        return new ScannedLog
        {
            Segments = _segments,
            Superfluous = _superfluous,
            Places = _places,
            LastBatch = _lastBatch,
            UnsureStart = _unsureStart,
            IsDamaged = search.IsDamaged,
            MustReach = search.MustReach,
        };
    }

    /// <summary>Whether the batch that begins the log anew is there: a reset counts with it.</summary>
    private bool HasBegun(IDiskFile file, SegmentHeader header)
    {
        Span<byte> bytes = stackalloc byte[BatchHeader.Length];
        var count = file.Read(bytes, SegmentHeader.Length);
        return BatchHeader.TryRead(bytes[..count], _identity.Seed(header.Number), out var batch) && batch.Number == header.FirstBatch;
    }

    /// <summary>Reads a segment if it continues the previous one, which proves that one complete.</summary>
    private bool TryScan((ulong Number, IDiskFile File, SegmentHeader? Header) file, bool isFirst)
    {
        if (file.Header is not { } header || (!isFirst && (header.FirstBatch != _lastBatch + 1 || header.Base != _places.Last)))
        {
            return false;
        }

        var scan = new SegmentScan(file.File, header, _places) { Sure = _mark.Batch };
        scan.Run();
        _lastBatch = scan.LastBatch;
        _unsureStart = _mark.Batch < header.FirstBatch ? 0 : scan.UnsureStart;
        _segments.Add(new Segment(file.Number, header.Base, scan.End) { LowestCut = scan.LowestCut });
        return true;
    }

    /// <summary>Looks for proofs that the log went on behind where it is intact.</summary>
    /// <param name="next">The first of the files that do not count.</param>
    private DamageSearch Search(int next)
    {
        var search = new DamageSearch(_identity, _lastBatch, _places.Spacing);
        search.Consider(_mark);
        if (_segments is [.., var last])
        {
            search.Consider(_files[next - 1].File, last.Number, last.Length);
        }

        for (var i = next; i < _files.Count; i++)
        {
            var (number, file, header) = _files[i];
            if (header is { } found)
            {
                search.Consider(found);
            }

            search.Consider(file, number, 0);
        }

        return search;
    }
}
