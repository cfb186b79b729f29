namespace RedisLib.Resp;

/// <summary>Buffers a partially received line until its terminator arrives. The caller enforces the maximum line length.</summary>
internal sealed class OpenLine
{
    private byte[] _bytes = [];

    public int Length { get; private set; }

    public bool IsEmpty => Length == 0;

    public void Append(ReadOnlySpan<byte> piece)
    {
        if (Length + piece.Length > _bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Max(64, (Length + piece.Length) * 2));
        }

        piece.CopyTo(_bytes.AsSpan(Length));
        Length += piece.Length;
    }

    /// <summary>
    /// Returns the complete line, which is valid until the next call to <see cref="Append"/>. A line that arrived in a single chunk is not
    /// copied.
    /// </summary>
    public ReadOnlySpan<byte> Complete(ReadOnlySpan<byte> lastPiece)
    {
        if (Length == 0)
        {
            return lastPiece;
        }

        Append(lastPiece);
        var whole = _bytes.AsSpan(0, Length);
        Length = 0;
        return whole;
    }
}
