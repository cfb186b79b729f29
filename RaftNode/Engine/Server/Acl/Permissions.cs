using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Acl;

/// <summary>Checks requests against the ACL permissions of users.</summary>
internal sealed class Permissions(CommandTable commands, DenialLog denials)
{
    private readonly List<KeyPosition> _keys = [];

    /// <summary>
    /// Checks a client's request and returns the missing permission, or null if the request is allowed. Inside a transaction, the check
    /// uses the database of the last queued SELECT.
    /// </summary>
    public Denial? Check(Session session, Command command, in RespRequest request) =>
        Check(session.User, command, request, session.Transaction?.SelectedDatabase ?? session.Database);

    /// <summary>
    /// Checks a request for a user and returns the missing permission, or null if the request is allowed. A wrapper command such as
    /// RAFT.ONCE requires the permissions of its inner command.
    /// </summary>
    public Denial? Check(User user, Command command, in RespRequest request, int database)
    {
        if (command.InnerCommandIndex == 0 || request.Count <= command.InnerCommandIndex)
        {
            return user.Check(command, request, _keys, database);
        }

        var inner = request.From(command.InnerCommandIndex);
        return commands.Find(inner) is { } wrapped && wrapped.Accepts(inner.Count)
            && user.Check(wrapped, inner, _keys, database) is { } denial
            ? denial with { Position = denial.Position + command.InnerCommandIndex }
            : null;
    }

    /// <summary>Checks a client's request and records any denial in the ACL log.</summary>
    public Denial? Enforce(Session session, Command command, in RespRequest request, string? context = null)
    {
        if (session.IsUnrestricted || Check(session, command, request) is not { } denial)
        {
            return null;
        }

        // The follower has already authorized this MULTI. Rejecting it here would make the following commands run outside a transaction.
        if (session.IsDelegated && context is null && command.Name is "multi")
        {
            return null;
        }

        denials.Add(session, denial.Reason, denial.GetObject(request), AclText.Encode(session.User.Name), context);
        return denial;
    }
}
