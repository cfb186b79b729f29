using System.Text;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>
/// Represents a single command or a complete transaction from a master's replication stream. The link never applies an incomplete unit.
/// </summary>
internal sealed class StreamUnit
{
    private readonly RespLogReader _reader = new();
    private ArraySegment<byte> _bytes = ArraySegment<byte>.Empty;
    private int _next;

    /// <summary>Gets the raw bytes sent by the master. All of them count toward the replication offset.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes;

    public bool IsTransaction { get; private set; }

    public static bool Is(in RespRequest request, ReadOnlySpan<byte> name) => Ascii.EqualsIgnoreCase(request[0], name);

    public void Begin(ArraySegment<byte> bytes, bool isTransaction) =>
        (_bytes, _next, IsTransaction) = (bytes, bytes.Offset, isTransaction);

    /// <summary>Resets the reader to the first command.</summary>
    public void Rewind() => _next = _bytes.Offset;

    /// <summary>Reads the next command to execute, including SELECT. MULTI, EXEC, PING and REPLCONF are skipped.</summary>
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
