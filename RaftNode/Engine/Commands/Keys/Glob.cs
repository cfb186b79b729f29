namespace RaftNode.Commands.Keys;

/// <summary>
/// Matches the glob-style patterns used by KEYS, SCAN, and PSUBSCRIBE. Supports <c>*</c>, <c>?</c>, <c>[a-c]</c>, <c>[^a]</c>, and
/// backslash escapes.
/// </summary>
internal static class Glob
{
    public static bool Matches(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> text)
    {
        // Track the most recent '*' and the text position where its match ends. On a mismatch, only that '*' needs to backtrack.
        var star = -1;
        var starEnd = 0;
        var p = 0;
        var t = 0;
        while (t < text.Length)
        {
            if (p < pattern.Length && pattern[p] == (byte)'*')
            {
                star = ++p;
                starEnd = t;
            }
            else if (p < pattern.Length && MatchesOne(pattern, ref p, text[t]))
            {
                t++;
            }
            else if (star >= 0)
            {
                p = star;
                t = ++starEnd;
            }
            else
            {
                return false;
            }
        }

        return pattern[p..].IndexOfAnyExcept((byte)'*') < 0;
    }

    /// <summary>Matches one character against the next pattern element, and advances past the element if it matches.</summary>
    private static bool MatchesOne(ReadOnlySpan<byte> pattern, ref int position, byte character)
    {
        switch (pattern[position])
        {
            case (byte)'?':
                position++;
                return true;
            case (byte)'[':
                return MatchesClass(pattern, ref position, character);
            case (byte)'\\' when position + 1 < pattern.Length:
                if (pattern[position + 1] != character)
                {
                    return false;
                }

                position += 2;
                return true;
            default:
                return pattern[position] == character && position++ >= 0;
        }
    }

    private static bool MatchesClass(ReadOnlySpan<byte> pattern, ref int position, byte character)
    {
        var p = position + 1;
        var isNegated = p < pattern.Length && pattern[p] == (byte)'^';
        if (isNegated)
        {
            p++;
        }

        var isIn = false;
        for (; p < pattern.Length && pattern[p] != (byte)']'; p++)
        {
            if (pattern[p] == (byte)'\\' && p + 1 < pattern.Length)
            {
                isIn |= pattern[++p] == character;
            }
            else if (p + 2 < pattern.Length && pattern[p + 1] == (byte)'-')
            {
                var low = Math.Min(pattern[p], pattern[p + 2]);
                var high = Math.Max(pattern[p], pattern[p + 2]);
                isIn |= character >= low && character <= high;
                p += 2;
            }
            else
            {
                isIn |= pattern[p] == character;
            }
        }

        if (isIn == isNegated)
        {
            return false;
        }

        // An unterminated character class extends to the end of the pattern.
        position = Math.Min(p + 1, pattern.Length);
        return true;
    }
}
