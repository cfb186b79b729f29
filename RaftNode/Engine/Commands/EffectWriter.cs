using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>Writes a propagated request string by string. It writes nothing while effects have no follower.</summary>
internal sealed class EffectWriter(Effects effects)
{
    private RespWriter? _request;

    /// <summary>Whether effects have a follower.</summary>
    public bool IsOn { get; set; }

    /// <summary>Begins a request of so many strings, the name of the command included.</summary>
    public void Begin(int database, int count)
    {
        _request = IsOn ? effects.Begin(database) : null;
        _request?.WriteArrayHeader(count);
    }

    public void WriteBulkString(ReadOnlySpan<byte> text)
    {
        if (_request is not null && !effects.TryName(text))
        {
            _request.WriteBulkString(text);
        }
    }

    /// <summary>Writes all strings of a request.</summary>
    public void WriteStrings(in RespRequest request)
    {
        if (_request is null || effects.TryName(request))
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
