using RaftNode.Acl;

namespace RaftNode.Server.Acl;

/// <summary>The users that are in effect: the server's own, overridden by the committed changes of its group.</summary>
internal sealed class UserTable
{
    private readonly Dictionary<string, User> _own = new(StringComparer.Ordinal) { [User.DefaultName] = User.Open };

    /// <summary>Called after each change, with the names of the changed users.</summary>
    public Action<IEnumerable<string>> Changed { get; set; } = static _ => { };

    /// <summary>The committed changes of the group.</summary>
    public UserChanges OfGroup { get; private set; } = UserChanges.None;

    /// <summary>The users of this server's settings, with the changes on a single server.</summary>
    public IReadOnlyDictionary<string, User> Own => _own;

    public User Default { get; private set; } = User.Open;

    /// <summary>Whether clients are served without AUTH.</summary>
    public bool IsOpen => Default is { IsEnabled: true, Passwords.AreWaived: true };

    /// <summary>Returns all users that would be in effect if the group had these changes.</summary>
    public IEnumerable<User> ResolveAll(UserChanges changes) => _own.Keys.Union(changes.Names, StringComparer.Ordinal)
        .Order(StringComparer.Ordinal).Select(name => Resolve(name, changes)).OfType<User>();

    public User? Find(string name) => name == User.DefaultName ? Default : Resolve(name, OfGroup);

    /// <summary>Returns the user that would count if the group had these changes.</summary>
    public User? Resolve(string name, UserChanges changes) =>
        changes.Find(name) is { } change ? change.Over(_own.GetValueOrDefault(name)) : _own.GetValueOrDefault(name);

    public void ChangeOwn(IReadOnlyList<UserChange> changes)
    {
        foreach (var (name, user, _) in changes)
        {
            if (user is null)
            {
                _own.Remove(name);
            }
            else
            {
                _own[name] = user;
            }
        }

        Adopt(OfGroup, changes.Select(change => change.Name));
    }

    /// <summary>Puts the group's changes into effect. Only the named users may differ from the current ones.</summary>
    public void Adopt(UserChanges ofGroup, IEnumerable<string> names)
    {
        OfGroup = ofGroup;
        Default = Resolve(User.DefaultName, ofGroup)!;
        Changed(names);
    }
}
