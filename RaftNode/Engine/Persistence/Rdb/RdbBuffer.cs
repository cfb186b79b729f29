namespace RaftNode.Persistence.Rdb;

/// <summary>
/// Buffers a chunk of an RDB file. Long strings are marked but left uncompressed, so that another thread can compress them later.
/// </summary>
/// <param name="maxBytes">The maximum size of the buffer, in bytes. Defaults to the maximum array length.</param>
internal sealed class RdbBuffer(int maxBytes = RdbBuffer.MaxArrayBytes)
{
    /// <summary>The maximum length of a byte array, about 2 GB.</summary>
    public const int MaxArrayBytes = 0x7fffffc7;

    private const int InitialBytes = 1024;

    private readonly List<RdbString> _strings = [];
    private byte[] _bytes = new byte[InitialBytes];

    public int Count { get; private set; }

    /// <summary>Gets the number of bytes that the buffer can hold without growing.</summary>
    public int Capacity => _bytes.Length;

    public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(0, Count);

    /// <summary>Gets the strings that are marked for compression, in the order in which they were written.</summary>
    public IReadOnlyList<RdbString> Strings => _strings;

    public void Clear()
    {
        Count = 0;
        _strings.Clear();
    }

    /// <summary>
    /// Returns a writable span of at least the specified length at the end of the buffer. Call <see cref="Advance"/> after writing to it.
    /// </summary>
    /// <exception cref="IOException">The buffer would exceed its maximum size.</exception>
    public Span<byte> Reserve(int count)
    {
        if (_bytes.Length - Count < count)
        {
            Grow((long)Count + count);
        }

        return _bytes.AsSpan(Count);
    }

    public void Advance(int count) => Count += count;

    /// <summary>Marks the string at the end of the buffer for compression.</summary>
    /// <param name="start">The offset of the string's length prefix.</param>
    /// <param name="content">The offset of the string's content.</param>
    public void MarkString(int start, int content) => _strings.Add(new RdbString(start, content, Count));

    private void Grow(long needed)
    {
        if (needed > maxBytes)
        {
            throw new IOException($"The serialized value exceeds the maximum size of {maxBytes} bytes");
        }

        Array.Resize(ref _bytes, (int)Math.Min(maxBytes, Math.Max(needed, _bytes.Length * 2L)));
    }
}

/// <summary>Represents the location of a compressible string in an RDB buffer.</summary>
/// <param name="Start">The offset of the length prefix.</param>
/// <param name="Content">The offset of the content.</param>
/// <param name="End">The offset just past the end of the content.</param>
internal readonly record struct RdbString(int Start, int Content, int End);
