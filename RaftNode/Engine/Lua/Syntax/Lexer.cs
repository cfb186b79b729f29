using System.Buffers;
using System.Text;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Syntax;

/// <summary>Splits Lua source code into tokens.</summary>
/// <param name="script">The source code.</param>
/// <param name="name">The chunk name to use in error messages.</param>
internal sealed class Lexer(ReadOnlyMemory<byte> script, string name)
{
    private const byte End = 0;

    /// <summary>The largest value allowed in a decimal escape sequence.</summary>
    private const int MaxByte = 255;

    private static readonly SearchValues<byte> WordCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"u8);

    private readonly Dictionary<LuaString, LuaString> _names = [];
    private readonly List<byte> _text = [];
    private int _at = SkipShebang(script.Span);

    /// <summary>The byte offset at which the current token starts.</summary>
    private int _start;

    private Token? _ahead;

    public Token Current { get; private set; }

    /// <summary>Gets the current line number.</summary>
    public int Line { get; private set; } = 1;

    /// <summary>Gets the line number of the previous token.</summary>
    public int LastLine { get; private set; } = 1;

    private byte Character => _at < script.Length ? script.Span[_at] : End;

    private bool IsAtEnd => _at >= script.Length;

    public void Next()
    {
        LastLine = Line;
        Current = _ahead ?? Read();
        _ahead = null;
    }

    /// <summary>Gets the next token without consuming it.</summary>
    public Token Ahead => _ahead ??= Read();

    /// <summary>Creates a syntax error that refers to the current token.</summary>
    public LuaSyntaxException Error(string message) => Error(message, GetTokenText(Current));

    /// <summary>Creates a syntax error at the current line.</summary>
    /// <param name="message">The description of the error.</param>
    /// <param name="near">The source text near the error, or <see langword="null"/> to omit it.</param>
    public LuaSyntaxException Error(string message, string? near) =>
        new($"{ChunkName.Format(name)}:{Line}: {message}{(near is null ? "" : $" near '{near}'")}");

    private static int SkipShebang(ReadOnlySpan<byte> script)
    {
        if (script is not [(byte)'#', ..])
        {
            return 0;
        }

        // Skip the shebang line.
        var end = script.IndexOf((byte)'\n');
        return end < 0 ? script.Length : end;
    }

    private string GetTokenText(Token token) => token.Kind is TokenKind.Name or TokenKind.String or TokenKind.Number
        ? ReadText()
        : Token.GetText(token.Kind, token.Character);

    private string ReadText() => Encoding.UTF8.GetString(script.Span[_start.._at]);

    private Token Read()
    {
        while (true)
        {
            SkipWhitespace();
            _start = _at;
            if (IsAtEnd)
            {
                return new Token(TokenKind.EndOfScript);
            }

            if (!TrySkipComment())
            {
                return ReadToken();
            }
        }
    }

    private void SkipWhitespace()
    {
        while (!IsAtEnd)
        {
            if (Character is (byte)'\n' or (byte)'\r')
            {
                SkipLineEnd();
            }
            else if (Character is (byte)' ' or (byte)'\t' or (byte)'\v' or (byte)'\f')
            {
                _at++;
            }
            else
            {
                break;
            }
        }
    }

    /// <summary>Skips a line break. A CR LF or LF CR pair counts as a single line break.</summary>
    private void SkipLineEnd()
    {
        var first = Character;
        _at++;
        if (Character is (byte)'\n' or (byte)'\r' && Character != first)
        {
            _at++;
        }

        Line++;
    }

    private bool TrySkipComment()
    {
        if (!script.Span[_at..].StartsWith("--"u8))
        {
            return false;
        }

        _at += 2;
        if (Character == '[' && GetBracketLevel() is >= 0 and var level)
        {
            ReadLong(level, "comment");
            return true;
        }

        var end = script.Span[_at..].IndexOfAny((byte)'\n', (byte)'\r');
        _at = end < 0 ? script.Length : _at + end;
        return true;
    }

    private Token ReadToken()
    {
        var character = Character;
        if (character is (byte)'"' or (byte)'\'')
        {
            return new Token(TokenKind.String, Value: ReadString(character));
        }

        if (character == '[' && GetBracketLevel() is var level and not -1)
        {
            return level >= 0
                ? new Token(TokenKind.String, Value: ReadLong(level, "string"))
                : throw Error("invalid long string delimiter", Encoding.UTF8.GetString(script.Span[_at..(_at - level)]));
        }

        if (char.IsAsciiDigit((char)character)
            || (character == '.' && _at + 1 < script.Length && char.IsAsciiDigit((char)script.Span[_at + 1])))
        {
            return new Token(TokenKind.Number, Value: ReadNumber());
        }

        return char.IsAsciiLetter((char)character) || character == '_' ? ReadWord() : ReadSymbol();
    }

