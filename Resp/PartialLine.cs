namespace RedisLib.Resp;

/// <summary>Buffers a partially received line until its terminator arrives. The caller enforces the maximum line length.</summary>
internal sealed class PartialLine
{
    private byte[] _bytes = [];

    public int Length { get; private set; }

    public bool IsEmpty => Length == 0;

    public void Append(ReadOnlySpan<byte> chunk)
    {
        if (Length + chunk.Length > _bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Max(64, (Length + chunk.Length) * 2));
        }

        chunk.CopyTo(_bytes.AsSpan(Length));
        Length += chunk.Length;
    }

    /// <summary>
    /// Returns the complete line, which is valid until the next call to <see cref="Append"/>. A line that arrived in a single chunk is not
    /// copied.
    /// </summary>
    public ReadOnlySpan<byte> Complete(ReadOnlySpan<byte> lastChunk)
    {
        if (Length == 0)
        {
            return lastChunk;
        }

        Append(lastChunk);
        var whole = _bytes.AsSpan(0, Length);
        Length = 0;
        return whole;
    }
}
