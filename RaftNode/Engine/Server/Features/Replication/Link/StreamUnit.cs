using System.Text;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>One command of a master's stream, or a whole transaction. A link never ends within a unit.</summary>
internal sealed class StreamUnit
{
    private readonly RespLogReader _reader = new();
    private ArraySegment<byte> _bytes = ArraySegment<byte>.Empty;
    private int _next;

    /// <summary>The bytes as the master sent them. All count for the offset.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes;

    public bool IsTransaction { get; private set; }

    public static bool Is(in RespRequest request, ReadOnlySpan<byte> name) => Ascii.EqualsIgnoreCase(request[0], name);

    public void Begin(ArraySegment<byte> bytes, bool isTransaction) =>
        (_bytes, _next, IsTransaction) = (bytes, bytes.Offset, isTransaction);

    /// <summary>Goes back to the first command.</summary>
    public void Rewind() => _next = _bytes.Offset;

    /// <summary>Reads the next command to execute, SELECT included. MULTI, EXEC, PING and REPLCONF are passed over.</summary>
    public bool TryRead(out RespRequest request)
    {
        while (_reader.TryRead(_bytes.Array!, _next, _bytes.Offset + _bytes.Count, out request, out _next))
        {
            if (!(Is(request, "MULTI"u8) || Is(request, "EXEC"u8) || Is(request, "PING"u8) || Is(request, "REPLCONF"u8)))
            {
                return true;
            }
        }

        return false;
    }
}
