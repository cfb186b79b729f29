namespace RedisLib.Resp;

/// <summary>Puts requests together from their strings, one after the other in the same buffer.</summary>
public sealed class RespRequestBuilder
{
    private const int FirstBytes = 1024;
    private const int FirstStrings = 16;

    /// <summary>A buffer that is longer is not kept for the next request.</summary>
    private const int MaxKeptBytes = 1 << 20;

    private byte[] _bytes = new byte[FirstBytes];
    private RespRequest.Piece[] _pieces = new RespRequest.Piece[FirstStrings];
    private int _end;
    private int _count;

    /// <summary>The strings so far, as a request that is valid until the next <see cref="Clear"/>.</summary>
    public RespRequest Request => new(_bytes, _pieces, _count);

    /// <summary>Begins another request.</summary>
    public void Clear()
    {
        _end = _count = 0;
        if (_bytes.Length > MaxKeptBytes)
        {
            _bytes = new byte[FirstBytes];
        }
    }

    /// <summary>Adds a string.</summary>
    public void Add(ReadOnlySpan<byte> text)
    {
        var end = checked(_end + text.Length);
        if (end > _bytes.Length)
        {
            Array.Resize(ref _bytes, (int)Math.Min(Array.MaxLength, Math.Max(end, 2L * _bytes.Length)));
        }

        if (_count == _pieces.Length)
        {
            Array.Resize(ref _pieces, 2 * _count);
        }

        text.CopyTo(_bytes.AsSpan(_end));
        _pieces[_count++] = new RespRequest.Piece(_end, text.Length);
        _end = end;
    }
}
