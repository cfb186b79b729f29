using System.Collections.Immutable;

namespace RaftNode.Acl;

/// <summary>The latest change of each user in a group.</summary>
internal sealed class UserChanges
{
    /// <summary>The first line of the stored form, with its version.</summary>
    private const string Header = "raftnode-users 1";

    private readonly ImmutableSortedDictionary<string, UserChange> _changes;

    private UserChanges(ImmutableSortedDictionary<string, UserChange> changes) => _changes = changes;

    /// <summary>The state of a group whose log has never had a user.</summary>
    public static UserChanges None { get; } = new(ImmutableSortedDictionary.Create<string, UserChange>(StringComparer.Ordinal));

    public IEnumerable<string> Names => _changes.Keys;

    /// <summary>The stored form: the header and a line for each change, or nothing for <see cref="None"/>.</summary>
    public string Text => field ??= this == None ? "" : string.Join('\n', _changes.Values.Select(change => change.Line).Prepend(Header));

    /// <summary>Reads the stored form.</summary>
    /// <exception cref="RuleException">The text is malformed, or of a later version.</exception>
    public static UserChanges Parse(string text) => text.Split('\n') switch
    {
        [""] => None,
        [Header, .. var lines] => None.With(lines.Select(UserChange.Parse)),
        _ => throw new RuleException($"The stored users do not begin with '{Header}'"),
    };

    public UserChange? Find(string name) => _changes.GetValueOrDefault(name);

    public UserChanges With(IEnumerable<UserChange> changes) =>
        new(_changes.SetItems(changes.Select(change => KeyValuePair.Create(change.Name, change))));

    public UserChanges Without(string name) => new(_changes.Remove(name));
}
