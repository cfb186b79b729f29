using System.Collections.Immutable;

namespace RaftNode.Acl;

/// <summary>Holds the most recent change to each ACL user in a Raft group.</summary>
internal sealed class UserChanges
{
    /// <summary>The first line of the serialized form, which includes the format version.</summary>
    private const string Header = "raftnode-users 1";

    private readonly ImmutableSortedDictionary<string, UserChange> _changes;

    private UserChanges(ImmutableSortedDictionary<string, UserChange> changes, long length) => (_changes, Length) = (changes, length);

    /// <summary>Gets the initial state, for a Raft group whose log has never contained an ACL user change.</summary>
    public static UserChanges None { get; } =
        new(ImmutableSortedDictionary.Create<string, UserChange>(StringComparer.Ordinal), Header.Length);

    /// <summary>Gets the combined length of the header and all lines, without having to build <see cref="Text"/>.</summary>
    public long Length { get; }

    public IEnumerable<string> Names => _changes.Keys;

    /// <summary>
    /// Gets the serialized form, which is the header followed by one line per change. The text is empty for <see cref="None"/>.
    /// </summary>
    public string Text => field ??= this == None ? "" : string.Join('\n', _changes.Values.Select(change => change.Line).Prepend(Header));

    /// <summary>Parses serialized user changes.</summary>
    /// <exception cref="RuleException">The text is malformed or uses a newer format version.</exception>
    public static UserChanges Parse(string text) => text.Split('\n') switch
    {
        [""] => None,
        [Header, .. var lines] => None.With(lines.Select(UserChange.Parse)),
        _ => throw new RuleException($"The stored ACL users do not begin with the header '{Header}'"),
    };

    public UserChange? Find(string name) => _changes.GetValueOrDefault(name);

    public UserChanges With(IEnumerable<UserChange> changes)
    {
        var (next, length) = (_changes.ToBuilder(), Length);
        foreach (var change in changes)
        {
            length += GetLength(change) - GetLength(next.GetValueOrDefault(change.Name));
            next[change.Name] = change;
        }

        return new(next.ToImmutable(), length);
    }

    public UserChanges Without(string name) => new(_changes.Remove(name), Length - GetLength(Find(name)));

    public IEnumerable<string> NamesDifferingFrom(UserChanges other) =>
        Names.Union(other.Names, StringComparer.Ordinal).Where(name => Find(name)?.Line != other.Find(name)?.Line);

    private static int GetLength(UserChange? change) => change is null ? 0 : change.Line.Length + 1;
}
