using System.Globalization;
using System.Text;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>Buffers the bytes that have been received from the master but not yet processed.</summary>
internal sealed class MasterInput
{
    /// <summary>
    /// The default buffer size, which limits the bytes read per event loop iteration. Applying this much data blocks clients for 1 to 2 ms.
    /// </summary>
    private const int DefaultBufferBytes = 128 * 1024;

    /// <summary>
    /// The maximum length of a line, in bytes. This is longer than any handshake reply line, including the protected mode error.
    /// </summary>
    private const int MaxLineBytes = 4096;

    /// <summary>The maximum size of an INFO reply, in bytes. A master with 16 databases sends about 6 KB.</summary>
    private const int MaxBulkBytes = 4 * 1024 * 1024;

    private byte[] _buffer = [];
    private int _start;
    private int _end;

    public ArraySegment<byte> Unread => new(_buffer, _start, _end - _start);

    /// <summary>
    /// Returns the free buffer space for the next read. The buffer grows only if a single command or transaction fills it.
    /// </summary>
    /// <exception cref="NotAppliedException">A command or transaction exceeds the maximum buffer size.</exception>
    public Span<byte> Reserve()
    {
        var unread = Unread;
        if (unread.Count == Array.MaxLength)
        {
            throw new NotAppliedException("a command or transaction exceeds 2 GB");
        }

        var size = unread.Count < DefaultBufferBytes ? DefaultBufferBytes
            : unread.Count < _buffer.Length ? _buffer.Length
            : (int)Math.Min(2L * unread.Count, Array.MaxLength);
        _buffer = size == _buffer.Length ? _buffer : GC.AllocateUninitializedArray<byte>(size);
        unread.AsSpan().CopyTo(_buffer);
        (_start, _end) = (0, unread.Count);
        return _buffer.AsSpan(_end);
    }

    public void Advance(int count) => _end += count;

    public void Drop(int count) => _start += count;

    /// <summary>Reads the next handshake reply, or returns null if it is incomplete. A bulk string is returned with its header.</summary>
    /// <exception cref="IOException">The reply is too long.</exception>
    public string? ReadReply()
    {
        var start = _start;
        var line = ReadLine();
        if (line is not ['$', .. var digits] || !int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var length))
        {
            return line;
        }

        if (length > MaxBulkBytes)
        {
            throw new IOException($"the master sent an oversized reply of {length} bytes during the handshake");
        }

        if (Unread.Count < length + "\r\n".Length)
        {
            _start = start;
            return null;
        }

        var text = Encoding.UTF8.GetString(_buffer, _start, length);
        Drop(length + "\r\n".Length);
        return $"{line}\r\n{text}";
    }

    /// <summary>Reads the next line, or returns null if it is incomplete. Empty lines are keepalives and are skipped.</summary>
    /// <exception cref="IOException">The line is too long.</exception>
    public string? ReadLine()
    {
        while (Unread.AsSpan(0, Math.Min(Unread.Count, MaxLineBytes)).IndexOf((byte)'\n') is >= 0 and var length)
        {
            var line = Encoding.UTF8.GetString(_buffer, _start, length).TrimEnd('\r');
            Drop(length + 1);
            if (line.Length > 0)
            {
                return line;
            }
        }

        return Unread.Count < MaxLineBytes ? null : throw new IOException("the master's reply is not valid RESP");
    }
}
