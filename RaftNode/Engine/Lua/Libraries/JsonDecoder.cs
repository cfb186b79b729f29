using System.Buffers;
using System.Text;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>Parses JSON text into Lua values for <c>cjson.decode</c>.</summary>
internal ref struct JsonDecoder(LuaCall call, JsonSettings settings, LuaString text)
{
    private const int UnicodeDigits = 4;

    private readonly LuaCall _call = call;
    private int _at;
    private int _depth;

    private enum Kind
    {
        ObjectBegin,
        ObjectEnd,
        ArrayBegin,
        ArrayEnd,
        String,
        Number,
        Boolean,
        Null,
        Colon,
        Comma,
        End,
        Error,
    }

    private static readonly SearchValues<byte> PlainCharacters = SearchValues.Create("0123456789+-.eE"u8);

    private static readonly string[] Names =
    [
        "T_OBJ_BEGIN", "T_OBJ_END", "T_ARR_BEGIN", "T_ARR_END", "T_STRING", "T_NUMBER",
        "T_BOOLEAN", "T_NULL", "T_COLON", "T_COMMA", "T_END", "T_ERROR",
    ];

    public LuaValue Decode()
    {
        if (text.Span is [0, ..] or [_, 0, ..])
        {
            throw _call.Error("JSON parser does not support UTF-16 or UTF-32");
        }

        var value = Read(Next());
        var last = Next();
        return last.Kind == Kind.End ? value : throw Unexpected("the end", last);
    }

    private LuaValue Read(in Token token)
    {
        _call.State.Step();
        return token.Kind switch
        {
            Kind.String or Kind.Number or Kind.Boolean or Kind.Null => token.Value,
            Kind.ObjectBegin => ReadObject(),
            Kind.ArrayBegin => ReadArray(),
            _ => throw Unexpected("value", token),
        };
    }

    private LuaTable ReadObject()
    {
        Enter();
        var table = new LuaTable();
        var token = Next();
        while (token.Kind != Kind.ObjectEnd)
        {
            if (token.Kind != Kind.String)
            {
                throw Unexpected("object key string", token);
            }

            var key = token.Value;
            token = Next();
            if (token.Kind != Kind.Colon)
            {
                throw Unexpected("colon", token);
            }

            table.Slot(key) = Read(Next());
            token = Next();
            if (token.Kind == Kind.Comma)
            {
                token = Next();
                if (token.Kind == Kind.ObjectEnd)
                {
                    throw Unexpected("object key string", token);
                }
            }
            else if (token.Kind != Kind.ObjectEnd)
            {
                throw Unexpected("comma or object end", token);
            }
        }

        _depth--;
        return table;
    }

    private LuaTable ReadArray()
    {
        Enter();
        var table = new LuaTable();
        var token = Next();
        for (var i = 1; token.Kind != Kind.ArrayEnd; i++)
        {
            table[i] = Read(token);
            token = Next();
            if (token.Kind == Kind.Comma)
            {
                token = Next();
                if (token.Kind == Kind.ArrayEnd)
                {
                    throw Unexpected("value", token);
                }
            }
            else if (token.Kind != Kind.ArrayEnd)
            {
                throw Unexpected("comma or array end", token);
            }
        }

        _depth--;
        return table;
    }

    private void Enter()
    {
        _depth++;
        if (_depth > settings.MaxDecodeDepth || !System.Runtime.CompilerServices.RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            throw _call.Error($"Found too many nested data structures ({_depth}) at character {_at}");
        }
    }

    private readonly LuaException Unexpected(string expected, in Token token) =>
        _call.Error($"Expected {expected} but found {token.ErrorMessage ?? Names[(int)token.Kind]} at character {token.Start + 1}");

    private Token Next()
    {
        var span = text.Span;
        while (_at < span.Length && span[_at] is (byte)' ' or (byte)'\t' or (byte)'\n' or (byte)'\r')
        {
            _at++;
        }

        var start = _at;
        if (_at >= span.Length)
        {
            return new Token(Kind.End, start);
        }

        Kind? single = span[_at] switch
        {
            (byte)'{' => Kind.ObjectBegin,
            (byte)'}' => Kind.ObjectEnd,
            (byte)'[' => Kind.ArrayBegin,
            (byte)']' => Kind.ArrayEnd,
            (byte)':' => Kind.Colon,
            (byte)',' => Kind.Comma,
            _ => null,
        };
        if (single is { } kind)
        {
            _at++;
            return new Token(kind, start);
        }

        return span[_at] switch
        {
            (byte)'"' => NextString(),
            (byte)'-' or (>= (byte)'0' and <= (byte)'9') => NextNumber(),
            _ => NextWord(),
        };
    }

    private Token NextWord()
    {
        var start = _at;
        var rest = text.Span[_at..];
        if (rest.StartsWith("true"u8))
        {
            _at += 4;
            return new Token(Kind.Boolean, start, LuaValue.True);
        }

        if (rest.StartsWith("false"u8))
        {
            _at += 5;
            return new Token(Kind.Boolean, start, LuaValue.False);
        }

        if (rest.StartsWith("null"u8))
        {
            _at += 4;
            return new Token(Kind.Null, start, LuaValue.Null);
        }

        var isNamed = settings.DecodesInvalid && rest.Length >= 3
            && (Ascii.EqualsIgnoreCase(rest[..3], "inf"u8) || Ascii.EqualsIgnoreCase(rest[..3], "nan"u8));
        return isNamed ? NextNumber() : new Token(Kind.Error, start) { ErrorMessage = "invalid token" };
    }

    private Token NextNumber()
    {
        var start = _at;
        var span = text.Span;
        while (_at < span.Length && (char.IsAsciiLetterOrDigit((char)span[_at]) || span[_at] is (byte)'+' or (byte)'-' or (byte)'.'))
        {
            _at++;
        }

        // Like strtod in C, use the longest prefix that is a valid number.
        for (var end = _at; end > start; end--)
        {
            if (LuaNumbers.TryParse(span[start..end], out var number))
            {
                var isPlain = !span[start..end].ContainsAnyExcept(PlainCharacters) && !HasLeadingZero(span[start..end]);
                if (isPlain || settings.DecodesInvalid)
                {
                    _at = end;
                    return new Token(Kind.Number, start, number);
                }

                break;
            }
        }

        return new Token(Kind.Error, start) { ErrorMessage = "invalid number" };
    }

    /// <summary>Returns whether a number has a leading zero followed by another digit, which JSON doesn't allow.</summary>
    private static bool HasLeadingZero(ReadOnlySpan<byte> number)
    {
        var digits = number is [(byte)'-', ..] ? number[1..] : number;
        return digits is [(byte)'0', >= (byte)'0' and <= (byte)'9', ..];
    }

    private Token NextString()
    {
        var start = _at;
        var span = text.Span;
        var result = new List<byte>();
        for (_at++; _at < span.Length && span[_at] != '"'; _at++)
        {
            if (span[_at] != '\\')
            {
                result.Add(span[_at]);
                continue;
            }

            _at++;
            var escape = _at < span.Length ? span[_at] : (byte)0;
            if (escape == 'u')
            {
                if (!TryReadUnicode(result))
                {
                    return new Token(Kind.Error, _at - 1) { ErrorMessage = "invalid unicode escape code" };
                }

                continue;
            }

            byte? character = escape switch
            {
                (byte)'"' or (byte)'\\' or (byte)'/' => escape,
                (byte)'b' => (byte)'\b',
                (byte)'t' => (byte)'\t',
                (byte)'n' => (byte)'\n',
                (byte)'f' => (byte)'\f',
                (byte)'r' => (byte)'\r',
                _ => null,
            };
            if (character is null)
            {
                return new Token(Kind.Error, _at - 1) { ErrorMessage = "invalid escape code" };
            }

            result.Add(character.Value);
        }

        if (_at >= span.Length)
        {
            return new Token(Kind.Error, _at) { ErrorMessage = "unexpected end of string" };
        }

        _at++;
        return new Token(Kind.String, start, new LuaString([.. result]));
    }

    /// <summary>
    /// Decodes a <c>\u</c> escape sequence, including the second half of a surrogate pair. The position is left on the last hex digit.
    /// </summary>
    private bool TryReadUnicode(List<byte> result)
    {
        var code = CodeAt(_at + 1);
        if (code < 0)
        {
            return false;
        }

        var last = _at + UnicodeDigits;
        Span<byte> bytes = stackalloc byte[4];
        if (char.IsSurrogate((char)code))
        {
            var span = text.Span;
            var second = last + 2 < span.Length && span[last + 1] == '\\' && span[last + 2] == 'u' ? CodeAt(last + 3) : -1;
            if (second < 0 || !char.IsSurrogatePair((char)code, (char)second))
            {
                return false;
            }

            code = char.ConvertToUtf32((char)code, (char)second);
            last += 2 + UnicodeDigits;
        }

        _at = last;
        result.AddRange(bytes[..new Rune(code).EncodeToUtf8(bytes)]);
        return true;
    }

    private readonly int CodeAt(int start)
    {
        var span = text.Span;
        return start + UnicodeDigits <= span.Length
            && int.TryParse(span.Slice(start, UnicodeDigits), System.Globalization.NumberStyles.AllowHexSpecifier, null, out var code)
                ? code
                : -1;
    }

    /// <summary>Represents a JSON token.</summary>
    /// <param name="Kind">The kind of token.</param>
    /// <param name="Start">The byte offset of the token in the text.</param>
    /// <param name="Value">The token's value, if it has one.</param>
    private readonly record struct Token(Kind Kind, int Start, LuaValue Value = default)
    {
        /// <summary>Gets the error message for an invalid token, or <see langword="null"/> if the token is valid.</summary>
        public string? ErrorMessage { get; init; }
    }
}
