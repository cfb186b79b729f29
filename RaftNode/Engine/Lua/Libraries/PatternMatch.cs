using System.Runtime.CompilerServices;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>Matches a string against a Lua pattern. See https://www.lua.org/manual/5.1/manual.html#5.4.1.</summary>
internal sealed class PatternMatch(LuaThread thread, LuaString text, LuaString pattern)
{
    private const int None = -1;

    /// <summary>The length value that marks a position capture, written as <c>()</c>.</summary>
    private const int Position = -2;

    /// <summary>The length value that marks a capture whose closing parenthesis hasn't been matched yet.</summary>
    private const int Open = -1;

    private const int MaxCaptures = 32;
    private const byte Escape = (byte)'%';

    private readonly (int Start, int Length)[] _captures = new (int, int)[MaxCaptures];

    /// <summary>Gets the number of captures in the last match.</summary>
    public int CaptureCount { get; private set; }

    private ReadOnlySpan<byte> Text => text.Span;

    private ReadOnlySpan<byte> Pattern => pattern.Span;

    /// <summary>Attempts a match at the given position.</summary>
    /// <param name="start">The position in the text.</param>
    /// <param name="patternStart">The position at which the pattern starts, after any <c>^</c> anchor.</param>
    /// <returns>The end position of the match, or -1 if there is no match.</returns>
    public int Match(int start, int patternStart)
    {
        CaptureCount = 0;
        return Continue(start, patternStart);
    }

    /// <summary>Returns the text of the whole match.</summary>
    public LuaString GetMatchText(int start, int end) => LuaString.Of(Text[start..end]);

    /// <summary>Returns the capture at the given index. If the pattern has no captures, index 0 returns the whole match.</summary>
    public LuaValue Capture(int index, int start, int end)
    {
        if (index >= CaptureCount)
        {
            return index == 0 ? GetMatchText(start, end) : throw thread.CallerError("invalid capture index");
        }

        var (first, length) = _captures[index];
        return length switch
        {
            Position => first + 1,
            Open => throw thread.CallerError("unfinished capture"),
            _ => LuaString.Of(Text.Slice(first, length)),
        };
    }

    private int Continue(int at, int p)
    {
        // Matching is recursive, so guard against overflowing the native stack.
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            throw thread.CallerError("pattern too complex");
        }

        while (p < Pattern.Length)
        {
            thread.State.Step();
            switch (Pattern[p])
            {
                case (byte)'(':
                    return p + 1 < Pattern.Length && Pattern[p + 1] == ')'
                        ? Begin(at, p + 2, Position)
                        : Begin(at, p + 1, Open);
                case (byte)')':
                    return End(at, p + 1);
                case (byte)'$' when p + 1 == Pattern.Length:
                    return at == Text.Length ? at : None;
                case Escape when p + 1 < Pattern.Length && Pattern[p + 1] == 'b':
                    at = MatchBalance(at, p + 2);
                    if (at == None)
                    {
                        return None;
                    }

                    p += 4;
                    continue;
                case Escape when p + 1 < Pattern.Length && Pattern[p + 1] == 'f':
                    p += 2;
                    if (p >= Pattern.Length || Pattern[p] != '[')
                    {
                        throw thread.CallerError("missing '[' after '%f' in pattern");
                    }

                    var end = EndOfClass(p);
                    var before = at == 0 ? (byte)0 : Text[at - 1];
                    if (IsInSet(before, p, end - 1) || !IsInSet(at < Text.Length ? Text[at] : (byte)0, p, end - 1))
                    {
                        return None;
                    }

                    p = end;
                    continue;
                case Escape when p + 1 < Pattern.Length && char.IsAsciiDigit((char)Pattern[p + 1]):
                    at = MatchCapture(at, Pattern[p + 1]);
                    if (at == None)
                    {
                        return None;
                    }

                    p += 2;
                    continue;
            }

            var next = EndOfClass(p);
            var repetition = next < Pattern.Length ? Pattern[next] : (byte)0;
            switch (repetition)
            {
                case (byte)'?':
                    if (MatchesSingle(at, p, next) && Continue(at + 1, next + 1) is not None and var found)
                    {
                        return found;
                    }

                    p = next + 1;
                    continue;
                case (byte)'*':
                    return MatchGreedy(at, p, next);
                case (byte)'+':
                    return MatchesSingle(at, p, next) ? MatchGreedy(at + 1, p, next) : None;
                case (byte)'-':
                    return MatchLazy(at, p, next);
            }

            if (!MatchesSingle(at, p, next))
            {
                return None;
            }

            at++;
            p = next;
        }

