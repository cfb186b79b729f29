using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;

namespace RaftNode.Raft.Wal.Writing;

/// <summary>Represents a WAL record that is waiting to be written. The record is either a log entry or a truncation.</summary>
internal readonly record struct PlannedRecord(LogEntry? Entry, long TruncateFrom)
{
    /// <summary>Gets the size of the record on disk, in bytes.</summary>
    public long TotalLength => Entry is null ? RecordHeader.Length : RecordHeader.ForEntry(Entry).TotalLength;
}

/// <summary>Combines several writes into one WAL batch. The same instance is reused for each batch.</summary>
internal sealed class BatchPlan
{
    private readonly List<PlannedRecord> _records = [];

    /// <summary>Gets the records of the batch, in write order.</summary>
    public IReadOnlyList<PlannedRecord> Records => _records;

    /// <summary>Gets the total size of the records, in bytes.</summary>
    public long BodyLength { get; private set; }

    /// <summary>Gets the position of the last log entry after the batch is applied.</summary>
    public LogPosition Last { get; private set; }

    /// <summary>Gets the most recent hard state in the batch, or null if the hard state hasn't changed.</summary>
    public HardState? HardState { get; private set; }

    /// <summary>Starts a new, empty batch at the current end of the log.</summary>
    public void Begin(EntryIndex entryIndex)
    {
        _records.Clear();
        BodyLength = 0;
        Last = entryIndex.Last;
        HardState = null;
    }

    /// <summary>Adds the truncation, entries and hard state of a write to the batch. The caller must handle any log reset.</summary>
    /// <exception cref="InvalidOperationException">
    /// The write leaves a gap, truncates compacted entries or contains an oversized entry. This indicates a bug.
    /// </exception>
    public void Add(LogWrite write, EntryIndex entryIndex)
    {
        HardState = write.HardState ?? HardState;
        if (write.TruncateFrom is { } from && from <= Last.Index)
        {
            Last = GetPosition(from - 1, entryIndex);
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
                    $"Entry {entry.Position} has {entry.Payload.Length} bytes, which exceeds the maximum entry size.");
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

    private LogPosition GetPosition(long index, EntryIndex entryIndex)
    {
        for (var i = _records.Count - 1; i >= 0; i--)
        {
            if (_records[i].Entry is { } entry && entry.Index <= index)
            {
                // The log has no gaps, so the last record at or below the index must be the requested entry.
                return entry.Index == index ? entry.Position : throw new InvalidOperationException($"Entry {index} is not in the log.");
            }
        }

        return entryIndex.GetPosition(index)
            ?? throw new InvalidOperationException($"The log begins after {entryIndex.Base} and cannot be truncated at {index + 1}.");
    }
}
