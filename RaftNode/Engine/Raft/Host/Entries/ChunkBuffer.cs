using RaftNode.Commands;
using RedisLib.Resp;

namespace RaftNode.Raft.Host.Entries;

/// <summary>Joins the <see cref="EntryChunk"/>s of a long request, for the entry that refers to parts of it.</summary>
internal sealed class ChunkBuffer
{
    /// <summary>
    /// Spare bytes before and behind the request. An entry's words around a part go there, so the part is not copied. Only a long key needs
    /// more.
    /// </summary>
    private const int RoomBytes = 1024;

    private readonly List<(int At, byte[] Bytes)> _covered = [];
    private byte[] _bytes = [];
    private int _total;
    private int _count;

    /// <summary>Takes a chunk.</summary>
    /// <exception cref="EntryException">The chunk does not follow the one before it.</exception>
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
            throw new EntryException($"A chunk of {chunk.Length} bytes at {start} does not follow the {_count} of {_total} before it");
        }

        if (chunk.Length > 0)
        {
            chunk.CopyTo(_bytes.AsSpan(RoomBytes + _count));
            _count += chunk.Length;
        }
    }

    /// <summary>Returns a part between an entry's own words. The result is valid until <see cref="Uncover"/>.</summary>
    /// <exception cref="EntryException">The part was not sent.</exception>
    public ArraySegment<byte> Join(ReadOnlySpan<byte> before, SentPart part, ReadOnlySpan<byte> behind)
    {
        if (part.Start < 0 || part.Length < 0 || part.Start > _count - part.Length)
        {
            throw new EntryException($"An entry of the log names {part.Length} bytes at {part.Start}, and {_count} were sent before it");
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

    /// <summary>Restores the bytes of other parts that <see cref="Join"/> has overwritten.</summary>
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
