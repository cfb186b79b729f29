namespace RedisLib.Resp;

/// <summary>Builds requests one argument at a time, reusing the same buffer for each request.</summary>
internal sealed class RespRequestBuilder
{
    private const int InitialBufferSize = 1024;
    private const int InitialArguments = 16;

    /// <summary>The maximum size, in bytes, of a buffer that is retained for the next request.</summary>
    private const int MaxRetainedBytes = 1 << 20;

    private byte[] _bytes = new byte[InitialBufferSize];
    private RespRequest.Segment[] _segments = new RespRequest.Segment[InitialArguments];
    private int _end;
    private int _count;

    /// <summary>Gets a request that contains the arguments added so far. It is valid until the next call to <see cref="Clear"/>.</summary>
    public RespRequest Request => new(_bytes, _segments, _count);

    /// <summary>Removes all arguments so that a new request can be built.</summary>
    public void Clear()
    {
        _end = _count = 0;
        if (_bytes.Length > MaxRetainedBytes)
        {
            _bytes = new byte[InitialBufferSize];
        }
    }

    /// <summary>Appends the command name or an argument to the request.</summary>
    public void Add(ReadOnlySpan<byte> text)
    {
        var end = checked(_end + text.Length);
        if (end > _bytes.Length)
        {
            Array.Resize(ref _bytes, (int)Math.Min(Array.MaxLength, Math.Max(end, 2L * _bytes.Length)));
        }

        if (_count == _segments.Length)
        {
            Array.Resize(ref _segments, 2 * _count);
        }

        text.CopyTo(_bytes.AsSpan(_end));
        _segments[_count++] = new RespRequest.Segment(_end, text.Length);
        _end = end;
    }
}
