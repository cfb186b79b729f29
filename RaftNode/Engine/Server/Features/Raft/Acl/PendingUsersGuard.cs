using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft.Acl;

/// <summary>
/// Delays the requests at a leader whose result depends on an uncommitted user change. Without it, a user could write behind its own
/// revocation in the log, and even undo that revocation.
/// </summary>
internal sealed class PendingUsersGuard(PendingUserChanges pending, ClientHolds holds) : Guard
{
    /// <summary>The held clients, each with the number of the change that it waits for.</summary>
    private readonly Dictionary<Session, long> _waiting = [];

    /// <summary>Whether a client has made a change that isn't committed yet.</summary>
    public bool HasPendingChange(Session session) => session.Kept<LatestChange>().Number > pending.Settled;

    /// <summary>Records that a client has made the latest change.</summary>
    public void NoteChange(Session author)
    {
        IsOn = true;
        author.Kept<LatestChange>().Number = pending.Last;

        // Permissions are checked before guards, so a client that has changed its own user must not even start its next request.
        // A hold would carry a span or CLIENT REPLY SKIP over to that request. In those cases it waits in Delays instead.
        if (pending.Affect(author.User.Name) && author is { Span: null, Replies: not ReplyMode.Skip })
        {
            HoldClient(author);
        }
    }

    public override bool Delays(Session session, Command command, in RespRequest request)
    {
        // Further changes don't wait, so that a pipeline of them commits in one batch.
        if (HasPendingChange(session) && command.Name is not ("acl|setuser" or "acl|deluser" or "acl|load" or "raft.user"))
        {
            return true;
        }

        return (Transaction.FlagsOf(session, command) & CommandUse.OfData) != CommandFlags.None
            ? pending.Affect(session.User.Name)
            : pending.HasInherited && command.Name is ("auth" or "hello" or "raft.as");
    }

    public override void HoldClient(Session session)
    {
        ClientHolds.Hold(session, Hold.Group);
        _waiting[session] = pending.Last;
    }

    /// <summary>Resumes the clients whose changes are settled, and all clients once this node no longer leads.</summary>
    public void Step(bool isLeader)
    {
        if (IsOn != (isLeader && !pending.IsEmpty))
        {
            IsOn = !IsOn;
        }

        if (_waiting.Count == 0)
        {
            return;
        }

        foreach (var (session, number) in _waiting)
        {
            if (!IsOn || number <= pending.Settled)
            {
                _waiting.Remove(session);
                holds.Release(session, Hold.Group);
            }
        }
    }

    private sealed class LatestChange
    {
        public long Number { get; set; }
    }
}
