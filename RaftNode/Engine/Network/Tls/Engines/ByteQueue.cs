using System.Buffers;

namespace RaftNode.Network.Tls.Engines;

/// <summary>
/// Buffers bytes between a socket and its TLS engine. An empty queue returns its buffer to the pool, so idle connections use little memory.
/// </summary>
internal sealed class ByteQueue
{
    private byte[] _buffer = [];
    private int _start;

    public int Length { get; private set; }

    public ReadOnlySpan<byte> Bytes => _buffer.AsSpan(_start, Length);

    /// <summary>Returns a writable span at the end of the queue. Call <see cref="Advance"/> after writing to it.</summary>
    public Span<byte> Reserve(int count)
    {
        if (_start + Length + count > _buffer.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Length + count);
            Bytes.CopyTo(larger);
            Replace(larger);
        }

        return _buffer.AsSpan(_start + Length, count);
    }

    public void Advance(int count)
    {
        Length += count;
        ReleaseIfEmpty();
    }

    public void Add(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Reserve(bytes.Length));
        Length += bytes.Length;
    }

    /// <summary>Dequeues as many bytes as fit in the destination and returns the number of bytes copied.</summary>
    public int MoveTo(Span<byte> target)
    {
        var count = Math.Min(Length, target.Length);
        Bytes[..count].CopyTo(target);
        Drop(count);
        return count;
    }

    public void Drop(int count)
    {
        _start += count;
        Length -= count;
        ReleaseIfEmpty();
    }

    private void ReleaseIfEmpty()
    {
        if (Length == 0)
        {
            Replace([]);
        }
    }

    private void Replace(byte[] buffer)
    {
        if (_buffer.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
        }

        (_buffer, _start) = (buffer, 0);
    }
}
