using System.Collections.Immutable;

namespace RaftNode.Acl;

/// <summary>The latest change of each user in a group.</summary>
internal sealed class UserChanges
{
    /// <summary>The first line of the stored form, with its version.</summary>
    private const string Header = "raftnode-users 1";

    private readonly ImmutableSortedDictionary<string, UserChange> _changes;

    private UserChanges(ImmutableSortedDictionary<string, UserChange> changes, long length) => (_changes, Length) = (changes, length);

    /// <summary>The state of a group whose log has never had a user.</summary>
    public static UserChanges None { get; } =
        new(ImmutableSortedDictionary.Create<string, UserChange>(StringComparer.Ordinal), Header.Length);

    /// <summary>The length of the header and all lines, which is known without building <see cref="Text"/>.</summary>
    public long Length { get; }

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

    public UserChanges With(IEnumerable<UserChange> changes)
    {
        var (next, length) = (_changes.ToBuilder(), Length);
        foreach (var change in changes)
        {
            length += LengthOf(change) - LengthOf(next.GetValueOrDefault(change.Name));
            next[change.Name] = change;
        }

        return new(next.ToImmutable(), length);
    }

    public UserChanges Without(string name) => new(_changes.Remove(name), Length - LengthOf(Find(name)));

    public IEnumerable<string> NamesDifferingFrom(UserChanges other) =>
        Names.Union(other.Names, StringComparer.Ordinal).Where(name => Find(name)?.Line != other.Find(name)?.Line);

    private static int LengthOf(UserChange? change) => change is null ? 0 : change.Line.Length + 1;
}
