using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;

namespace RaftNode.Raft.Wal.Segments;

/// <summary>Reads the bytes of a segment in chunks.</summary>
/// <param name="file">The segment.</param>
/// <param name="offset">The position to begin at, in bytes.</param>
/// <param name="chunkBytes">The number of bytes that are read in one go.</param>
internal sealed class SegmentCursor(IDiskFile file, long offset, int chunkBytes)
{
    /// <summary>A buffer is kept until a long record needed one of more than so many chunks.</summary>
    private const int MaxKeptChunks = 16;

    private readonly long _length = file.Length;
    private byte[] _buffer = new byte[chunkBytes];
    private int _start;
    private int _end;

    /// <summary>The position of the cursor in the file.</summary>
    public long Offset { get; private set; } = offset;

    /// <summary>The next bytes, without passing them: fewer only at the end of the file.</summary>
    public ReadOnlySpan<byte> Peek(int count)
    {
        if (_end - _start < count)
        {
            Fill(count);
        }

        return _buffer.AsSpan(_start, Math.Min(count, _end - _start));
    }

    /// <summary>The next record, or header of a batch, without passing it.</summary>
    /// <param name="seed">The seed of the segment's checksums.</param>
    /// <param name="header">The header of the record or of the batch.</param>
    /// <param name="payload">The record's payload; valid until the cursor moves.</param>
    /// <returns>Whether the record is there and intact.</returns>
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
        if (_start == _end && _buffer.Length > MaxKeptChunks * chunkBytes)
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
