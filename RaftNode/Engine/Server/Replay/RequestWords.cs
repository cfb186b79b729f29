using System.Text;
using RedisLib.Resp;

namespace RaftNode.Server.Replay;

/// <summary>Reads the arguments of a request in order. A missing or wrong one is a <see cref="FormatException"/>.</summary>
internal sealed class RequestWords(RespRequest request)
{
    private int _next = 1;

    public int Left => request.Count - _next;

    public byte[] Take() => Left > 0 ? request[_next++].ToArray() : throw Wrong();

    public byte[][] Take(int count) => [.. Enumerable.Range(0, count).Select(_ => Take())];

    public long TakeInteger() => long.TryParse(Take(), out var number) ? number : throw Wrong();

    /// <summary>Takes one of some keywords, in any letter case.</summary>
    public string TakeKeyword(params ReadOnlySpan<string> keywords) => TryTakeKeyword(keywords) ?? throw Wrong();

    /// <summary>Takes the next argument if it is one of some keywords; null otherwise.</summary>
    public string? TryTakeKeyword(params ReadOnlySpan<string> keywords)
    {
        foreach (var keyword in keywords)
        {
            if (Left > 0 && Ascii.EqualsIgnoreCase(request[_next], keyword))
            {
                _next++;
                return keyword;
            }
        }

        return null;
    }

    /// <summary>Checks that no argument is left.</summary>
    public void End()
    {
        if (Left > 0)
        {
            throw Wrong();
        }
    }

    public FormatException Wrong() => new($"The request is wrong near argument {_next}");
}
