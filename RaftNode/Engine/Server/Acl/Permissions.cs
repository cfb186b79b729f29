using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Acl;

/// <summary>Judges requests by the rights of users.</summary>
internal sealed class Permissions(CommandTable commands, DenialLog denials)
{
    private readonly List<KeyPosition> _keys = [];

    /// <summary>Returns the right that a client's request lacks, or null. A queued request runs after the queued SELECTs.</summary>
    public Denial? Judge(Session session, Command command, in RespRequest request) =>
        Judge(session.User, command, request, session.Transaction?.SelectedDatabase ?? session.Database);

    /// <summary>Returns the right that a request lacks, or null. A wrapper such as RAFT.ONCE needs those of its inner command.</summary>
    public Denial? Judge(User user, Command command, in RespRequest request, int database)
    {
        if (command.InnerAt == 0 || request.Count <= command.InnerAt)
        {
            return user.Judge(command, request, _keys, database);
        }

        var inner = request.From(command.InnerAt);
        return commands.Find(inner) is { } wrapped && wrapped.Accepts(inner.Count)
            && user.Judge(wrapped, inner, _keys, database) is { } denial
            ? denial with { Position = denial.Position + command.InnerAt }
            : null;
    }

    /// <summary>Judges a client's request, and logs a denial.</summary>
    public Denial? Enforce(Session session, Command command, in RespRequest request, string? context = null)
    {
        if (session.MayDoAll || Judge(session, command, request) is not { } denial)
        {
            return null;
        }

        // The follower has judged MULTI. If it were refused here, the commands behind it would run one by one.
        if (session.IsDelegated && context is null && command.Name is "multi")
        {
            return null;
        }

        denials.Add(session, denial.Reason, denial.ObjectIn(request), AclText.Encode(session.User.Name), context);
        return denial;
    }
}
