using System.Text;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>Splits a master's replication stream into single commands and complete transactions.</summary>
internal sealed class UnitReader(MasterInput input)
{
    private readonly RespLogReader _reader = new();
    private readonly StreamUnit _unit = new();

    /// <summary>The number of unconsumed bytes that have already been parsed as part of the next command or transaction.</summary>
    private int _length;
    private bool _isTransaction;

    /// <summary>Gets or sets whether REPLCONF GETACK has been received. The link resets the flag after handling it.</summary>
    public bool IsAckRequested { get; set; }

    /// <summary>Returns the next command or transaction, or null if it hasn't been fully received.</summary>
    /// <exception cref="RespProtocolException">The input isn't a valid RESP command.</exception>
    public StreamUnit? Read()
    {
        var unread = input.Unread;
        while (_reader.TryRead(unread.Array!, unread.Offset + _length, unread.Offset + unread.Count, out var request, out var next))
        {
            _length = next - unread.Offset;
            _isTransaction |= StreamUnit.Is(request, "MULTI"u8);
            IsAckRequested |= StreamUnit.Is(request, "REPLCONF"u8) && request.Count > 1 && Ascii.EqualsIgnoreCase(request[1], "GETACK"u8);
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