    private Token ReadSymbol()
    {
        var rest = script.Span[_at..];
        var (kind, length) = rest switch
        {
            [(byte)'.', (byte)'.', (byte)'.', ..] => (TokenKind.Dots, 3),
            [(byte)'.', (byte)'.', ..] => (TokenKind.Concat, 2),
            [(byte)'=', (byte)'=', ..] => (TokenKind.Equal, 2),
            [(byte)'>', (byte)'=', ..] => (TokenKind.GreaterOrEqual, 2),
            [(byte)'<', (byte)'=', ..] => (TokenKind.LessOrEqual, 2),
            [(byte)'~', (byte)'=', ..] => (TokenKind.NotEqual, 2),
            _ => (TokenKind.Character, 1),
        };
        _at += length;
        return new Token(kind, rest[0]);
    }

    private Token ReadWord()
    {
        var rest = script.Span[_at..];
        var end = rest.IndexOfAnyExcept(WordCharacters);
        var word = end < 0 ? rest : rest[..end];
        _at += word.Length;
        for (var i = 0; i < Token.Keywords.Length; i++)
        {
            if (Ascii.Equals(word, Token.Keywords[i]))
            {
                return new Token((TokenKind)i);
            }
        }

        var text = LuaString.Of(word);
        return new Token(TokenKind.Name, Value: _names.TryGetValue(text, out var known) ? known : _names[text] = text);
    }

    private LuaValue ReadNumber()
    {
        while (char.IsAsciiDigit((char)Character) || Character == '.')
        {
            _at++;
        }

        if (Character is (byte)'e' or (byte)'E')
        {
            _at++;
            _at += Character is (byte)'+' or (byte)'-' ? 1 : 0;
        }

        while (!IsAtEnd && WordCharacters.Contains(Character))
        {
            _at++;
        }

        return LuaNumbers.TryParse(script.Span[_start.._at], out var number) ? number : throw Error("malformed number", ReadText());
    }

    /// <summary>
    /// Returns the level of a long bracket, which is the number of equal signs between its two opening brackets. Returns -1 for a single
    /// bracket, or a lower value if the equal signs aren't followed by a second bracket.
    /// </summary>
    private int GetBracketLevel()
    {
        var rest = script.Span[(_at + 1)..];
        var level = Math.Max(0, rest.IndexOfAnyExcept((byte)'='));
        return level < rest.Length && rest[level] == '[' ? level : -1 - level;
    }

    private LuaString ReadLong(int level, string what)
    {
        _text.Clear();
        _at += level + 2;
        if (Character is (byte)'\n' or (byte)'\r')
        {
            SkipLineEnd();
        }

        while (!IsAtEnd)
        {
            if (Character == ']' && IsClosed(level))
            {
                _at += level + 2;
                return LuaString.Of(System.Runtime.InteropServices.CollectionsMarshal.AsSpan(_text));
            }

            if (Character is (byte)'\n' or (byte)'\r')
            {
                SkipLineEnd();
                _text.Add((byte)'\n');
            }
            else
            {
                _text.Add(Character);
                _at++;
            }
        }

        throw Error($"unfinished long {what}", Token.GetText(TokenKind.EndOfScript));
    }

    private bool IsClosed(int level)
    {
        var rest = script.Span[(_at + 1)..];
        return rest.Length > level && rest[level] == ']' && !rest[..level].ContainsAnyExcept((byte)'=');
    }

    private LuaString ReadString(byte quote)
    {
        _text.Clear();
        _at++;
        while (IsAtEnd || Character != quote)
        {
            if (IsAtEnd)
            {
                throw Error("unfinished string", Token.GetText(TokenKind.EndOfScript));
            }

            switch (Character)
            {
                case (byte)'\n' or (byte)'\r':
                    throw Error("unfinished string", ReadText());
                case (byte)'\\':
                    _at++;
                    ReadEscape();
                    break;
                default:
                    _text.Add(Character);
                    _at++;
                    break;
            }
        }

        _at++;
        return LuaString.Of(System.Runtime.InteropServices.CollectionsMarshal.AsSpan(_text));
    }

    private void ReadEscape()
    {
        if (IsAtEnd)
        {
            return;
        }

        if (Character is (byte)'\n' or (byte)'\r')
        {
            SkipLineEnd();
            _text.Add((byte)'\n');
            return;
        }

        if (!char.IsAsciiDigit((char)Character))
        {
            _text.Add(Character switch
            {
                (byte)'a' => (byte)'\a',
                (byte)'b' => (byte)'\b',
                (byte)'f' => (byte)'\f',
                (byte)'n' => (byte)'\n',
                (byte)'r' => (byte)'\r',
                (byte)'t' => (byte)'\t',
                (byte)'v' => (byte)'\v',
                var other => other,
            });
            _at++;
            return;
        }

        var code = 0;
        for (var digits = 0; digits < 3 && char.IsAsciiDigit((char)Character); digits++, _at++)
        {
            code = (code * 10) + Character - '0';
        }

        _text.Add(code <= MaxByte ? (byte)code : throw Error("escape sequence too large", ReadText()));
    }
}
