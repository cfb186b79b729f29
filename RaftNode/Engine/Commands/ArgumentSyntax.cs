namespace RaftNode.Commands;

/// <summary>Parses the notation that command definitions use to describe their arguments.</summary>
/// <remarks>
/// <code>
/// value                     a string (an argument named "key" is a key)
/// count:integer             a typed argument: key, pattern, integer, double, or time
/// WITHSCORES                a keyword without a value
/// ""                        an empty string
/// COUNT count:integer       a keyword followed by a value
/// [GET]                     an optional argument
/// (LEFT | RIGHT)            a required choice; [NX | XX] is an optional choice
/// (field value)...          a repeatable group of arguments
/// [GET pattern:pattern]...  a repeatable argument whose keyword is also repeated
/// [MATCH (a b)]             a keyword followed by a group of arguments
/// </code>
/// </remarks>
internal sealed class ArgumentSyntax
{
    private const string Many = "...";

    private readonly string[] _words;
    private int _at;

    private ArgumentSyntax(string text) => _words = text
        .Replace("[", " [ ").Replace("]", " ] ").Replace("(", " ( ").Replace(")", " ) ").Replace("|", " | ").Replace(Many, $" {Many} ")
        .Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Parses the argument notation and returns the arguments in order.</summary>
    /// <exception cref="FormatException">The notation is invalid.</exception>
    public static IReadOnlyList<CommandArgument> Parse(string text)
    {
        var syntax = new ArgumentSyntax(text);
        var arguments = syntax.Sequence();
        return syntax._at == syntax._words.Length
            ? arguments
            : throw new FormatException($"Unexpected '{syntax._words[syntax._at]}' in the argument syntax: {text}");
    }

    private List<CommandArgument> Sequence()
    {
        var arguments = new List<CommandArgument>();
        while (_at < _words.Length && _words[_at] is not (")" or "]" or "|"))
        {
            arguments.Add(Single());
        }

        return arguments;
    }

    private CommandArgument Single()
    {
        var word = _words[_at++];
        var argument = word switch
        {
            "[" => Group("]") with { IsOptional = true },
            "(" => Group(")"),
            "\"\"" => new CommandArgument("empty-string", ArgumentType.PureToken) { Token = "" },
            _ when IsToken(word) => After(word),
            _ => Named(word),
        };
        if (_at < _words.Length && _words[_at] == Many)
        {
            _at++;
            argument = argument with { IsMultiple = true, RepeatsToken = argument.Token is not null };
        }

        return argument;
    }

    /// <summary>
    /// Parses an argument that starts with a keyword. If a value or a parenthesized group follows the keyword, it is part of the same
    /// argument.
    /// </summary>
    private CommandArgument After(string token)
    {
        if (_at == _words.Length || _words[_at] is ")" or "]" or "|" or "[" or Many || (_words[_at] != "(" && IsToken(_words[_at])))
        {
            return new CommandArgument(token.ToLowerInvariant(), ArgumentType.PureToken) { Token = token };
        }

        var value = Single();
        return value.Token is null
            ? value with { Token = token, RepeatsToken = false }
            : new CommandArgument(token.ToLowerInvariant(), ArgumentType.Block) { Token = token, Parts = [value] };
    }

    private CommandArgument Group(string end)
    {
        var choices = new List<CommandArgument> { Whole(Sequence()) };
        while (_words[_at] == "|")
        {
            _at++;
            choices.Add(Whole(Sequence()));
        }

        if (_words[_at++] != end)
        {
            throw new FormatException($"The argument syntax is missing a closing '{end}'.");
        }

        return choices is [var only] ? only : new CommandArgument(NameOf(choices), ArgumentType.OneOf) { Parts = choices };
    }

    private static CommandArgument Whole(List<CommandArgument> arguments) =>
        arguments is [var only] ? only : new CommandArgument(NameOf(arguments), ArgumentType.Block) { Parts = arguments };

    private static string NameOf(IEnumerable<CommandArgument> parts) => string.Join('_', parts.Select(part => part.Name));

    private static bool IsToken(string word) => word.Any(char.IsAsciiLetterUpper) || word.All(character => !char.IsAsciiLetter(character));

    private static CommandArgument Named(string word)
    {
        var colon = word.IndexOf(':', StringComparison.Ordinal);
        var name = colon < 0 ? word : word[..colon];
        return new CommandArgument(name, colon < 0 ? name == "key" ? ArgumentType.Key : ArgumentType.String : TypeOf(word[(colon + 1)..]));
    }

    private static ArgumentType TypeOf(string name) => name switch
    {
        "string" => ArgumentType.String,
        "key" => ArgumentType.Key,
        "pattern" => ArgumentType.Pattern,
        "integer" => ArgumentType.Integer,
        "double" => ArgumentType.Double,
        "time" => ArgumentType.UnixTime,
        _ => throw new FormatException($"'{name}' is not a valid argument type."),
    };
}
