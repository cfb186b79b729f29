using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;

namespace RaftNode.Raft.Wal.Recovery;

/// <summary>Scans one WAL segment from the start until the first invalid batch.</summary>
/// <param name="file">The segment file.</param>
/// <param name="header">The segment's header.</param>
/// <param name="entryIndex">The index of the entries in earlier segments. The scan adds the entries that it finds.</param>
internal sealed class SegmentScan(IDiskFile file, SegmentHeader header, EntryIndex entryIndex)
{
    private readonly SegmentCursor _cursor = new(file, SegmentHeader.Length, entryIndex.Spacing);
    private readonly uint _seed = header.Identity.Seed(header.Number);
    private readonly List<EntryLocation> _records = [];

    /// <summary>Gets the number of the last valid batch. Initially, this is the last batch of the previous segment.</summary>
    public long LastBatch { get; private set; } = header.FirstBatch - 1;

    /// <summary>Gets the byte offset of the end of the last valid batch.</summary>
    public long End { get; private set; } = SegmentHeader.Length;

    /// <summary>
    /// Gets the byte offset of the first batch that isn't known to be durable, or <see cref="End"/> if all batches are durable.
    /// </summary>
    public long UnsyncedStart { get; private set; } = SegmentHeader.Length;

    /// <summary>Gets the number of the last batch that is known to be durable rather than only in the page cache.</summary>
    public required long LastDurableBatch { get; init; }

    /// <summary>Gets the lowest index in any truncation record in the segment, or <see cref="long.MaxValue"/> if there is none.</summary>
    public long LowestTruncation { get; private set; } = long.MaxValue;

    /// <summary>Scans all valid batches in the segment.</summary>
    /// <exception cref="LogException">The records have valid checksums but are inconsistent with each other.</exception>
    public void Run()
    {
        while (TryReadBatch())
        {
            LastBatch++;
            End = _cursor.Offset;
            if (LastBatch <= LastDurableBatch)
            {
                UnsyncedStart = End;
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

    /// <summary>
    /// Validates and collects the records of a batch. Batches are atomic, so no record is applied until all of them have been validated.
    /// </summary>
    private bool TryReadRecords(long end)
    {
        _records.Clear();
        while (_cursor.Offset < end)
        {
            if (!_cursor.TryPeekRecord(_seed, out var record, out _) || _cursor.Offset + record.TotalLength > end)
            {
                return false;
            }

            if (record.Type == RecordType.Truncation && record.Position.Index <= entryIndex.Base.Index)
            {
                // The truncation goes back to entries in a missing segment, so treat the batch as invalid.
                return false;
            }

            // Truncation records are identified later by term 0, which no log entry has.
            _records.Add(new EntryLocation(record.Position, header.Number, _cursor.Offset));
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
                entryIndex.Truncate(record.Position.Index);
                LowestTruncation = Math.Min(LowestTruncation, record.Position.Index);
            }
            else if (record.Position.Index == entryIndex.Last.Index + 1)
            {
                entryIndex.Append(record);
            }
            else
            {
                throw CreateInconsistencyError($"entry {record.Position} follows entry {entryIndex.Last}");
            }
        }

        if (batch.Last != entryIndex.Last)
        {
            throw CreateInconsistencyError($"it should end at {batch.Last} but ends at {entryIndex.Last}");
        }
    }

    private LogException CreateInconsistencyError(string detail) => new(
        $"Batch {LastBatch + 1} of {SegmentName.Format(header.Number)} has valid checksums but is inconsistent: {detail}. "
        + "This indicates a bug. Remove the node from the Raft group, delete its directory, and join as a new node.");
}
