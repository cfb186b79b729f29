namespace RedisLib.Resp;

/// <summary>
/// Represents a client request, which consists of a command name and its arguments. The request references the reader's buffer and is valid
/// only until the next read.
/// </summary>
internal readonly struct RespRequest
{
    private readonly byte[] _bytes;
    private readonly Segment[] _segments;

    internal RespRequest(byte[] bytes, Segment[] segments, int count)
    {
        _bytes = bytes;
        _segments = segments;
        Count = count;
    }

    /// <summary>
    /// Gets the number of arguments, including the command name. The count is 0 for an empty request, which gets no reply.
    /// </summary>
    public int Count { get; }

    /// <summary>Gets the argument at the specified index. Index 0 is the command name.</summary>
    /// <param name="index">The zero-based index, which must be less than <see cref="Count"/>.</param>
    /// <exception cref="ArgumentOutOfRangeException">The index is out of range.</exception>
    public ReadOnlySpan<byte> this[int index]
    {
        get
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)index, (uint)Count, nameof(index));
            var segment = _segments[index];
            return _bytes.AsSpan(segment.Start, segment.Length);
        }
    }

    /// <summary>
    /// Returns the argument at the specified index as <see cref="ReadOnlyMemory{T}"/>. The memory is valid for as long as the request is.
    /// </summary>
    /// <inheritdoc cref="this[int]"/>
    public ReadOnlyMemory<byte> MemoryOf(int index)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)index, (uint)Count, nameof(index));
        return _bytes.AsMemory(_segments[index].Start, _segments[index].Length);
    }

    /// <summary>Gets the total length of the command name and all arguments, in bytes.</summary>
    public long Bytes
    {
        get
        {
            var bytes = 0L;
            for (var i = 0; i < Count; i++)
            {
                bytes += _segments[i].Length;
            }

            return bytes;
        }
    }

    /// <summary>
    /// Returns a request that consists of the arguments from the specified index onward. It shares this request's buffer and lifetime.
    /// </summary>
    /// <param name="first">The index of the argument that becomes the command name.</param>
    public RespRequest From(int first) => new(_bytes, _segments[first..Count], Count - first);

    /// <summary>Creates a copy of the request that has its own buffer and remains valid after the next read.</summary>
    public RespRequest Copy()
    {
        var bytes = GC.AllocateUninitializedArray<byte>(checked((int)Bytes));
        var segments = new Segment[Count];
        var at = 0;
        for (var i = 0; i < Count; i++)
        {
            this[i].CopyTo(bytes.AsSpan(at));
            segments[i] = new Segment(at, _segments[i].Length);
            at += _segments[i].Length;
        }

        return new RespRequest(bytes, segments, Count);
    }

    /// <summary>The offset and length of an argument in the request buffer.</summary>
    internal readonly record struct Segment(int Start, int Length);
}
