using RaftNode.Acl;
using RaftNode.Consensus;
using RaftNode.Observability;
using RaftNode.Persistence.ConsensusLog;
using RaftNode.Persistence.ConsensusLog.Disks;
using RaftNode.Raft.Log;
using RaftNode.Transport.Handshakes;

namespace RaftNode.Server.Features.Group.Users;

/// <summary>
/// The users as data of the group. The data goes back to a snapshot at a start and after a lost leadership, but revoked rights must not
/// come back. So the latest users count until the data has caught up, and a copy on the disk bridges a restart.
/// </summary>
internal sealed class GroupUsers(ServerContext server)
{
    /// <summary>Room for some 20,000 users. Each snapshot and each copy has all of them in one piece.</summary>
    public const int MaxBytes = 4 << 20;

    private const string CopyName = "users";

    /// <summary>The pause before a failed copy is written again, in milliseconds.</summary>
    private const int CopyRetry = 5000;

    private UserChanges _copied = UserChanges.None;
    private long _copiesAt;
    private bool _isBehind;

    /// <summary>The end of the log when the data went back; null until the next step.</summary>
    private LogPosition? _catchesUpAt;

    /// <summary>The changes in the entries that were executed so far.</summary>
    public UserChanges Executed { get; private set; } = UserChanges.None;

    /// <summary>Whether the log or a snapshot has users, which older versions cannot read.</summary>
    public bool AreInLog => Executed != UserChanges.None || server.Users.OfGroup != UserChanges.None;

    public void Advance(UserChanges changes)
    {
        Executed = changes;
        if (!_isBehind)
        {
            server.Users.Adopt(changes);
        }
    }

    public void Clear() => (Executed, _isBehind, _catchesUpAt) = (UserChanges.None, true, null);

    /// <summary>Begins with the users that counted when the member ended.</summary>
    /// <exception cref="IOException">The copy is damaged.</exception>
    public void Open(GroupLifecycle lifecycle)
    {
        try
        {
            // A byte of a name takes up to two in the file.
            _copied = UserChanges.Parse(NoteFile.Read(lifecycle.Disk!, CopyName, (2 * MaxBytes) + 1) ?? "");
        }
        catch (RuleException problem)
        {
            throw new IOException($"The file '{CopyName}' in raft.folder is damaged. Remove it: the log has the users", problem);
        }

        server.Users.Adopt(_copied == UserChanges.None ? Executed : _copied);
        Step(lifecycle);
        foreach (var user in server.Users.Own.Values.Where(own => own.Line != server.Users.Find(own.Name)?.Line))
        {
            server.Log.UserOverridden(AclText.Readable(user.Name));
        }

        if (MemberAccess.ProblemWith(server, server.Users.OfGroup) is { } lockout)
        {
            server.Log.MembersLockedOut(lockout);
        }
    }

    /// <summary>Follows the execution of entries in each round.</summary>
    public void Step(GroupLifecycle lifecycle)
    {
        if (lifecycle.Node is not { } node)
        {
            return;
        }

        if (_isBehind && node.Execution.Position >= (_catchesUpAt ??= node.Core.Last))
        {
            _isBehind = false;
            server.Users.Adopt(Executed);
        }

        if (AreInLog)
        {
            node.Peers.RequireVersion(ProtocolVersions.Users);
        }

        if (_copied != server.Users.OfGroup && _copiesAt <= server.State.RealNow)
        {
            Copy(lifecycle.Disk!, server.Users.OfGroup);
        }
    }

    private void Copy(IDisk disk, UserChanges changes)
    {
        try
        {
            NoteFile.Write(disk, CopyName, changes.Text);
            _copied = changes;
        }
        catch (DiskException problem)
        {
            server.Log.UsersNotCopied(problem.Message);
            _copiesAt = server.State.RealNow + CopyRetry;
        }
    }
}
