using RaftNode.Lua.Values;

namespace RaftNode.Lua.Syntax;

/// <summary>The kinds of words that a script is made of.</summary>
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

    /// <summary>A single character, such as a bracket.</summary>
    Character,
}

/// <summary>A word of a script.</summary>
/// <param name="Kind">The kind of the word.</param>
/// <param name="Character">The character, where it is just one.</param>
/// <param name="Value">The value of a number or a string, and the text of a name.</param>
internal readonly record struct Token(TokenKind Kind, byte Character = 0, LuaValue Value = default)
{
    private static readonly string[] Texts =
    [
        "and", "break", "do", "else", "elseif", "end", "false", "for", "function",
        "if", "in", "local", "nil", "not", "or", "repeat", "return", "then",
        "true", "until", "while", "..", "...", "==", ">=", "<=", "~=", "<number>", "<name>", "<string>", "<eof>",
    ];

    /// <summary>The keywords, in the order of their kinds.</summary>
    public static ReadOnlySpan<string> Keywords => Texts.AsSpan(0, (int)TokenKind.While + 1);

    public bool Is(char character) => Kind == TokenKind.Character && Character == character;

    /// <summary>A kind, or a character, as messages have it.</summary>
    public static string TextOf(TokenKind kind, byte character = 0) =>
        kind != TokenKind.Character ? Texts[(int)kind] : character < ' ' ? $"char({character})" : ((char)character).ToString();
}
