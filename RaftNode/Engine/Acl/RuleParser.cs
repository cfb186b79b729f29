using RaftNode.Commands;

namespace RaftNode.Acl;

/// <summary>Parses ACL rules and applies them to users from left to right. An invalid rule causes a <see cref="RuleException"/>.</summary>
/// <param name="commands">The commands that rules can refer to, or <see langword="null"/> to accept any command name.</param>
/// <param name="grantsChannels">Whether new users and selectors can access all channels (<c>acl-pubsub-default</c>).</param>
internal sealed class RuleParser(CommandTable? commands, bool grantsChannels)
{
    public const string Unmatched = "Unmatched parenthesis in acl selector";

    private const string Sanitize = "sanitize-payload";

    private readonly SelectorParser _selectors = new(commands);
    private readonly Selector _empty = new() { HasAllChannels = grantsChannels };

    /// <summary>Gets a parser that accepts any command name. Use it for rules whose command names are validated elsewhere.</summary>
    public static RuleParser Lenient { get; } = new(commands: null, grantsChannels: false);

    /// <summary>
    /// Creates a disabled user with no command or key permissions. Channel permissions depend on <c>acl-pubsub-default</c>.
    /// </summary>
    public User Create(string name) => AclText.IsWord(name)
        ? new User(name, [_empty])
        : throw new RuleException(name.Length == 0 ? "Usernames can't be empty" : "Usernames can't contain spaces or null characters");

    /// <summary>Parses a user name followed by its ACL rules.</summary>
    public User Read(IReadOnlyList<string> words) => Apply(Create(words.Count > 0 ? words[0] : ""), [.. words.Skip(1)]);

    public User Apply(User user, string[] words)
    {
        foreach (var rule in GroupRules(words))
        {
            try
            {
                user = Apply(user, rule);
            }
            catch (RuleException exception)
            {
                throw new RuleException(exception.Message, rule);
            }
        }

        return user;
    }

    /// <summary>Groups tokens into rules, joining the tokens of each parenthesized selector into a single rule.</summary>
    private static List<string> GroupRules(string[] words)
    {
        var rules = new List<string>();
        for (var first = 0; first < words.Length;)
        {
            var last = words[first].StartsWith('(') ? Array.FindIndex(words, first, word => word.EndsWith(')')) : first;
            rules.Add(last < 0 ? throw new RuleException(Unmatched, words[first]) : string.Join(' ', words[first..(last + 1)]));
            first = last + 1;
        }

        return rules;
    }

    private User Apply(User user, string rule) => rule.ToLowerInvariant() switch
    {
        "" => user,
        "on" => user with { IsEnabled = true },
        "off" => user with { IsEnabled = false },
        "nopass" => user with { Passwords = Passwords.NoPass },
        "resetpass" => user with { Passwords = Passwords.None },
        (Sanitize or "skip-sanitize-payload") and var word => user with { SanitizeFlag = word },
        "clearselectors" => user with { Selectors = [user.Selectors[0]] },
        "reset" => Create(user.Name) with { SanitizeFlag = Sanitize },
        ['>' or '#', ..] => user with { Passwords = user.Passwords.With(GetHash(rule)) },
        ['<' or '!', ..] => user with { Passwords = user.Passwords.Without(GetHash(rule)) },
        ['(', .., ')'] => user with { Selectors = user.Selectors.Add(ParseSelector(AclText.Split(rule[1..^1]))) },
        _ => user with { Selectors = user.Selectors.SetItem(0, _selectors.Apply(user.Selectors[0], rule)) },
    };

    private static string GetHash(string rule) => rule[0] is '>' or '<' ? Passwords.ComputeHash(AclText.Encode(rule[1..])) : rule[1..];

    /// <summary>
    /// Parses the rules of a selector. A rule that ends with a closing parenthesis is rejected, because it would end the selector early
    /// when the saved user is parsed again.
    /// </summary>
    private Selector ParseSelector(string[] rules) => Array.Exists(rules, rule => rule.EndsWith(')'))
        ? throw new RuleException($"{RuleException.Syntax}: in a selector, use [)] to match a parenthesis at the end of a pattern")
        : rules.Aggregate(_empty, _selectors.Apply);
}
