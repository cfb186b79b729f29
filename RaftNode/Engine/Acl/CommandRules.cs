using System.Collections.Immutable;
using System.Text;
using RaftNode.Commands;
using RedisLib.Resp;

namespace RaftNode.Acl;

/// <summary>
/// Represents the command rules of an ACL selector. The last rule that matches a command determines whether it is allowed.
/// </summary>
/// <remarks>Rules are stored by name, so persisted rules also apply to commands added in later versions.</remarks>
internal sealed class CommandRules
{
    private readonly bool _allowsOthers;
    private readonly ImmutableList<CommandRule> _rules;

    /// <summary>Caches the result of evaluating the rules, with at most one entry per command definition.</summary>
    private readonly Dictionary<Command, AclResult> _results = new(ReferenceEqualityComparer.Instance);

    private CommandRules(bool allowsOthers, ImmutableList<CommandRule> rules) => (_allowsOthers, _rules) = (allowsOthers, rules);

    public static CommandRules All { get; } = new(allowsOthers: true, []);

    public static CommandRules None { get; } = new(allowsOthers: false, []);

    public bool AllowsAll => _allowsOthers && _rules.IsEmpty;

    /// <summary>Returns a copy with the specified rule appended and redundant rules removed.</summary>
    public CommandRules With(CommandRule rule) => new(
        _allowsOthers, [.. _rules.Where(one => !rule.Includes(one.Subject)).Append(rule).SkipWhile(one => one.Allows == _allowsOthers)]);

    public bool Allows(Command command, in RespRequest request)
    {
        if (_rules.IsEmpty)
        {
            return _allowsOthers;
        }

        if (!_results.TryGetValue(command, out var result))
        {
            _results[command] = result = Evaluate(command);
        }

        foreach (var argument in result.FirstArguments)
        {
            if (request.Count > 1 && (request[1].SequenceEqual(argument) || Ascii.EqualsIgnoreCase(request[1], argument)))
            {
                return true;
            }
        }

        return result.IsAllowed;
    }

    public override string ToString() => string.Join(' ', _rules.Prepend(new CommandRule(_allowsOthers, "@all")));

    private AclResult Evaluate(Command command)
    {
        var last = _rules.FindLastIndex(rule => rule.Covers(command));
        return new AclResult(
            last < 0 ? _allowsOthers : _rules[last].Allows,
            [.. _rules.Skip(last + 1).Select(rule => rule.GetFirstArgument(command)).OfType<string>().Select(AclText.Encode)]);
    }

    private readonly record struct AclResult(bool IsAllowed, byte[][] FirstArguments);
}
