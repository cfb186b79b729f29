namespace RedisLib.Connections;

/// <summary>
/// Buffers outgoing commands in order. Small commands are copied into shared chunks, and large commands are queued without copying. Access
/// is protected by the link's lock.
/// </summary>
internal sealed class SendBuffer
{
    /// <summary>
    /// The number of unsent bytes at which callers must wait. The limit is high enough to saturate the network while keeping memory use
    /// bounded.
    /// </summary>
    public const long MaxBytes = 32 * 1024 * 1024;

    /// <summary>
    /// The size of the chunks that small commands are copied into, in bytes. Larger socket writes don't improve throughput.
    /// </summary>
    private const int ChunkBytes = 64 * 1024;

    /// <summary>The size, in bytes, at or above which a command is queued without being copied.</summary>
    private const int LargeBytes = 16 * 1024;

    private byte[]? _spare;
    private List<Segment> _sealed = [];
    private byte[] _chunk = new byte[ChunkBytes];
    private int _chunkLength;
    private long _bytes;

    public bool IsEmpty => _bytes == 0;

    public bool IsFull => _bytes >= MaxBytes;

    public void Add(byte[] wire)
    {
        _bytes += wire.Length;
        if (wire.Length >= LargeBytes)
        {
            SealChunk();
            _sealed.Add(new Segment(wire, wire.Length, IsChunk: false));
            return;
        }

        if (_chunkLength + wire.Length > ChunkBytes)
        {
            SealChunk();
        }

        wire.CopyTo(_chunk, _chunkLength);
        _chunkLength += wire.Length;
    }

    /// <summary>Returns all buffered segments and empties the buffer. The segments in <paramref name="sent"/> are recycled.</summary>
    public List<Segment> Exchange(List<Segment> sent)
    {
        foreach (var segment in sent)
        {
            _spare = segment.IsChunk ? segment.Bytes : _spare;
        }

        sent.Clear();
        SealChunk();
        _bytes = 0;
        var toSend = _sealed;
        _sealed = sent;
        return toSend;
    }

    private void SealChunk()
    {
        if (_chunkLength > 0)
        {
            _sealed.Add(new Segment(_chunk, _chunkLength, IsChunk: true));
            _chunk = _spare ?? new byte[ChunkBytes];
            _spare = null;
            _chunkLength = 0;
        }
    }

    /// <summary>Represents a contiguous block of bytes to write to the socket.</summary>
    /// <param name="Bytes">The buffer that contains the data.</param>
    /// <param name="Count">The number of bytes to send.</param>
    /// <param name="IsChunk">Whether the buffer is an internal chunk that can be reused.</param>
    internal readonly record struct Segment(byte[] Bytes, int Count, bool IsChunk);
}
