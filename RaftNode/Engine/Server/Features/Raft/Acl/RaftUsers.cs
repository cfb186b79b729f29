using RaftNode.Acl;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Host;
using RaftNode.Server.Core;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Raft.Acl;

/// <summary>Applies replicated ACL user changes when they commit.</summary>
/// <remarks>
/// <para>A leader executes entries before they commit, so later changes build on <see cref="Executed"/>, while clients are authorized
/// against the committed users in the server's user table.</para>
/// <para>The data is rolled back to a snapshot at startup and after losing leadership, but revoked permissions must not be restored. The
/// latest committed users therefore stay in effect until the data has caught up, and <see cref="CommittedUsersFile"/> preserves them across
/// restarts.</para>
/// </remarks>
internal sealed class RaftUsers
{
    /// <summary>
    /// The maximum total size of the ACL user changes, in bytes, which is enough for about 20,000 users. Each snapshot stores all changes
    /// in one field.
    /// </summary>
    public const int MaxBytes = 4 << 20;

    private readonly ServerCore _server;
    private readonly PendingUserChanges _pending = new();
    private RaftLifecycle? _lifecycle;
    private CommittedUsersFile? _file;

    /// <summary>
    /// The node instance that produced <see cref="Executed"/>. The reference is kept after a full disk closes the node, because the node
    /// may have committed changes just before.
    /// </summary>
    private RaftHost? _node;

    /// <summary>The log position of the ACL users that are currently in effect.</summary>
    private LogPosition _committedAt;

    /// <summary>Whether the data was rolled back and hasn't yet caught up to <see cref="_committedAt"/>.</summary>
    private bool _isBehind;

    public RaftUsers(ServerCore server)
    {
        _server = server;
        Guard = new PendingUsersGuard(_pending, server.Holds);
    }

    public PendingUsersGuard Guard { get; }

    /// <summary>Gets the ACL user changes from all entries executed so far, including uncommitted entries.</summary>
    public UserChanges Executed { get; private set; } = UserChanges.None;

    /// <summary>Records an ACL user change that a client made on this leader.</summary>
    public void Propose(UserChanges next, string[] names, Session author)
    {
        Executed = next;
        _pending.Add(next, names, isProposed: true);
        Guard.RecordChange(author);
    }

    /// <summary>Records an ACL user change replayed from the log.</summary>
    public void Replay(UserChanges next, string[] names)
    {
        Executed = next;
        if (!_isBehind)
        {
            _pending.Add(next, names, isProposed: false);
        }
    }

    /// <summary>Restores the ACL users from a snapshot. Called after <see cref="Clear"/>.</summary>
    public void Load(UserChanges changes) => Executed = changes;

    /// <summary>Discards the executed ACL user changes. Committed changes are applied first and remain in effect.</summary>
    public void Clear()
    {
        AdoptCommitted();
        (Executed, _isBehind, _node) = (UserChanges.None, true, null);
        _pending.Clear();
    }

    /// <summary>Restores the ACL users that were in effect when the node last stopped.</summary>
    /// <exception cref="IOException">The users file is corrupt or can't be read.</exception>
    public void Open(RaftLifecycle lifecycle)
    {
        _lifecycle = lifecycle;
        _file = new CommittedUsersFile(lifecycle.Disk!, _server.Log);
        if (lifecycle.Node is { } node)
        {
            // A version 1 file doesn't store a log position. Its users could come from any entry, so assume the last one.
            var (users, position) = _file.Read();
            _committedAt = position ?? node.Core.Last;
            _server.Users.ApplyRaftChanges(users, users.Names);
        }
        else
        {
            // There is no log, so any users file is left over from another group and its log position is meaningless.
            _file.Delete();
        }

        Step();
        foreach (var user in _server.Users.Local.Values.Where(own => own.Line != _server.Users.Find(own.Name)?.Line))
        {
            _server.Log.UserOverridden(AclText.ToDisplayString(user.Name));
        }

        if (NodeCredentials.Validate(_server, _server.Users.RaftChanges) is { } lockout)
        {
            _server.Log.MembersLockedOut(lockout);
        }
    }

    /// <summary>Applies committed ACL user changes and persists them. Call this method before releasing replies.</summary>
    public void Step()
    {
        ApplyCommitted();
        _file?.Flush(_server.Users.RaftChanges, _committedAt, _server.State.RealNow);
        Guard.Step(isLeader: _lifecycle?.Node?.Leadership is not null);
    }

    /// <summary>
    /// Assigns log positions to new ACL user changes and applies the committed changes. Call this method only between commands.
    /// </summary>
    public void ApplyCommitted()
    {
        _node = _lifecycle?.Node ?? _node;
        if ((_pending.IsEmpty && !_isBehind) || _node is not { Execution.IsLoading: false } node)
        {
            return;
        }

        var executed = node.Execution.Position;
        if (_isBehind && executed >= _committedAt)
        {
            _isBehind = false;
            _pending.Add(Executed, [.. Executed.NamesDifferingFrom(_server.Users.RaftChanges)], isProposed: false);
        }

        if (node.Leadership is not { HasUnproposed: true })
        {
            // A leader's replies don't wait for entries that contain no changes, so ACL user changes must not wait for those entries
            // either.
            _pending.AssignPosition(executed with { Index = node.Leadership?.ChangedIndex ?? executed.Index });
        }

        AdoptCommitted();
    }

    /// <summary>
    /// Applies committed changes one at a time, so that deleting and re-creating a user still closes that user's connections.
    /// </summary>
    private void AdoptCommitted()
    {
        while (_pending.NextPosition is { } position && position.Index <= _node!.Core.Commit && _node.Core.Has(position))
        {
            var (users, names) = _pending.Dequeue();
            _committedAt = position;
            _file!.MarkChanged(names);
            _server.Users.ApplyRaftChanges(users, names);
        }
    }
}
