namespace RaftNode.Persistence.Rdb;

/// <summary>Compresses the marked strings in an RDB buffer. This class is not thread-safe.</summary>
/// <param name="maxBytes">The maximum size of the output, in bytes.</param>
internal sealed class RdbCompressor(int maxBytes = RdbBuffer.MaxArrayBytes)
{
    private const byte LzfMark = (RdbLength.Encoded << 6) | (int)RdbStringEncoding.Lzf;

    /// <summary>The minimum number of bytes that compression must save for a string to be stored compressed.</summary>
    private const int MinSavedBytes = 4;

    private readonly Lzf _lzf = new();
    private readonly RdbWriter _writer = new(new RdbBuffer(maxBytes), compresses: false);
    private byte[] _compressed = [];

    /// <summary>
    /// Returns the contents of the buffer with its marked strings compressed. The result is valid until the next call or until the buffer
    /// changes.
    /// </summary>
    /// <exception cref="IOException">The output exceeds the maximum size.</exception>
    public ReadOnlySpan<byte> Compress(RdbBuffer buffer)
    {
        if (buffer.Strings.Count == 0)
        {
            return buffer.Bytes;
        }

        _writer.Target.Clear();
        var at = 0;
        foreach (var (start, content, end) in buffer.Strings)
        {
            _writer.Write(buffer.Bytes[at..start]);
            if (!TryWrite(buffer.Bytes[content..end]))
            {
                _writer.Write(buffer.Bytes[start..end]);
            }

            at = end;
        }

        _writer.Write(buffer.Bytes[at..]);
        return _writer.Target.Bytes;
    }

    private bool TryWrite(ReadOnlySpan<byte> content)
    {
        if (_compressed.Length < content.Length)
        {
            _compressed = new byte[content.Length];
        }

        var length = _lzf.Compress(content, _compressed.AsSpan(0, content.Length - MinSavedBytes));
        if (length == 0)
        {
            return false;
        }

        _writer.WriteByte(LzfMark);
        _writer.WriteLength(length);
        _writer.WriteLength(content.Length);
        _writer.Write(_compressed.AsSpan(0, length));
        return true;
    }
}
