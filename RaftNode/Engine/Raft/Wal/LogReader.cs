using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;

namespace RaftNode.Raft.Wal;

/// <summary>Reads persisted log entries, even while another thread appends to or compacts the WAL.</summary>
/// <remarks>
/// This class isn't thread-safe. Concurrent writes are safe because the synced bytes of a segment never change. A deleted segment stays
/// readable through an open handle, and a recycled segment fails checksum validation. The caller must not request entries that it has
/// truncated, because the truncation may not be persisted yet.
/// </remarks>
internal sealed class LogReader : ILogReader, IDisposable
{
    private readonly IDisk _disk;
    private readonly LogIdentity _identity;
    private readonly EntryIndex _index;
    private IDiskFile? _file;
    private ulong _segment;

    internal LogReader(IDisk disk, LogIdentity identity, EntryIndex entryIndex)
    {
        _disk = disk;
        _identity = identity;
        _index = entryIndex;
    }

    /// <inheritdoc />
    public bool TryRead(long first, long last, long maxBytes, List<LogEntry> entries)
    {
        var start = entries.Count;
        var budget = maxBytes;
        try
        {
            while (first + entries.Count - start is var next && next <= last && _index.TryFind(next, out var location, out var end))
            {
                if (!TryReadRun(location, next, Math.Min(last, end), ref budget, start, entries))
                {
                    break;
                }
            }
        }
        catch (DiskException)
        {
            // The segment was just deleted or the disk failed. Return the entries that were read so far.
            Close();
        }

        return entries.Count > start;
    }

    public void Dispose() => Close();

    /// <summary>Reads consecutive entries, starting the scan at a location from the sparse index.</summary>
    /// <returns>True if the whole range was read and the caller can continue with the next range.</returns>
    private bool TryReadRun(EntryLocation location, long first, long last, ref long budget, int start, List<LogEntry> entries)
    {
        var cursor = new SegmentCursor(Open(location.Segment), location.Offset, _index.Spacing);
        var seed = _identity.Seed(location.Segment);
        for (var index = location.Position.Index; index <= last;)
        {
            if (!cursor.TryPeekRecord(seed, out var header, out var payload))
            {
                return false;
            }

            if (header.Type == RecordType.Entry)
            {
                if (header.Position.Index != index || header.Position.Term != location.Position.Term)
                {
                    return false;
                }

                budget -= index >= first ? (long)header.PayloadLength + LogEntry.OverheadBytes : 0;
                if (budget < 0 && entries.Count > start)
                {
                    return false;
                }

                if (index >= first)
                {
                    entries.Add(new LogEntry(header.Position, header.Kind, payload.ToArray()));
                }

                index++;
            }

            cursor.Skip(header.TotalLength);
        }

        return true;
    }

    private IDiskFile Open(ulong segment)
    {
        if (_file is null || _segment != segment)
        {
            Close();
            _file = _disk.Open(SegmentName.Format(segment));
            _segment = segment;
        }

        return _file;
    }

    private void Close()
    {
        _file?.Dispose();
        _file = null;
    }
}
