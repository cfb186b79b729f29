using System.Globalization;
using System.Text;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>The bytes that a master has sent and the link has not used yet.</summary>
internal sealed class MasterInput
{
    /// <summary>The bytes of one round. Their commands take a millisecond or two, in which no client is served.</summary>
    private const int UsualBytes = 128 * 1024;

    /// <summary>Longer than any reply of a handshake, the refusal of protected mode included.</summary>
    private const int MaxLineBytes = 4096;

    /// <summary>The maximum size of an INFO reply. A master with 16 databases sends about 6 KB.</summary>
    private const int MaxBulkBytes = 4 * 1024 * 1024;

    private byte[] _buffer = [];
    private int _start;
    private int _end;

    public ArraySegment<byte> Unread => new(_buffer, _start, _end - _start);

    /// <summary>Returns the room for the next bytes. The buffer grows only for a unit that fills it.</summary>
    /// <exception cref="NotAppliedException">A unit is longer than any buffer.</exception>
    public Span<byte> Reserve()
    {
        var unread = Unread;
        if (unread.Count == Array.MaxLength)
        {
            throw new NotAppliedException("a command or transaction is longer than 2 GB");
        }

        var size = unread.Count < UsualBytes ? UsualBytes
            : unread.Count < _buffer.Length ? _buffer.Length
            : (int)Math.Min(2L * unread.Count, Array.MaxLength);
        _buffer = size == _buffer.Length ? _buffer : GC.AllocateUninitializedArray<byte>(size);
        unread.AsSpan().CopyTo(_buffer);
        (_start, _end) = (0, unread.Count);
        return _buffer.AsSpan(_end);
    }

    public void Advance(int count) => _end += count;

    public void Drop(int count) => _start += count;

    /// <summary>Takes the next handshake reply, or returns null if it is incomplete. A bulk string includes its header.</summary>
    /// <exception cref="IOException">The reply is too long.</exception>
    public string? TakeReply()
    {
        var start = _start;
        var line = TakeLine();
        if (line is not ['$', .. var digits] || !int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var length))
        {
            return line;
        }

        if (length > MaxBulkBytes)
        {
            throw new IOException($"it sends a reply of {length} bytes during the handshake");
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

    /// <summary>Takes the next line, or returns null. Empty lines only keep the connection alive, and are passed over.</summary>
    /// <exception cref="IOException">The line is too long.</exception>
    public string? TakeLine()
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

        return Unread.Count < MaxLineBytes ? null : throw new IOException("it does not speak Redis's protocol");
    }
}
