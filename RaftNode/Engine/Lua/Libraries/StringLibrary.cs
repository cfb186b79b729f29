using System.Buffers;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>Implements the Lua <c>string</c> library. See https://www.lua.org/manual/5.1/manual.html#5.4.</summary>
internal static class StringLibrary
{
    private const int MaxByte = 255;

    private static readonly SearchValues<byte> SpecialCharacters = SearchValues.Create("^$*+?.([%-"u8);

    public static void AddTo(LuaState state)
    {
        var library = state.Globals.AddLibrary("string");
        library.Add("byte", Bytes);
        library.Add("char", Characters);
        library.Add("dump", static (in call) => throw call.Error("unable to dump given function"));
        library.Add("find", static (in call) => Find(call, isFind: true));
        library.Add("format", StringFormat.Format);
        library.Add("gmatch", FindAll);
        library.Add("gfind", FindAll);
        library.Add("gsub", Replace);
        library.Add("len", static (in call) => call.Return(call.Text(0).Length));
        library.Add("lower", static (in call) => Convert(
            call, static character => character is >= (byte)'A' and <= (byte)'Z' ? (byte)(character | 0x20) : character));
        library.Add("match", static (in call) => Find(call, isFind: false));
        library.Add("rep", Repeat);
        library.Add("reverse", static (in call) =>
        {
            var bytes = call.Text(0).Span.ToArray();
            Array.Reverse(bytes);
            return call.Return(new LuaString(bytes));
        });
        library.Add("sub", static (in call) =>
        {
            var (text, range) = GetRange(call, first: call.Integer(1), last: call.Integer(2, -1));
            return call.Return(LuaString.Of(text.Span[range]));
        });
        library.Add("upper", static (in call) => Convert(
            call, static character => character is >= (byte)'a' and <= (byte)'z' ? (byte)(character & ~0x20) : character));
        state.StringMetatable = new LuaTable { IsReadOnly = true };
        state.StringMetatable[Metamethods.Index] = library;
    }

    /// <summary>
    /// Returns the string argument and the byte range between two inclusive, one-based positions. Negative positions count from the end.
    /// </summary>
    private static (LuaString Text, Range Range) GetRange(in LuaCall call, long first, long last)
    {
        var text = call.Text(0);
        first = Math.Max(1, first < 0 ? first + text.Length + 1 : first);
        last = Math.Min(text.Length, last < 0 ? last + text.Length + 1 : last);
        return (text, first > last ? 0..0 : ((int)first - 1)..(int)last);
    }

    private static int Bytes(in LuaCall call)
    {
        var first = call.Integer(1, 1);
        var (text, range) = GetRange(call, first, call.Integer(2, first));
        var bytes = text.Span[range];
        if (bytes.Length >= LuaThread.MaxResults)
        {
            throw call.Error("string slice too long");
        }

        foreach (var value in bytes)
        {
            call.Return(value);
        }

        return bytes.Length;
    }

    private static int Characters(in LuaCall call)
    {
        var bytes = new byte[call.Count];
        for (var i = 0; i < bytes.Length; i++)
        {
            var code = call.Integer(i);
            bytes[i] = code is >= 0 and <= MaxByte ? (byte)code : throw call.ArgumentError(i, "invalid value");
        }

        return call.Return(new LuaString(bytes));
    }

    private static int Convert(in LuaCall call, Func<byte, byte> convert) =>
        call.Return(new LuaString(Array.ConvertAll(call.Text(0).Span.ToArray(), character => convert(character))));

    private static int Repeat(in LuaCall call)
    {
        var text = call.Text(0);
        var count = Math.Max(0, call.Integer(1));
        if (text.Length > 0 && count > LuaThread.MaxStringBytes / text.Length)
        {
            throw call.Error("string length overflow");
        }

        var bytes = GC.AllocateUninitializedArray<byte>((int)(text.Length * count));
        text.Span[..Math.Min(text.Length, bytes.Length)].CopyTo(bytes);

        // Double the filled part in each step, so that many repetitions of a short string need few copies.
        for (var filled = text.Length; filled < bytes.Length; filled *= 2)
        {
            bytes.AsSpan(0, Math.Min(filled, bytes.Length - filled)).CopyTo(bytes.AsSpan(filled));
        }

        return call.Return(new LuaString(bytes));
    }

    private static int Find(in LuaCall call, bool isFind)
    {
        var (text, pattern) = (call.Text(0), call.Text(1));
        var start = call.Integer(2, 1);
        start = start < 0 ? start + text.Length : start - 1;
        var from = (int)Math.Clamp(start, 0, text.Length);
        if (isFind && (!call[3].IsFalse || pattern.Span.IndexOfAny(SpecialCharacters) < 0))
        {
            var found = text.Span[from..].IndexOf(pattern.Span);
            return found < 0 ? call.Return(default) : call.Return(from + found + 1, from + found + pattern.Length);
        }

        var isAnchored = pattern.Span is [(byte)'^', ..];
        var match = new PatternMatch(call.Thread, text, pattern);
        do
        {
            var end = match.Match(from, isAnchored ? 1 : 0);
            if (end >= 0)
            {
                var positions = isFind ? call.Return(from + 1, end) : 0;
                return positions + ReturnCaptures(call, match, from, end, includeWholeMatch: !isFind);
            }

            from++;
        }
        while (from <= text.Length && !isAnchored);

        return call.Return(default);
    }

