using System.Text;
using RaftNode.Commands.Streams;
using RaftNode.Store.Streams;
using RedisLib.Resp;

namespace RaftNode.Server.Replay;

/// <summary>Reads the arguments of a request in order. A missing or wrong one is a <see cref="FormatException"/>.</summary>
internal sealed class RequestWords(RespRequest request)
{
    private int _next = 1;

    public int Left => request.Count - _next;

    public byte[] Take() => Left > 0 ? request[_next++].ToArray() : throw Wrong();

    public byte[][] Take(int count) => [.. Enumerable.Range(0, count).Select(_ => Take())];

    /// <summary>Takes a count, and so many groups of arguments.</summary>
    public byte[][] TakeCounted(int groupSize = 1) =>
        TakeInteger() is > 0 and var count && count <= Left ? Take((int)count * groupSize) : throw Wrong();

    public long TakeInteger() => long.TryParse(Take(), out var number) ? number : throw Wrong();

    public StreamId TakeId() => IdOf(Take());

    public StreamId[] TakeCountedIds() => [.. TakeCounted().Select(IdOf)];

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

    private StreamId IdOf(byte[] text) => StreamIds.TryParse(text, 0, out var id) ? id : throw Wrong();
}
