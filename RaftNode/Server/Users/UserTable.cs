using RaftNode.Acl;
using RaftNode.Commands;

namespace RaftNode.Server.Users;

/// <summary>Makes the changes of a command, all or none. Returns the error, or null.</summary>
internal delegate string? UserCommit(CommandContext context, IReadOnlyList<UserChange> changes);

/// <summary>The users that count now: the server's own, overridden by those that its group has changed.</summary>
internal sealed class UserTable
{
    private readonly Dictionary<string, User> _own = new(StringComparer.Ordinal) { [User.DefaultName] = User.Open };

    /// <summary>Called after each change.</summary>
    public Action Changed { get; set; } = static () => { };

    /// <summary>Puts changes into the log of the group; null on a single server.</summary>
    public UserCommit? CommitToGroup { get; set; }

    public UserChanges OfGroup { get; private set; } = UserChanges.None;

    /// <summary>The users of this server's settings, with the changes on a single server.</summary>
    public IReadOnlyDictionary<string, User> Own => _own;

    public User Default { get; private set; } = User.Open;

    /// <summary>Whether clients are served without AUTH.</summary>
    public bool IsOpen => Default is { IsEnabled: true, Passwords.AreWaived: true };

    public IEnumerable<User> All =>
        _own.Keys.Union(OfGroup.Names, StringComparer.Ordinal).Order(StringComparer.Ordinal).Select(Find).OfType<User>();

    public User? Find(string name) => name == User.DefaultName ? Default : Resolve(name, OfGroup);

    /// <summary>Returns the user that would count if the group had these changes.</summary>
    public User? Resolve(string name, UserChanges changes) =>
        changes.Find(name) is { } change ? change.Over(_own.GetValueOrDefault(name)) : _own.GetValueOrDefault(name);

    public void ChangeOwn(IEnumerable<UserChange> changes)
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

        Adopt(OfGroup);
    }

    public void Adopt(UserChanges ofGroup)
    {
        OfGroup = ofGroup;
        Default = Resolve(User.DefaultName, ofGroup)!;
        Changed();
    }
}
