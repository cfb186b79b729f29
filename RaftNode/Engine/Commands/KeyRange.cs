using System.Text;
using RaftNode.Store.Numbers;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>
/// Describes where a range of keys starts in a request and how many keys it contains. See
/// https://redis.io/docs/latest/develop/reference/key-specs/
/// </summary>
internal sealed record KeyRange
{
    /// <summary>
    /// The argument index of the first key or of the key count. A negative index counts from the end. The value is 0 if the range is
    /// located by <see cref="Keyword"/>.
    /// </summary>
    public int Start { get; init; }

    /// <summary>The keyword that precedes the keys, or null if there is none.</summary>
    public string? Keyword { get; init; }

    /// <summary>The argument index at which to start searching for the keyword. A negative index searches backward from the end.</summary>
    public int SearchFrom { get; init; }

    /// <summary>The index of the last key, relative to the first key. A negative value counts from the end of the request.</summary>
    public int Last { get; init; }

    /// <summary>The number of arguments to advance from one key to the next.</summary>
    public int Step { get; init; } = 1;

    /// <summary>
    /// If greater than 1, only this fraction of the remaining arguments are keys. For example, 2 means that the first half are keys.
    /// </summary>
    public int Limit { get; init; }

    /// <summary>Whether the range starts with a <c>numkeys</c> argument that gives the number of keys that follow.</summary>
    public bool IsCounted { get; init; }

    /// <summary>Whether the key positions can be determined only by parsing the command.</summary>
    public bool IsUnknown { get; init; }

    public KeyUse Use { get; init; }

    /// <summary>A note about non-obvious behavior of this key range, or null.</summary>
    public string? Note { get; init; }

    /// <summary>Whether the key positions are fixed, meaning that they don't depend on argument values.</summary>
    public bool IsFixed => Keyword is null && !IsCounted && !IsUnknown;

    public static KeyRange At(int start, int last = 0, int step = 1) => new() { Start = start, Last = last, Step = step };

    /// <summary>Creates a key range that starts with a <c>numkeys</c> argument at the given index.</summary>
    public static KeyRange CountedAt(int start) => new() { Start = start, IsCounted = true };

    public static KeyRange After(string keyword, int searchFrom, int last = 0) =>
        new() { Keyword = keyword, SearchFrom = searchFrom, Last = last };

    public static KeyRange Unknown(string note, KeyUse use) => new() { IsUnknown = true, Note = note, Use = use };

    /// <summary>Adds the positions of this range's keys in a request to a list.</summary>
    /// <returns>False if the key count is invalid or the request has too few arguments.</returns>
    public bool TryFind(in RespRequest request, List<KeyPosition> found)
    {
        var first = Keyword is null ? (Start < 0 ? request.Count + Start : Start) : PositionAfterKeyword(request);
        if (first == 0)
        {
            return true;
        }

        int last;
        if (IsCounted)
        {
            if (first >= request.Count
                || !IntegerText.TryParse(request[first], out var count)
                || count < 0
                || count > request.Count)
            {
                return false;
            }

            first++;
            last = first + ((int)count * Step) - 1;
        }
        else
        {
            last = Last >= 0 ? first + Last : (Limit <= 1 ? request.Count : first + ((request.Count - first) / Limit)) + Last;
        }

        if (last >= request.Count)
        {
            return false;
        }

        for (var position = first; position <= last; position += Step)
        {
            found.Add(new KeyPosition(position, Use));
        }

        return true;
    }

    private int PositionAfterKeyword(in RespRequest request)
    {
        var step = SearchFrom > 0 ? 1 : -1;
        for (var i = SearchFrom > 0 ? SearchFrom : request.Count + SearchFrom; i > 0 && i < request.Count - 1; i += step)
        {
            if (Ascii.EqualsIgnoreCase(request[i], Keyword))
            {
                return i + 1;
            }
        }

        return 0;
    }
}

/// <summary>The argument index of a key in a request, and how the command uses the key.</summary>
internal readonly record struct KeyPosition(int Position, KeyUse Use);
