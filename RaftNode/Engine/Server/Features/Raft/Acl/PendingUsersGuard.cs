using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft.Acl;

/// <summary>
/// Delays requests on the leader whose result depends on an uncommitted ACL user change. Otherwise, a user could append writes to the log
/// after the entry that revokes its permissions, and could even undo the revocation.
/// </summary>
internal sealed class PendingUsersGuard(PendingUserChanges pending, ClientHolds holds) : Guard
{
    /// <summary>Maps each suspended client to the sequence number of the change that it is waiting for.</summary>
    private readonly Dictionary<Session, long> _waiting = [];

    /// <summary>Returns whether the client has made an ACL user change that isn't committed yet.</summary>
    public bool HasPendingChange(Session session) => session.GetState<LatestChange>().Number > pending.Settled;

    /// <summary>Records that the given client made the latest ACL user change.</summary>
    public void RecordChange(Session author)
    {
        IsEnabled = true;
        author.GetState<LatestChange>().Number = pending.Last;

        // Permissions are checked before guards run, so suspend a client that changed its own user before it starts its next request.
        // A trace span or CLIENT REPLY SKIP would then carry over to that request, so ShouldDelay handles those two cases instead.
        if (pending.Affects(author.User.Name) && author is { Span: null, Replies: not ReplyMode.Skip })
        {
            HoldClient(author);
        }
    }

    public override bool ShouldDelay(Session session, Command command, in RespRequest request)
    {
        // Additional ACL changes aren't delayed, so that pipelined changes commit in one batch.
        if (HasPendingChange(session) && command.Name is not ("acl|setuser" or "acl|deluser" or "acl|load" or "raft.user"))
        {
            return true;
        }

        return (Transaction.GetFlags(session, command) & CommandUse.DataFlags) != CommandFlags.None
            ? pending.Affects(session.User.Name)
            : pending.HasInherited && command.Name is ("auth" or "hello" or "raft.as");
    }

    public override void HoldClient(Session session)
    {
        ClientHolds.Hold(session, Hold.Raft);
        _waiting[session] = pending.Last;
    }

    /// <summary>
    /// Resumes the clients whose awaited changes have been committed or discarded. Resumes all clients if this node is no longer the
    /// leader.
    /// </summary>
    public void Step(bool isLeader)
    {
        if (IsEnabled != (isLeader && !pending.IsEmpty))
        {
            IsEnabled = !IsEnabled;
        }

        if (_waiting.Count == 0)
        {
            return;
        }

        foreach (var (session, number) in _waiting)
        {
            if (!IsEnabled || number <= pending.Settled)
            {
                _waiting.Remove(session);
                holds.Release(session, Hold.Raft);
            }
        }
    }

    private sealed class LatestChange
    {
        public long Number { get; set; }
    }
}
