using System.Text;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>Cuts a master's stream into units. Pure.</summary>
internal sealed class UnitReader(MasterInput input)
{
    private readonly RespLogReader _reader = new();
    private readonly StreamUnit _unit = new();

    /// <summary>The unread bytes that are known to belong to the next unit.</summary>
    private int _length;
    private bool _isTransaction;

    /// <summary>Whether REPLCONF GETACK has come. The link resets it.</summary>
    public bool IsAckAsked { get; set; }

    /// <summary>Takes the next unit if it is whole.</summary>
    /// <exception cref="RespProtocolException">The bytes are no commands.</exception>
    public StreamUnit? Take()
    {
        var unread = input.Unread;
        while (_reader.TryRead(unread.Array!, unread.Offset + _length, unread.Offset + unread.Count, out var request, out var next))
        {
            _length = next - unread.Offset;
            _isTransaction |= StreamUnit.Is(request, "MULTI"u8);
            IsAckAsked |= StreamUnit.Is(request, "REPLCONF"u8) && request.Count > 1 && Ascii.EqualsIgnoreCase(request[1], "GETACK"u8);
            if (!_isTransaction || StreamUnit.Is(request, "EXEC"u8))
            {
                _unit.Begin(unread[.._length], _isTransaction);
                input.Drop(_length);
                (_length, _isTransaction) = (0, false);
                return _unit;
            }
        }

        return null;
    }
}
