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
    private const string Ellipsis = "...";

    private readonly string[] _words;
    private int _position;

    private ArgumentSyntax(string text) => _words = text
        .Replace("[", " [ ").Replace("]", " ] ").Replace("(", " ( ").Replace(")", " ) ").Replace("|", " | ")
        .Replace(Ellipsis, $" {Ellipsis} ")
        .Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Parses the argument notation and returns the arguments in order.</summary>
    /// <exception cref="FormatException">The notation is invalid.</exception>
    public static IReadOnlyList<CommandArgument> Parse(string text)
    {
        var syntax = new ArgumentSyntax(text);
        var arguments = syntax.ParseSequence();
        return syntax._position == syntax._words.Length
            ? arguments
            : throw new FormatException($"Unexpected '{syntax._words[syntax._position]}' in the argument syntax: {text}");
    }

    private List<CommandArgument> ParseSequence()
    {
        var arguments = new List<CommandArgument>();
        while (_position < _words.Length && _words[_position] is not (")" or "]" or "|"))
        {
            arguments.Add(ParseArgument());
        }

        return arguments;
    }

    private CommandArgument ParseArgument()
    {
        var word = _words[_position++];
        var argument = word switch
        {
            "[" => ParseGroup("]") with { IsOptional = true },
            "(" => ParseGroup(")"),
            "\"\"" => new CommandArgument("empty-string", ArgumentType.PureToken) { Token = "" },
            _ when IsToken(word) => ParseKeyword(word),
            _ => ParseNamed(word),
        };
        if (_position < _words.Length && _words[_position] == Ellipsis)
        {
            _position++;
            argument = argument with { IsMultiple = true, RepeatsToken = argument.Token is not null };
        }

        return argument;
    }

    /// <summary>
    /// Parses an argument that starts with a keyword. If a value or a parenthesized group follows the keyword, it is part of the same
    /// argument.
    /// </summary>
    private CommandArgument ParseKeyword(string token)
    {
        if (_position == _words.Length || _words[_position] is ")" or "]" or "|" or "[" or Ellipsis
            || (_words[_position] != "(" && IsToken(_words[_position])))
        {
            return new CommandArgument(token.ToLowerInvariant(), ArgumentType.PureToken) { Token = token };
        }

        var value = ParseArgument();
        return value.Token is null
            ? value with { Token = token, RepeatsToken = false }
            : new CommandArgument(token.ToLowerInvariant(), ArgumentType.Block) { Token = token, Parts = [value] };
    }

    private CommandArgument ParseGroup(string end)
    {
        var choices = new List<CommandArgument> { ToBlock(ParseSequence()) };
        while (_words[_position] == "|")
        {
            _position++;
            choices.Add(ToBlock(ParseSequence()));
        }

        if (_words[_position++] != end)
        {
            throw new FormatException($"The argument syntax is missing a closing '{end}'.");
        }

        return choices is [var only] ? only : new CommandArgument(JoinNames(choices), ArgumentType.OneOf) { Parts = choices };
    }

    private static CommandArgument ToBlock(List<CommandArgument> arguments) =>
        arguments is [var only] ? only : new CommandArgument(JoinNames(arguments), ArgumentType.Block) { Parts = arguments };

    private static string JoinNames(IEnumerable<CommandArgument> parts) => string.Join('_', parts.Select(part => part.Name));

    private static bool IsToken(string word) => word.Any(char.IsAsciiLetterUpper) || word.All(character => !char.IsAsciiLetter(character));

    private static CommandArgument ParseNamed(string word)
    {
        var colon = word.IndexOf(':', StringComparison.Ordinal);
        var name = colon < 0 ? word : word[..colon];
        return new CommandArgument(
            name, colon < 0 ? name == "key" ? ArgumentType.Key : ArgumentType.String : ParseType(word[(colon + 1)..]));
    }

    private static ArgumentType ParseType(string name) => name switch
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
