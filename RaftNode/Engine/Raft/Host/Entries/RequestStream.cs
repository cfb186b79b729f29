using RedisLib.Resp;

namespace RaftNode.Raft.Host.Entries;

/// <summary>Reads requests in chunks: the strings of one after the other, as RESP has them, <c>$3 SET $1 k $1 v</c>.</summary>
internal sealed class RequestStream
{
    private int _request;
    private int _string;
    private int _offset;

    private static ReadOnlySpan<byte> LineEnd => "\r\n"u8;

    /// <summary>Returns the bytes that the strings from <paramref name="first"/> to before <paramref name="end"/> take.</summary>
    public static long LengthOf(in RespRequest request, int first, int end)
    {
        var length = 0L;
        for (var i = first; i < end; i++)
        {
            length += RespHeader.Size(request[i].Length) + request[i].Length + LineEnd.Length;
        }

        return length;
    }

    /// <summary>Reads the next bytes. Each call gets the same requests.</summary>
    /// <returns>The number of bytes; fewer than there is room for only at the end.</returns>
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

    /// <summary>Copies what is next of a piece that begins at a place of its string.</summary>
    private int Copy(ReadOnlySpan<byte> piece, int start, Span<byte> target)
    {
        var at = _offset - start;
        if (at < 0 || at >= piece.Length)
        {
            return 0;
        }

        var count = Math.Min(piece.Length - at, target.Length);
        piece.Slice(at, count).CopyTo(target);
        _offset += count;
        return count;
    }
}