    /// <summary>Returns the captures of a match to the script.</summary>
    /// <param name="call">The call context.</param>
    /// <param name="match">The matcher that holds the captures.</param>
    /// <param name="start">The start position of the match.</param>
    /// <param name="end">The end position of the match.</param>
    /// <param name="includeWholeMatch">Whether to return the whole match if the pattern has no captures.</param>
    private static int ReturnCaptures(in LuaCall call, PatternMatch match, int start, int end, bool includeWholeMatch)
    {
        var count = match.CaptureCount == 0 && includeWholeMatch ? 1 : match.CaptureCount;
        for (var i = 0; i < count; i++)
        {
            call.Return(match.Capture(i, start, end));
        }

        return count;
    }

    private static int FindAll(in LuaCall call)
    {
        var (text, pattern, from) = (call.Text(0), call.Text(1), 0);
        return call.Return(new LuaBuiltin((in next) =>
        {
            var match = new PatternMatch(next.Thread, text, pattern);
            for (; from <= text.Length; from++)
            {
                var (start, end) = (from, match.Match(from, 0));
                if (end >= 0)
                {
                    // After an empty match, advance by one byte so that the same match isn't found again.
                    from = end == start ? end + 1 : end;
                    return ReturnCaptures(next, match, start, end, includeWholeMatch: true);
                }
            }

            return 0;
        }));
    }

    private static int Replace(in LuaCall call)
    {
        var (text, pattern) = (call.Text(0), call.Text(1));
        var replacement = call[2];
        if (!(replacement.Type is LuaType.Number or LuaType.String or LuaType.Table or LuaType.Function))
        {
            throw call.ArgumentError(2, "string/function/table expected");
        }

        var maxCount = call.Integer(3, text.Length + 1);
        var isAnchored = pattern.Span is [(byte)'^', ..];
        var match = new PatternMatch(call.Thread, text, pattern);
        var result = new List<byte>(text.Length);
        var (at, count) = (0, 0);
        while (count < maxCount)
        {
            var end = match.Match(at, isAnchored ? 1 : 0);
            if (end >= 0)
            {
                count++;
                AddReplacement(call, result, match, replacement, at, end);
            }

            if (end > at)
            {
                at = end;
            }
            else if (at < text.Length)
            {
                result.Add(text.Span[at++]);
            }
            else
            {
                break;
            }

            if (isAnchored)
            {
                break;
            }
        }

        result.AddRange(text.Span[Math.Min(at, text.Length)..]);
        return call.Return(new LuaString([.. result]), count);
    }

    private static void AddReplacement(in LuaCall call, List<byte> result, PatternMatch match, in LuaValue replacement, int start, int end)
    {
        if (LuaThread.ToLuaString(replacement) is { } template)
        {
            AddTemplate(result, match, template.Span, start, end);
        }
        else
        {
            var value = replacement.Is<LuaTable>(out _)
                ? call.Thread.Index(replacement, match.Capture(0, start, end))
                : call.Thread.CallOne(replacement, GetCaptures(match, start, end));
            var text = value.IsFalse
                ? match.GetMatchText(start, end)
                : LuaThread.ToLuaString(value) ?? throw call.Error($"invalid replacement value (a {value.TypeName})");
            result.AddRange(text.Span);
        }

        if (result.Count > LuaThread.MaxStringBytes)
        {
            throw call.Error("string length overflow");
        }
    }

    private static LuaValue[] GetCaptures(PatternMatch match, int start, int end)
    {
        var captures = new LuaValue[Math.Max(1, match.CaptureCount)];
        for (var i = 0; i < captures.Length; i++)
        {
            captures[i] = match.Capture(i, start, end);
        }

        return captures;
    }

    /// <summary>
    /// Appends a <c>gsub</c> replacement string, expanding <c>%1</c> through <c>%9</c> to the captures and <c>%0</c> to the whole match.
    /// </summary>
    private static void AddTemplate(List<byte> result, PatternMatch match, ReadOnlySpan<byte> template, int start, int end)
    {
        for (var i = 0; i < template.Length; i++)
        {
            if (template[i] != '%')
            {
                result.Add(template[i]);
                continue;
            }

            i++;
            var character = i < template.Length ? template[i] : (byte)0;
            if (!char.IsAsciiDigit((char)character))
            {
                result.Add(character);
            }
            else
            {
                var value = character == '0' ? match.GetMatchText(start, end) : match.Capture(character - '1', start, end);
                result.AddRange(LuaThread.ToLuaString(value)!.Span);
            }
        }
    }
}
