using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>Writes a propagated command one argument at a time. Does nothing if no effect consumer is registered.</summary>
internal sealed class EffectWriter(Effects effects)
{
    private RespWriter? _request;

    /// <summary>Whether any effect consumer is registered.</summary>
    public bool IsEnabled { get; set; }

    /// <summary>Starts a new command with the given number of arguments, including the command name.</summary>
    public void Begin(int database, int count)
    {
        _request = IsEnabled ? effects.Begin(database) : null;
        _request?.WriteArrayHeader(count);
    }

    public void WriteBulkString(ReadOnlySpan<byte> text)
    {
        if (_request is not null && !effects.TryReference(text))
        {
            _request.WriteBulkString(text);
        }
    }

    /// <summary>Writes all arguments of a request.</summary>
    public void WriteStrings(in RespRequest request)
    {
        if (_request is null || effects.TryReference(request))
        {
            return;
        }

        for (var i = 0; i < request.Count; i++)
        {
            _request.WriteBulkString(request[i]);
        }
    }

    public void WriteBulkInteger(long number) => _request?.WriteBulkInteger(number);
}
