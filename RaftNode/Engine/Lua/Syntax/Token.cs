using RaftNode.Lua.Values;

namespace RaftNode.Lua.Syntax;

/// <summary>Specifies the kind of a Lua token.</summary>
internal enum TokenKind
{
    And,
    Break,
    Do,
    Else,
    ElseIf,
    End,
    False,
    For,
    Function,
    If,
    In,
    Local,
    Nil,
    Not,
    Or,
    Repeat,
    Return,
    Then,
    True,
    Until,
    While,
    Concat,
    Dots,
    Equal,
    GreaterOrEqual,
    LessOrEqual,
    NotEqual,
    Number,
    Name,
    String,
    EndOfScript,

    /// <summary>A single-character token, such as a bracket.</summary>
    Character,
}

/// <summary>Represents a token in Lua source code.</summary>
/// <param name="Kind">The kind of token.</param>
/// <param name="Character">The character of a single-character token.</param>
/// <param name="Value">The value of a number or string literal, or the text of a name.</param>
internal readonly record struct Token(TokenKind Kind, byte Character = 0, LuaValue Value = default)
{
    private static readonly string[] Texts =
    [
        "and", "break", "do", "else", "elseif", "end", "false", "for", "function",
        "if", "in", "local", "nil", "not", "or", "repeat", "return", "then",
        "true", "until", "while", "..", "...", "==", ">=", "<=", "~=", "<number>", "<name>", "<string>", "<eof>",
    ];

    /// <summary>Gets the Lua keywords, in the same order as their <see cref="TokenKind"/> values.</summary>
    public static ReadOnlySpan<string> Keywords => Texts.AsSpan(0, (int)TokenKind.While + 1);

    public bool Is(char character) => Kind == TokenKind.Character && Character == character;

    /// <summary>Returns the text that represents a token kind or a character in error messages.</summary>
    public static string GetText(TokenKind kind, byte character = 0) =>
        kind != TokenKind.Character ? Texts[(int)kind] : character < ' ' ? $"char({character})" : ((char)character).ToString();
}
