using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;

namespace RaftNode.Raft.Wal.Writing;

/// <summary>A record that is to be written: an entry, or that those from an index on are void.</summary>
internal readonly record struct PlannedRecord(LogEntry? Entry, long TruncateFrom)
{
    /// <summary>The length of the record, in bytes.</summary>
    public long TotalLength => Entry is null ? RecordHeader.Length : RecordHeader.Of(Entry).TotalLength;
}

/// <summary>The records of several writes as one batch. The plan is used again for the next batch.</summary>
internal sealed class BatchPlan
{
    private readonly List<PlannedRecord> _records = [];

    /// <summary>In their order.</summary>
    public IReadOnlyList<PlannedRecord> Records => _records;

    /// <summary>The length of the records, in bytes.</summary>
    public long BodyLength { get; private set; }

    /// <summary>The position at which the log ends after the batch.</summary>
    public LogPosition Last { get; private set; }

    /// <summary>The last hard state that is to be written, or null.</summary>
    public HardState? HardState { get; private set; }

    /// <summary>Begins a batch at the end of the log.</summary>
    public void Begin(EntryPlaces places)
    {
        _records.Clear();
        BodyLength = 0;
        Last = places.Last;
        HardState = null;
    }

    /// <summary>Adds a write, but for its reset.</summary>
    /// <exception cref="InvalidOperationException">
    /// The write leaves a gap, cuts off committed entries or has too long an entry. That is a defect of this program.
    /// </exception>
    public void Add(LogWrite write, EntryPlaces places)
    {
        HardState = write.HardState ?? HardState;
        if (write.TruncateFrom is { } from && from <= Last.Index)
        {
            Last = PositionOf(from - 1, places);
            Add(new PlannedRecord(null, from));
        }

        for (var i = 0; i < write.Entries.Count; i++)
        {
            var entry = write.Entries[i];
            if (entry.Index != Last.Index + 1 || entry.Term < Last.Term || entry.Term < 1)
            {
                throw new InvalidOperationException($"Entry {entry.Position} cannot follow {Last}.");
            }

            if (entry.Payload.Length > LogFormat.MaxPayloadBytes)
            {
                throw new InvalidOperationException(
                    $"Entry {entry.Position} has {entry.Payload.Length} bytes, and could not be read again.");
            }

            Last = entry.Position;
            Add(new PlannedRecord(entry, 0));
        }
    }

    private void Add(PlannedRecord record)
    {
        _records.Add(record);
        BodyLength += record.TotalLength;
    }

    private LogPosition PositionOf(long index, EntryPlaces places)
    {
        for (var i = _records.Count - 1; i >= 0; i--)
        {
            if (_records[i].Entry is { } entry && entry.Index <= index)
            {
                // The last record with such an index is that of the entry itself: the log had no gap.
                return entry.Index == index ? entry.Position : throw new InvalidOperationException($"Entry {index} is not in the log.");
            }
        }

        return places.PositionOf(index)
            ?? throw new InvalidOperationException($"The log begins after {places.Base} and cannot be cut at {index + 1}.");
    }
}
