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
    private const int RoomBytes = 1024;

    private readonly List<(int At, byte[] Bytes)> _covered = [];
    private byte[] _bytes = [];
    private int _total;
    private int _count;

    /// <summary>Appends a chunk to the buffer.</summary>
    /// <exception cref="EntryException">The chunk doesn't continue the previous chunk.</exception>
    public void Take(ReadOnlySpan<byte> payload)
    {
        var chunk = payload[EntryChunk.HeaderBytes..];
        var start = EntryChunk.StartOf(payload);
        if (start == 0)
        {
            Clear();
            _total = EntryChunk.TotalOf(payload);
            _bytes = LongBuffer.Allocate(_total > 0 ? _total + (2 * RoomBytes) : 0);
        }

        if (start != _count || EntryChunk.TotalOf(payload) != _total || chunk.Length > _total - _count)
        {
            throw new EntryException($"Unexpected chunk of {chunk.Length} bytes at offset {start}, after {_count} of {_total} bytes");
        }

        if (chunk.Length > 0)
        {
            chunk.CopyTo(_bytes.AsSpan(RoomBytes + _count));
            _count += chunk.Length;
        }
    }

    /// <summary>
    /// Returns a range of the buffered request with the specified prefix and suffix. The result is valid until <see cref="Uncover"/> is
    /// called.
    /// </summary>
    /// <exception cref="EntryException">The range is outside the chunks received so far.</exception>
    public ArraySegment<byte> Join(ReadOnlySpan<byte> before, SentPart part, ReadOnlySpan<byte> behind)
    {
        if (part.Start < 0 || part.Length < 0 || part.Start > _count - part.Length)
        {
            throw new EntryException(
                $"A log entry refers to {part.Length} bytes at offset {part.Start}, but the preceding chunks contain {_count} bytes");
        }

        if (before.Length > RoomBytes || behind.Length > RoomBytes)
        {
            byte[] copy = [.. before, .. _bytes.AsSpan(RoomBytes + part.Start, part.Length), .. behind];
            return copy;
        }

        var start = RoomBytes + part.Start;
        Cover(start - before.Length, before);
        Cover(start + part.Length, behind);
        return new ArraySegment<byte>(_bytes, start - before.Length, before.Length + part.Length + behind.Length);
    }

    /// <summary>Restores the buffered bytes that <see cref="Join"/> overwrote with a prefix or suffix.</summary>
    public void Uncover()
    {
        foreach (var (at, bytes) in _covered)
        {
            bytes.CopyTo(_bytes, at);
        }

        _covered.Clear();
    }

    public void Clear()
    {
        _covered.Clear();
        _bytes = [];
        _total = _count = 0;
    }

    private void Cover(int at, ReadOnlySpan<byte> words)
    {
        if (words.Length > 0)
        {
            _covered.Add((at, _bytes.AsSpan(at, words.Length).ToArray()));
            words.CopyTo(_bytes.AsSpan(at));
        }
    }
}
