using System.Text;
using RedisLib.Resp;

namespace RaftNode.Server.Replay;

/// <summary>Reads the arguments of a request in order. A missing or invalid argument throws <see cref="FormatException"/>.</summary>
internal sealed class ReplayArguments(RespRequest request)
{
    private int _next = 1;

    public int Remaining => request.Count - _next;

    public byte[] Take() => Remaining > 0 ? request[_next++].ToArray() : throw CreateError();

    public byte[][] Take(int count) => [.. Enumerable.Range(0, count).Select(_ => Take())];

    public long TakeInteger() => long.TryParse(Take(), out var number) ? number : throw CreateError();

    /// <summary>Reads the next argument, which must be one of the specified keywords. The comparison is case-insensitive.</summary>
    public string TakeKeyword(params ReadOnlySpan<string> keywords) => TryTakeKeyword(keywords) ?? throw CreateError();

    /// <summary>Reads the next argument if it is one of the specified keywords. Otherwise, returns null.</summary>
    public string? TryTakeKeyword(params ReadOnlySpan<string> keywords)
    {
        foreach (var keyword in keywords)
        {
            if (Remaining > 0 && Ascii.EqualsIgnoreCase(request[_next], keyword))
            {
                _next++;
                return keyword;
            }
        }

        return null;
    }

    /// <summary>Throws if any arguments remain unread.</summary>
    public void End()
    {
        if (Remaining > 0)
        {
            throw CreateError();
        }
    }

    public FormatException CreateError() => new($"The request is invalid near argument {_next}.");
}
