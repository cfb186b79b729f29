using RedisLib.Resp;

namespace RaftNode.Persistence.Aof;

/// <summary>Reads commands sequentially from an AOF file and tracks the offset of each command.</summary>
/// <param name="stream">The stream to read from.</param>
/// <param name="name">The file name, used in error messages.</param>
/// <param name="start">The byte offset of the first command. The stream must already be positioned there.</param>
internal sealed class AofReader(Stream stream, string name, long start)
{
    /// <summary>The initial size of the read buffer, which is large enough to hold many typical commands.</summary>
    private const int InitialBufferBytes = 256 * 1024;

    private readonly RespLogReader _reader = new();
    private byte[] _buffer = new byte[InitialBufferBytes];
    private long _bufferStart = start;
    private int _position;
    private int _end;
    private bool _isAtEnd;

    /// <summary>Gets the byte offset of the next command, or the length of the file if all commands have been read.</summary>
    public long Offset => _bufferStart + _position;

    /// <summary>Gets a value indicating whether the file ends with an incomplete command.</summary>
    public bool IsTruncated => _isAtEnd && _position < _end;

    /// <summary>Reads the next command. The command is valid only until the next call.</summary>
    /// <returns><see langword="false"/> if the end of the file has been reached.</returns>
    /// <exception cref="AofException">The file contains invalid data.</exception>
    /// <exception cref="IOException">The file can't be read.</exception>
    public bool TryRead(out RespRequest request)
    {
        try
        {
            int next;
            while (!_reader.TryRead(_buffer, _position, _end, out request, out next))
            {
                _position = next;
                if (_isAtEnd)
                {
                    return false;
                }

                Fill();
            }

            _position = next;
            return true;
        }
        catch (RespProtocolException exception)
        {
            throw new AofException(
                $"Bad file format reading the append only file {name} at offset {_bufferStart + exception.Offset}: {exception.Problem}. "
                + "Make a backup of your AOF file, then use redis-check-aof --fix <filename.manifest>",
                exception);
        }
    }

    /// <summary>
    /// Reads more data into the buffer, after moving the unread bytes to the front. Grows the buffer if the unread bytes fill more than
    /// half of it.
    /// </summary>
    private void Fill()
    {
        var unread = _buffer.AsSpan(_position, _end - _position);
        if (unread.Length == Array.MaxLength)
        {
            throw new AofException($"The command at offset {Offset} of the append only file {name} is too large to load");
        }

        if (unread.Length > _buffer.Length / 2)
        {
            var larger = new byte[Math.Min(Array.MaxLength, 2L * _buffer.Length)];
            unread.CopyTo(larger);
            _buffer = larger;
        }
        else
        {
            unread.CopyTo(_buffer);
        }

        _bufferStart += _position;
        _end = unread.Length;
        _position = 0;
        var count = stream.ReadAtLeast(_buffer.AsSpan(_end), 1, throwOnEndOfStream: false);
        _isAtEnd = count == 0;
        _end += count;
    }
}
