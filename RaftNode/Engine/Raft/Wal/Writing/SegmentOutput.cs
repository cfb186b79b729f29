using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;

namespace RaftNode.Raft.Wal.Writing;

/// <summary>Buffers the output for a segment. Small parts become one write, and long payloads are written without a copy.</summary>
internal sealed class SegmentOutput
{
    /// <summary>The most bytes that are collected: more than this is worth a write of its own.</summary>
    private const int BufferBytes = 256 * 1024;

    /// <summary>The length from which a payload is not copied, in bytes.</summary>
    private const int LongBytes = 64 * 1024;

    private readonly byte[] _buffer = new byte[BufferBytes];
    private IDiskFile? _file;
    private uint _seed;
    private int _count;

    /// <summary>The position of the next part, in bytes.</summary>
    public long Offset { get; private set; }

    private int Free => BufferBytes - _count;

    /// <summary>Writes to a segment from a place on.</summary>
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
        var header = RecordHeader.Of(entry);
        var payload = entry.Payload.Span;
        header.Write(Take(RecordHeader.Length), _seed, payload);
        if (payload.Length >= LongBytes)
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
