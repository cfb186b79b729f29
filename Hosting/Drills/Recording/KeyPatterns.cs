using System.Buffers;
using System.Text;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Recording;

/// <summary>
/// Reduces keys and channels to patterns such as <c>user:*:cart</c>, which recur and hide identifiers. This class isn't thread-safe.
/// </summary>
/// <remarks>
/// A segment becomes <c>*</c> if it doesn't look like a word, or if many different words have already appeared in its position.
/// </remarks>
internal sealed class KeyPatterns
{
    /// <summary>The length of a GUID with hyphens.</summary>
    private const int GuidLength = 36;

    /// <summary>The number of bytes at the start of a key that are examined.</summary>
    private const int MaxKeyBytes = 120;

    /// <summary>The number of different words after the same prefix. Further words are taken for identifiers.</summary>
    private const int MaxWords = 24;

    /// <summary>The maximum number of prefixes that are remembered.</summary>
    private const int MaxNodes = 4000;

    private const int MaxWordLength = 24;

    /// <summary>The length from which a run of the letters A to F is taken for a hexadecimal number.</summary>
    private const int MinHexLength = 6;

    private const string Any = "*";

    private static readonly SearchValues<byte> Separators = SearchValues.Create(Encoding.ASCII.GetBytes(Signal.Separators));
    private static readonly SearchValues<byte> Letters = SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"u8);
    private static readonly SearchValues<byte> HexLetters = SearchValues.Create("abcdefABCDEF"u8);

    private readonly Node _root = new(string.Empty);
    private int _nodes;

    /// <summary>Gets a value indicating whether a version such as <c>v2:</c> is kept in the first two segments.</summary>
    public bool KeepsVersions { get; init; }

    public static bool EndsWithGuid(ReadOnlySpan<byte> text) => text.Length >= GuidLength && Guid.TryParse(text[^GuidLength..], out _);

    /// <summary>Returns the pattern of a key. No memory is allocated for a pattern that has been returned before.</summary>
    /// <param name="key">The key.</param>
    /// <param name="hidesFirstWords">Whether to also hide the words that appeared in a position before it became <c>*</c>.</param>
    public string Get(ReadOnlySpan<byte> key, bool hidesFirstWords = false)
    {
        var text = key[..Math.Min(key.Length, MaxKeyBytes)];
        if (text.IndexOf("__MSOC"u8) is >= 0 and var marker)
        {
            return Signal.OutputCache + text[(marker + "__MSOC".Length)..] switch
            {
                [(byte)'T'] => "'s list of tags",
                [(byte)'T', ..] => "'s tags",
                _ => null,
            };
        }

        text = text.IndexOfAnyExceptInRange((byte)' ', (byte)'~') is >= 0 and var binary ? text[..binary] : text;
        var isCut = text.Length < key.Length;
        text = isCut ? text[..(text.LastIndexOfAny(Separators) + 1)] : text;

        Span<char> buffer = stackalloc char[MaxKeyBytes + 1];
        var node = _root;
        while (!text.IsEmpty)
        {
            var end = text.IndexOfAny(Separators);
            var segment = end == 0 ? text[..1] : end < 0 ? text : text[..end];
            text = text[segment.Length..];

            // Base64 contains separators, which would turn one identifier into many patterns.
            if (end == 0 && segment[0] is (byte)'/' or (byte)'=' && node.Pattern.EndsWith('*') && !StartsWithWord(text))
            {
                text = text.IndexOfAny(Separators) is >= 0 and var next ? text[next..] : [];
                continue;
            }

            var isVersion = KeepsVersions && end > 0 && segment is [(byte)'v' or (byte)'V', >= (byte)'0' and <= (byte)'9']
                && node.Pattern.AsSpan().Count(':') <= 1;
            var length = end == 0 || isVersion ? Encoding.ASCII.GetChars(segment, buffer) : Mask(segment, buffer);
            node = GetChild(node, buffer[..length], isWord: end != 0, hidesFirstWords);
        }

        return (isCut ? GetChild(node, Any, isWord: true, hidesFirstWords) : node).Pattern;
    }

    /// <summary>Copies the words at the start of a segment, and replaces the rest with <c>*</c>. Returns the length.</summary>
    private static int Mask(ReadOnlySpan<byte> segment, Span<char> buffer)
    {
        // ASP.NET Core appends a session's GUID to the instance name without a separator. Mask any word that runs into the GUID, so that
        // all session keys get the same pattern.
        var guidStart = EndsWithGuid(segment) ? segment.Length - GuidLength : segment.Length;
        var kept = 0;
        while (kept < segment.Length && !segment.Contains((byte)'@'))
        {
            var part = segment[kept..];
            part = part.IndexOfAny("-_."u8) is >= 0 and var end ? part[..end] : part;
            var word = part.TrimEnd("0123456789"u8);
            if (kept + part.Length > guidStart
                || (!part.IsEmpty && (!IsWord(word) || (word.Length < part.Length && !word.ContainsAnyExcept(HexLetters)))))
            {
                break;
            }

            kept = Math.Min(kept + (word.Length < part.Length ? word.Length : part.Length + 1), segment.Length);
            if (word.Length < part.Length)
            {
                break;
            }
        }

        // One in 32 Base64url identifiers starts with punctuation, which would look like separate, infrequent work.
        kept = kept == segment.Length || segment[..kept].ContainsAny(Letters) ? kept : 0;
        Encoding.ASCII.GetChars(segment[..kept], buffer);
        buffer[kept] = '*';
        return kept < segment.Length ? kept + 1 : kept;
    }

    private static bool StartsWithWord(ReadOnlySpan<byte> text) =>
        IsWord(text.IndexOfAny(Separators) is >= 0 and var end ? text[..end] : text);

    /// <summary>Determines whether text consists of letters, with no more capitals than a name in Pascal case or an acronym.</summary>
    private static bool IsWord(ReadOnlySpan<byte> text)
    {
        var capitals = 0;
        foreach (var letter in text)
        {
            capitals += letter <= 'Z' ? 1 : 0;
        }

        return text.Length is > 0 and <= MaxWordLength && !text.ContainsAnyExcept(Letters)
            && (text.Length < MinHexLength || text.ContainsAnyExcept(HexLetters))
            && (capitals <= 1 + (text.Length / 6) || (capitals == text.Length && text.Length < MinHexLength));
    }

    private Node GetChild(Node node, ReadOnlySpan<char> segment, bool isWord, bool hidesFirstWords)
    {
        var isFull = (isWord && node.Children.Count >= MaxWords) || _nodes >= MaxNodes;
        var children = node.Children.GetAlternateLookup<ReadOnlySpan<char>>();
        if (!(isFull && isWord && hidesFirstWords) && children.TryGetValue(segment, out var known))
        {
            return known;
        }

        if (isFull && node.Pattern.EndsWith('*'))
        {
            return node;
        }

        var name = isFull ? Any : segment.ToString();
        if (!node.Children.TryGetValue(name, out var child))
        {
            node.Children[name] = child = new(node.Pattern + name);
            _nodes++;
        }

        return child;
    }

    private sealed class Node(string pattern)
    {
        public string Pattern => pattern;

        public Dictionary<string, Node> Children { get; } = new(StringComparer.Ordinal);
    }
}
