using RedisLib.Resp;

namespace RaftNode.Raft.Host.Entries;

/// <summary>
/// Serializes requests incrementally, so that they can be split into chunks. The output is the arguments of each request as consecutive
/// RESP bulk strings, such as <c>$3 SET $1 k $1 v</c>.
/// </summary>
internal sealed class RequestStream
{
    private int _request;
    private int _string;
    private int _offset;

    private static ReadOnlySpan<byte> LineEnd => "\r\n"u8;

    /// <summary>
    /// Returns the serialized length, in bytes, of the arguments from <paramref name="first"/> (inclusive) to <paramref name="end"/>
    /// (exclusive).
    /// </summary>
    public static long GetLength(in RespRequest request, int first, int end)
    {
        var length = 0L;
        for (var i = first; i < end; i++)
        {
            length += RespHeader.Size(request[i].Length) + request[i].Length + LineEnd.Length;
        }

        return length;
    }

    /// <summary>Copies the next bytes to the target. Every call must pass the same requests.</summary>
    /// <returns>The number of bytes copied, which is less than the length of the target only at the end of the stream.</returns>
    public int Read(IReadOnlyList<RespRequest> requests, Span<byte> target)
    {
        Span<byte> scratch = stackalloc byte[RespHeader.MaxLength];
        var count = 0;
        while (count < target.Length && _request < requests.Count)
        {
            var text = requests[_request][_string];
            var header = scratch[..RespHeader.Write(scratch, (byte)'$', text.Length)];
            count += Copy(header, 0, target[count..]);
            count += Copy(text, header.Length, target[count..]);
            count += Copy(LineEnd, header.Length + text.Length, target[count..]);
            if (_offset == header.Length + text.Length + LineEnd.Length)
            {
                _offset = 0;
                _string++;
                if (_string == requests[_request].Count)
                {
                    _string = 0;
                    _request++;
                }
            }
        }

        return count;
    }

    /// <summary>
    /// Copies the unread bytes of one segment (header, data or line ending) of the current bulk string. The segment begins at offset
    /// <paramref name="start"/>.
    /// </summary>
    private int Copy(ReadOnlySpan<byte> segment, int start, Span<byte> target)
    {
        var at = _offset - start;
        if (at < 0 || at >= segment.Length)
        {
            return 0;
        }

        var count = Math.Min(segment.Length - at, target.Length);
        segment.Slice(at, count).CopyTo(target);
        _offset += count;
        return count;
    }
}
