using RaftNode.Commands;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Users;

/// <summary>Makes changes of users count for the connected clients.</summary>
internal sealed class AffectedClients(ServerContext server)
{
    public void Update()
    {
        foreach (var session in server.Sessions.All.ToArray())
        {
            var user = server.Users.Find(session.User.Name);
            if (ReferenceEquals(user, session.User))
            {
                continue;
            }

            if (user is null || server.Publisher.SubscriptionsOf(session).Any(one => !user.MaySubscribe(one.Name, one.IsPattern)))
            {
                Disconnect(session);
                continue;
            }

            session.SetUser(user, session.IsAuthenticated);
            if (session.Blocked is { KeyCount: > 0 } waiting
                && server.Permissions.Enforce(session, waiting.Command, waiting.Request) is { } denial)
            {
                server.Blocked.Unblock(session, Errors.BytesOf(denial.Error));
            }
        }
    }

    /// <summary>Closes a client. The caller of the running command gets its reply first, and has no rights meanwhile.</summary>
    public void Disconnect(Session session)
    {
        session.SetUser(session.User with { Selectors = [new()] }, isAuthenticated: true);
        if (server.Propagation.IsOpen && session == server.Context.Client)
        {
            server.Outputs.CloseAfterReply(session);
        }
        else
        {
            server.Sockets.Close(session);
        }
    }
}
