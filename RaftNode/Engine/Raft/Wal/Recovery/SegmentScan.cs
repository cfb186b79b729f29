using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;

namespace RaftNode.Raft.Wal.Recovery;

/// <summary>Reads a segment from its beginning, as far as it is intact.</summary>
/// <param name="file">The segment.</param>
/// <param name="header">The segment's header.</param>
/// <param name="places">Takes the places of the entries that are found; it has those of the segments before.</param>
internal sealed class SegmentScan(IDiskFile file, SegmentHeader header, EntryPlaces places)
{
    private readonly SegmentCursor _cursor = new(file, SegmentHeader.Length, places.Spacing);
    private readonly uint _seed = header.Identity.Seed(header.Number);
    private readonly List<EntryPlace> _records = [];

    /// <summary>The number of the last batch that is intact, or one less than that of the first.</summary>
    public long LastBatch { get; private set; } = header.FirstBatch - 1;

    /// <summary>The end of the last batch that is intact.</summary>
    public long End { get; private set; } = SegmentHeader.Length;

    /// <summary>The start of the first batch above <see cref="Sure"/>, or <see cref="End"/>.</summary>
    public long UnsureStart { get; private set; } = SegmentHeader.Length;

    /// <summary>The number of the last batch that is known to be on the disk, not only in the memory of the system.</summary>
    public required long Sure { get; init; }

    /// <summary>The lowest index from which on it says that entries are void.</summary>
    public long LowestCut { get; private set; } = long.MaxValue;

    /// <summary>Reads all batches.</summary>
    /// <exception cref="LogException">The intact records contradict each other.</exception>
    public void Run()
    {
        while (TryReadBatch())
        {
            LastBatch++;
            End = _cursor.Offset;
            if (LastBatch <= Sure)
            {
                UnsureStart = End;
            }
        }
    }

    private bool TryReadBatch()
    {
        if (!BatchHeader.TryRead(_cursor.Peek(BatchHeader.Length), _seed, out var batch)
            || batch.Number != LastBatch + 1
            || batch.BodyLength < 0
            || batch.BodyLength > file.Length - _cursor.Offset - BatchHeader.Length)
        {
            return false;
        }

        _cursor.Skip(BatchHeader.Length);
        if (!TryReadRecords(_cursor.Offset + batch.BodyLength))
        {
            return false;
        }

        Apply(batch);
        return true;
    }

    /// <summary>A batch counts as a whole, so nothing is noted before all of it was seen to be intact.</summary>
    private bool TryReadRecords(long end)
    {
        _records.Clear();
        while (_cursor.Offset < end)
        {
            if (!_cursor.TryPeekRecord(_seed, out var record, out _) || _cursor.Offset + record.TotalLength > end)
            {
                return false;
            }

            if (record.Type == RecordType.Truncation && record.Position.Index <= places.Base.Index)
            {
                // The entries that this truncation keeps were in segments that are lost.
                return false;
            }

            // A truncation has the term 0, which no entry has.
            _records.Add(new EntryPlace(record.Position, header.Number, _cursor.Offset));
            _cursor.Skip(record.TotalLength);
        }

        return true;
    }

    private void Apply(BatchHeader batch)
    {
        foreach (var record in _records)
        {
            if (record.Position.Term == 0)
            {
                places.Truncate(record.Position.Index);
                LowestCut = Math.Min(LowestCut, record.Position.Index);
            }
            else if (record.Position.Index == places.Last.Index + 1)
            {
                places.Append(record);
            }
            else
            {
                throw Contradiction($"{record.Position} follows {places.Last}");
            }
        }

        if (batch.Last != places.Last)
        {
            throw Contradiction($"it should end at {batch.Last} and ends at {places.Last}");
        }
    }

    private LogException Contradiction(string what) => new(
        $"Batch {LastBatch + 1} of {SegmentName.Of(header.Number)} is intact, but makes no sense: {what}. "
        + "This is a fault of the program that wrote it. Remove the member from the cluster, and its folder, and join as a new member.");
}
