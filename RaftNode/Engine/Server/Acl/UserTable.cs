using RaftNode.Acl;

namespace RaftNode.Server.Acl;

/// <summary>Holds the effective ACL users: the locally configured users, overridden by the changes committed in the Raft group.</summary>
internal sealed class UserTable
{
    private readonly Dictionary<string, User> _local = new(StringComparer.Ordinal) { [User.DefaultName] = User.Default };

    /// <summary>Gets or sets the callback that is invoked after each change with the names of the changed users.</summary>
    public Action<IEnumerable<string>> Changed { get; set; } = static _ => { };

    /// <summary>Gets the user changes that the Raft group has committed.</summary>
    public UserChanges RaftChanges { get; private set; } = UserChanges.None;

    /// <summary>Gets the locally configured users. On a standalone server, they include the changes made at run time.</summary>
    public IReadOnlyDictionary<string, User> Local => _local;

    public User Default { get; private set; } = User.Default;

    /// <summary>Gets a value indicating whether clients can run commands without authenticating.</summary>
    public bool IsOpen => Default is { IsEnabled: true, Passwords.IsNoPass: true };

    /// <summary>Returns all users that would be in effect if the Raft group committed the specified changes.</summary>
    public IEnumerable<User> ResolveAll(UserChanges changes) => _local.Keys.Union(changes.Names, StringComparer.Ordinal)
        .Order(StringComparer.Ordinal).Select(name => Resolve(name, changes)).OfType<User>();

    public User? Find(string name) => name == User.DefaultName ? Default : Resolve(name, RaftChanges);

    /// <summary>
    /// Returns the named user as it would be if the Raft group committed the specified changes, or null if the user wouldn't exist.
    /// </summary>
    public User? Resolve(string name, UserChanges changes) =>
        changes.Find(name) is { } change ? change.ApplyTo(_local.GetValueOrDefault(name)) : _local.GetValueOrDefault(name);

    public void ChangeLocal(IReadOnlyList<UserChange> changes)
    {
        foreach (var (name, user, _) in changes)
        {
            if (user is null)
            {
                _local.Remove(name);
            }
            else
            {
                _local[name] = user;
            }
        }

        ApplyRaftChanges(RaftChanges, changes.Select(change => change.Name));
    }

    /// <summary>
    /// Applies the Raft group's committed user changes. <paramref name="names"/> must include every user that has changed.
    /// </summary>
    public void ApplyRaftChanges(UserChanges raftChanges, IEnumerable<string> names)
    {
        RaftChanges = raftChanges;
        Default = Resolve(User.DefaultName, raftChanges)!;
        Changed(names);
    }
}
