using RaftNode.Commands;
using RedisLib.Resp;

namespace RaftNode.Raft.Host.Entries;

/// <summary>
/// Reassembles the chunks (<see cref="EntryChunk"/>) of a large request, so that a later log entry can refer to ranges of the request.
/// </summary>
internal sealed class ChunkBuffer
{
    /// <summary>
    /// The padding before and after the request, in bytes. The arguments that surround a range are written in place, which avoids copying
    /// the range. Only a very long key exceeds the padding.
    /// </summary>
    private const int PaddingBytes = 1024;

    private readonly List<(int At, byte[] Bytes)> _overwritten = [];
    private byte[] _bytes = [];
    private int _total;
    private int _count;

    /// <summary>Appends a chunk to the buffer.</summary>
    /// <exception cref="EntryException">The chunk doesn't continue the previous chunk.</exception>
    public void Append(ReadOnlySpan<byte> payload)
    {
        var chunk = payload[EntryChunk.HeaderBytes..];
        var start = EntryChunk.GetStart(payload);
        if (start == 0)
        {
            Clear();
            _total = EntryChunk.GetTotal(payload);
            _bytes = LongBuffer.Allocate(_total > 0 ? _total + (2 * PaddingBytes) : 0);
        }

        if (start != _count || EntryChunk.GetTotal(payload) != _total || chunk.Length > _total - _count)
        {
            throw new EntryException($"Unexpected chunk of {chunk.Length} bytes at offset {start}, after {_count} of {_total} bytes");
        }

        if (chunk.Length > 0)
        {
            chunk.CopyTo(_bytes.AsSpan(PaddingBytes + _count));
            _count += chunk.Length;
        }
    }

    /// <summary>
    /// Returns a range of the buffered request with the specified prefix and suffix. The result is valid until
    /// <see cref="RestoreOverwritten"/> is called.
    /// </summary>
    /// <exception cref="EntryException">The range is outside the chunks received so far.</exception>
    public ArraySegment<byte> Join(ReadOnlySpan<byte> prefix, SentRange part, ReadOnlySpan<byte> suffix)
    {
        if (part.Start < 0 || part.Length < 0 || part.Start > _count - part.Length)
        {
            throw new EntryException(
                $"A log entry refers to {part.Length} bytes at offset {part.Start}, but the preceding chunks contain {_count} bytes");
        }

        if (prefix.Length > PaddingBytes || suffix.Length > PaddingBytes)
        {
            byte[] copy = [.. prefix, .. _bytes.AsSpan(PaddingBytes + part.Start, part.Length), .. suffix];
            return copy;
        }

        var start = PaddingBytes + part.Start;
        Overwrite(start - prefix.Length, prefix);
        Overwrite(start + part.Length, suffix);
        return new ArraySegment<byte>(_bytes, start - prefix.Length, prefix.Length + part.Length + suffix.Length);
    }

    /// <summary>Restores the buffered bytes that <see cref="Join"/> overwrote with a prefix or suffix.</summary>
    public void RestoreOverwritten()
    {
        foreach (var (at, bytes) in _overwritten)
        {
            bytes.CopyTo(_bytes, at);
        }

        _overwritten.Clear();
    }

    public void Clear()
    {
        _overwritten.Clear();
        _bytes = [];
        _total = _count = 0;
    }

    private void Overwrite(int at, ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > 0)
        {
            _overwritten.Add((at, _bytes.AsSpan(at, bytes.Length).ToArray()));
            bytes.CopyTo(_bytes.AsSpan(at));
        }
    }
}