        return at;
    }

    private int EndOfClass(int p)
    {
        var first = Pattern[p++];
        if (first == Escape)
        {
            return p < Pattern.Length ? p + 1 : throw thread.CallerError("malformed pattern (ends with '%')");
        }

        if (first != '[')
        {
            return p;
        }

        p += p < Pattern.Length && Pattern[p] == '^' ? 1 : 0;
        do
        {
            if (p >= Pattern.Length)
            {
                throw thread.CallerError("malformed pattern (missing ']')");
            }

            // Skip escaped characters, so that an escaped bracket doesn't end the set.
            p += Pattern[p] == Escape && p + 1 < Pattern.Length ? 2 : 1;
        }
        while (p >= Pattern.Length || Pattern[p] != ']');

        return p + 1;
    }

    private bool MatchesSingle(int at, int p, int end)
    {
        if (at >= Text.Length)
        {
            return false;
        }

        var character = Text[at];
        return Pattern[p] switch
        {
            (byte)'.' => true,
            Escape => IsInClass(character, Pattern[p + 1]),
            (byte)'[' => IsInSet(character, p, end - 1),
            var other => other == character,
        };
    }

    private static bool IsInClass(byte character, byte name)
    {
        var isOf = (char)(name | 0x20) switch
        {
            'a' => char.IsAsciiLetter((char)character),
            'c' => character is < 32 or 127,
            'd' => char.IsAsciiDigit((char)character),
            'l' => char.IsAsciiLetterLower((char)character),
            'p' => character is > 32 and < 127 && !char.IsAsciiLetterOrDigit((char)character),
            's' => character is 32 or (>= 9 and <= 13),
            'u' => char.IsAsciiLetterUpper((char)character),
            'w' => char.IsAsciiLetterOrDigit((char)character),
            'x' => char.IsAsciiHexDigit((char)character),
            'z' => character == 0,
            _ => (bool?)null,
        };
        return isOf is null || !char.IsAsciiLetter((char)name) ? name == character : isOf != char.IsAsciiLetterUpper((char)name);
    }

    /// <summary>
    /// Returns whether a character belongs to a character set, given the positions of the set's opening and closing brackets.
    /// </summary>
    private bool IsInSet(byte character, int p, int end)
    {
        var isIn = true;
        p++;
        if (Pattern[p] == '^')
        {
            isIn = false;
            p++;
        }

        for (; p < end; p++)
        {
            if (Pattern[p] == Escape)
            {
                p++;
                if (IsInClass(character, Pattern[p]))
                {
                    return isIn;
                }
            }
            else if (Pattern[p + 1] == '-' && p + 2 < end)
            {
                p += 2;
                if (Pattern[p - 2] <= character && character <= Pattern[p])
                {
                    return isIn;
                }
            }
            else if (Pattern[p] == character)
            {
                return isIn;
            }
        }

        return !isIn;
    }

    private int MatchBalance(int at, int p)
    {
        if (p + 1 >= Pattern.Length)
        {
            throw thread.CallerError("unbalanced pattern");
        }

        if (at >= Text.Length || Text[at] != Pattern[p])
        {
            return None;
        }

        var depth = 1;
        for (var i = at + 1; i < Text.Length; i++)
        {
            if (Text[i] == Pattern[p + 1])
            {
                depth--;
                if (depth == 0)
                {
                    return i + 1;
                }
            }
            else if (Text[i] == Pattern[p])
            {
                depth++;
            }
        }

        return None;
    }

    private int MatchGreedy(int at, int p, int end)
    {
        var count = 0;
        while (MatchesSingle(at + count, p, end))
        {
            count++;
        }

        for (; count >= 0; count--)
        {
            if (Continue(at + count, end + 1) is not None and var found)
            {
                return found;
            }
        }

        return None;
    }

    private int MatchLazy(int at, int p, int end)
    {
        while (true)
        {
            if (Continue(at, end + 1) is not None and var found)
            {
                return found;
            }

            if (!MatchesSingle(at, p, end))
            {
                return None;
            }

            at++;
        }
    }

    private int Begin(int at, int p, int length)
    {
        if (CaptureCount == MaxCaptures)
        {
            throw thread.CallerError("too many captures");
        }

        _captures[CaptureCount++] = (at, length);
        var found = Continue(at, p);
        CaptureCount -= found == None ? 1 : 0;
        return found;
    }

    private int End(int at, int p)
    {
        var last = CaptureCount - 1;
        while (last >= 0 && _captures[last].Length != Open)
        {
            last--;
        }

        if (last < 0)
        {
            throw thread.CallerError("invalid pattern capture");
        }

        _captures[last].Length = at - _captures[last].Start;
        var found = Continue(at, p);
        if (found == None)
        {
            _captures[last].Length = Open;
        }

        return found;
    }

    private int MatchCapture(int at, byte digit)
    {
        var index = digit - '1';
        if (index < 0 || index >= CaptureCount || _captures[index].Length == Open)
        {
            throw thread.CallerError("invalid capture index");
        }

        var (start, length) = _captures[index];
        length = Math.Max(0, length);
        return Text[at..].StartsWith(Text.Slice(start, length)) ? at + length : None;
    }
}
