using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;

namespace RaftNode.Raft.Wal.Segments;

/// <summary>Reads a WAL segment sequentially through a buffer.</summary>
/// <param name="file">The segment file.</param>
/// <param name="offset">The byte offset at which to start reading.</param>
/// <param name="chunkBytes">The read buffer size, in bytes.</param>
internal sealed class SegmentCursor(IDiskFile file, long offset, int chunkBytes)
{
    /// <summary>
    /// The maximum size of a retained buffer, as a multiple of the normal buffer size. A larger buffer is released after the record that
    /// needed it.
    /// </summary>
    private const int MaxCachedChunks = 16;

    private readonly long _length = file.Length;
    private byte[] _buffer = new byte[chunkBytes];
    private int _start;
    private int _end;

    /// <summary>Gets the current byte offset in the file.</summary>
    public long Offset { get; private set; } = offset;

    /// <summary>Returns the next bytes without advancing the cursor. Fewer bytes are returned only at the end of the file.</summary>
    public ReadOnlySpan<byte> Peek(int count)
    {
        if (_end - _start < count)
        {
            Fill(count);
        }

        return _buffer.AsSpan(_start, Math.Min(count, _end - _start));
    }

    /// <summary>Reads the next record or batch header without advancing the cursor.</summary>
    /// <param name="seed">The checksum seed of the segment.</param>
    /// <param name="header">The header of the record.</param>
    /// <param name="payload">The payload of the record, which is valid until the cursor moves.</param>
    /// <returns>True if the record is complete and its checksum is valid.</returns>
    public bool TryPeekRecord(uint seed, out RecordHeader header, out ReadOnlySpan<byte> payload)
    {
        header = default;
        payload = default;
        var bytes = Peek(RecordHeader.Length);
        if (bytes.Length < RecordHeader.Length)
        {
            return false;
        }

        header = RecordHeader.Read(bytes);
        if (header.PayloadLength is < 0 or > LogFormat.MaxPayloadBytes || header.TotalLength > _length - Offset)
        {
            return false;
        }

        bytes = Peek(RecordHeader.Length + header.PayloadLength);
        payload = bytes[RecordHeader.Length..];
        return payload.Length == header.PayloadLength && RecordHeader.IsIntact(bytes, seed, payload);
    }

    public void Skip(long count)
    {
        Offset += count;
        var inBuffer = (int)Math.Min(count, _end - _start);
        _start += inBuffer;
        if (_start == _end && _buffer.Length > MaxCachedChunks * chunkBytes)
        {
            _buffer = new byte[chunkBytes];
            _start = _end = 0;
        }
    }

    private void Fill(int count)
    {
        var rest = _buffer.AsSpan(_start, _end - _start);
        var buffer = count > _buffer.Length ? new byte[count] : _buffer;
        rest.CopyTo(buffer);
        _end -= _start;
        _start = 0;
        _buffer = buffer;
        _end += file.Read(_buffer.AsSpan(_end), Offset + _end);
    }
}
