using RaftNode.Commands;
using RaftNode.Commands.Introspection;

namespace RaftNode.Acl;

/// <summary>Parses command, key, channel, and database ACL rules and applies them to a selector.</summary>
/// <param name="commands">The commands that rules can refer to, or <see langword="null"/> to accept any command name.</param>
internal sealed class SelectorParser(CommandTable? commands)
{
    public Selector Apply(Selector selector, string rule) => ToLowerAscii(rule) switch
    {
        "allkeys" or "~*" => selector with { HasAllKeys = true, Keys = [] },
        "resetkeys" => selector with { HasAllKeys = false, Keys = [] },
        "allchannels" or "&*" => selector with { HasAllChannels = true, Channels = [] },
        "resetchannels" => selector with { HasAllChannels = false, Channels = [] },
        "allcommands" or "+@all" => selector with { Commands = CommandRules.All },
        "nocommands" or "-@all" => selector with { Commands = CommandRules.None },
        "alldbs" => selector with { Databases = null },
        "resetdbs" => selector with { Databases = DatabaseRule.None },
        ['d', 'b', '=', .. var numbers] => selector with { Databases = DatabaseRule.Parse(numbers) },
        _ when !AclText.IsWord(rule) => throw new RuleException(RuleException.Syntax),
        ['~' or '%', ..] => selector.HasAllKeys ? throw RedundantPattern("keys", "patterns") : WithKeys(selector, ParseKeyPattern(rule)),
        ['&', ..] =>
            selector.HasAllChannels ? throw RedundantPattern("channels", "channels") : WithChannel(selector, AclText.Encode(rule[1..])),
        ['+' or '-', .. var subject] => selector with { Commands = selector.Commands.With(ParseCommandRule(rule[0] == '+', subject)) },
        _ => throw new RuleException(RuleException.Syntax),
    };

    /// <summary>Converts ASCII letters to lowercase. Other characters represent raw bytes and are left unchanged.</summary>
    private static string ToLowerAscii(string rule) => new([.. rule.Select(one => char.IsAscii(one) ? char.ToLowerInvariant(one) : one)]);

    private static RuleException RedundantPattern(string kind, string list) => new(
        $"Adding a pattern after the * pattern (or the 'all{kind}' flag) is not valid and does not have any effect. "
        + $"Try 'reset{kind}' to start with an empty list of {list}");

    private static KeyPattern ParseKeyPattern(string rule)
    {
        var start = rule.IndexOf('~') + 1;
        var glob = AclText.Encode(rule[start..]);
        return ToLowerAscii(rule[..start]) switch
        {
            "~" or "%rw~" or "%wr~" => new KeyPattern(glob, Reads: true, Writes: true),
            "%r~" => new KeyPattern(glob, Reads: true, Writes: false),
            "%w~" => new KeyPattern(glob, Reads: false, Writes: true),
            _ => throw new RuleException(RuleException.Syntax),
        };
    }

    private static Selector WithKeys(Selector selector, KeyPattern added) => selector with
    {
        Keys = selector.Keys.FirstOrDefault(pattern => pattern.Glob.SequenceEqual(added.Glob)) is { } same
            ? selector.Keys.Replace(same, same with { Reads = same.Reads || added.Reads, Writes = same.Writes || added.Writes })
            : selector.Keys.Add(added),
    };

    private static Selector WithChannel(Selector selector, byte[] added) =>
        selector.Channels.Any(one => one.SequenceEqual(added)) ? selector : selector with { Channels = selector.Channels.Add(added) };

    private CommandRule ParseCommandRule(bool allows, string subject)
    {
        if (subject is ['@', .. var word])
        {
            return CommandFlagNames.FindCategory(word) is { } category ? new CommandRule(allows, subject, category)
                : UnsupportedCommands.ContainsCategory(word) ? new CommandRule(allows, subject)
                : throw new RuleException(RuleException.UnknownName);
        }

        var error = commands is null || Find(subject) is not null || UnsupportedCommands.Contains(subject) ? null
            : allows ? ValidateFirstArgument(subject)
            : RuleException.UnknownName;
        return error is null ? new CommandRule(allows, subject) : throw new RuleException(error);
    }

    private string? ValidateFirstArgument(string subject) => Find(subject[..Math.Max(0, subject.LastIndexOf('|'))]) switch
    {
        { } command when command.Name.Contains('|') => "Allowing first-arg of a subcommand is not supported",
        not null when subject.EndsWith('|') => RuleException.Syntax,
        { Subcommands.Count: 0 } => null,
        null when subject.Split('|') is [var name, not ""] && UnsupportedCommands.Contains(name) => null,
        _ => RuleException.UnknownName,
    };

    private Command? Find(string name) => commands?.FindByFullName(AclText.Encode(name));
}
