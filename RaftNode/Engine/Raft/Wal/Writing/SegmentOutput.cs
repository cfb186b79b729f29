using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;

namespace RaftNode.Raft.Wal.Writing;

/// <summary>
/// Buffers writes to a WAL segment. Small records are combined into one write, and large payloads are written directly to avoid a copy.
/// </summary>
internal sealed class SegmentOutput
{
    /// <summary>The size of the write buffer, in bytes.</summary>
    private const int BufferBytes = 256 * 1024;

    /// <summary>The minimum size of a payload that bypasses the buffer, in bytes.</summary>
    private const int DirectWriteBytes = 64 * 1024;

    private readonly byte[] _buffer = new byte[BufferBytes];
    private IDiskFile? _file;
    private uint _seed;
    private int _count;

    /// <summary>Gets the file offset at which the next header or record will be written.</summary>
    public long Offset { get; private set; }

    private int Free => BufferBytes - _count;

    /// <summary>Starts writing to a segment file at the specified offset.</summary>
    public void Begin(IDiskFile file, uint seed, long offset)
    {
        _file = file;
        _seed = seed;
        _count = 0;
        Offset = offset;
    }

    public void Append(SegmentHeader header) => header.Write(Take(SegmentHeader.Length));

    public void Append(BatchHeader header) => header.Write(Take(BatchHeader.Length), _seed);

    public void Append(PlannedRecord record)
    {
        if (record.Entry is { } entry)
        {
            Append(entry);
        }
        else
        {
            RecordHeader.TruncationFrom(record.TruncateFrom).Write(Take(RecordHeader.Length), _seed, []);
        }
    }

    public void Flush()
    {
        if (_count > 0)
        {
            _file!.Write(_buffer.AsSpan(0, _count), Offset - _count);
            _count = 0;
        }
    }

    private void Append(LogEntry entry)
    {
        var header = RecordHeader.ForEntry(entry);
        var payload = entry.Payload.Span;
        header.Write(Take(RecordHeader.Length), _seed, payload);
        if (payload.Length >= DirectWriteBytes)
        {
            Flush();
            _file!.Write(payload, Offset);
            Offset += payload.Length;
        }
        else
        {
            payload.CopyTo(Take(payload.Length));
        }

        Take((int)(LogFormat.Padded(payload.Length) - payload.Length)).Clear();
    }

    private Span<byte> Take(int count)
    {
        if (Free < count)
        {
            Flush();
        }

        var bytes = _buffer.AsSpan(_count, count);
        _count += count;
        Offset += count;
        return bytes;
    }
}
