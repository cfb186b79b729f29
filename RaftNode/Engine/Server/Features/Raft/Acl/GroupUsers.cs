using RaftNode.Acl;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Host;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Server.Core;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Raft.Acl;

/// <summary>
/// Puts the group's user changes into effect when they commit. A leader executes its entries before that, so later changes build on
/// <see cref="Executed"/>, while clients are checked against the committed users in the server's user table.
/// </summary>
/// <remarks>
/// The data goes back to a snapshot at startup and after a lost leadership, but revoked permissions must not come back. So the latest
/// committed users stay in effect until the data has caught up with them, and <see cref="CommittedUsersFile"/> covers restarts.
/// </remarks>
internal sealed class GroupUsers
{
    /// <summary>The maximum size of all changes, enough for about 20,000 users. Each snapshot holds them in one field.</summary>
    public const int MaxBytes = 4 << 20;

    private readonly ServerCore _server;
    private readonly PendingUserChanges _pending = new();
    private GroupLifecycle? _lifecycle;
    private CommittedUsersFile? _file;

    /// <summary>The node that produced <see cref="Executed"/>. One that a full disk has just closed may still have committed.</summary>
    private GroupNode? _node;

    /// <summary>The log position of the users that are in effect.</summary>
    private LogPosition _committedAt;

    /// <summary>Whether the data went back and hasn't reached <see cref="_committedAt"/> again.</summary>
    private bool _isBehind;

    public GroupUsers(ServerCore server)
    {
        _server = server;
        Guard = new PendingUsersGuard(_pending, server.Holds);
    }

    public PendingUsersGuard Guard { get; }

    /// <summary>The changes in the entries that were executed so far, whether or not they are committed.</summary>
    public UserChanges Executed { get; private set; } = UserChanges.None;

    /// <summary>Whether the log or a snapshot has users, which older versions cannot read.</summary>
    public bool AreInLog => Executed != UserChanges.None || _server.Users.OfGroup != UserChanges.None;

    /// <summary>Records a change that a client has made at this leader.</summary>
    public void Propose(UserChanges next, string[] names, Session author)
    {
        Executed = next;
        _pending.Add(next, names, isProposed: true);
        Guard.NoteChange(author);
    }

    /// <summary>Records a change from the log.</summary>
    public void Replay(UserChanges next, string[] names)
    {
        Executed = next;
        if (!_isBehind)
        {
            _pending.Add(next, names, isProposed: false);
        }
    }

    /// <summary>Sets the users of a snapshot, which is loaded after <see cref="Clear"/>.</summary>
    public void Load(UserChanges changes) => Executed = changes;

    /// <summary>Drops the executed changes. The committed ones take effect, or stay in effect.</summary>
    public void Clear()
    {
        AdoptCommitted();
        (Executed, _isBehind, _node) = (UserChanges.None, true, null);
        _pending.Clear();
    }

    /// <summary>Starts with the users that were in effect when the node stopped.</summary>
    /// <exception cref="IOException">The file of users is damaged or unreadable.</exception>
    public void Open(GroupLifecycle lifecycle)
    {
        _lifecycle = lifecycle;
        _file = new CommittedUsersFile(lifecycle.Disk!, _server.Log);
        if (lifecycle.Node is { } node)
        {
            // A file of version 1 has no position. Its users come from some entry up to the end of the log.
            var (users, position) = _file.Read();
            _committedAt = position ?? node.Core.Last;
            _server.Users.Adopt(users, users.Names);
        }
        else
        {
            // Without a log, the file is left over from another group, and its position means nothing in the next one.
            _file.Delete();
        }

        Step();
        foreach (var user in _server.Users.Own.Values.Where(own => own.Line != _server.Users.Find(own.Name)?.Line))
        {
            _server.Log.UserOverridden(AclText.Readable(user.Name));
        }

        if (MemberAccess.ProblemWith(_server, _server.Users.OfGroup) is { } lockout)
        {
            _server.Log.MembersLockedOut(lockout);
        }
    }

    /// <summary>Puts committed changes into effect and saves them. Call it before replies are released.</summary>
    public void Step()
    {
        ApplyCommitted();
        _file?.Flush(_server.Users.OfGroup, _committedAt, _server.State.RealNow);
        Guard.Step(isLeader: _lifecycle?.Node?.Lead is not null);
        if (AreInLog)
        {
            _node?.Peers.RequireVersion(ProtocolVersions.Users);
        }
    }

    /// <summary>Assigns log positions to new changes, and puts the committed ones into effect. Call it between commands.</summary>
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
            _pending.Add(Executed, [.. Executed.NamesDifferingFrom(_server.Users.OfGroup)], isProposed: false);
        }

        if (node.Lead is not { HasUnproposed: true })
        {
            // A leader's replies don't wait for entries without changes, so the users must not wait for them either.
            _pending.Place(executed with { Index = node.Lead?.ChangedIndex ?? executed.Index });
        }

        AdoptCommitted();
    }

    /// <summary>Applies changes one by one, so that a user that is deleted and created again loses its connections.</summary>
    private void AdoptCommitted()
    {
        while (_pending.NextPosition is { } position && position.Index <= _node!.Core.Commit && _node.Core.Has(position))
        {
            var (users, names) = _pending.Take();
            _committedAt = position;
            _file!.NoteChanged(names);
            _server.Users.Adopt(users, names);
        }
    }
}
