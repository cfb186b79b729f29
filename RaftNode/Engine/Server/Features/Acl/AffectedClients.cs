using RaftNode.Commands;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Acl;

/// <summary>Applies changes of users to the connected clients.</summary>
internal sealed class AffectedClients(ServerContext server)
{
    public void Update(IEnumerable<string> names)
    {
        foreach (var session in names.SelectMany(server.Authentication.SessionsOf))
        {
            var user = server.Users.Find(session.User.Name);
            if (ReferenceEquals(user, session.User))
            {
                continue;
            }

            if (user is null || server.Services.Publisher.SubscriptionsOf(session).Any(one => !user.MaySubscribe(one.Name, one.IsPattern)))
            {
                Disconnect(session);
                continue;
            }

            session.SetUser(user, session.IsAuthenticated);
            if (session.Blocked is { KeyCount: > 0 } waiting
                && server.Services.Permissions.Enforce(session, waiting.Command, waiting.Request) is { } denial)
            {
                server.Blocked.Unblock(session, Errors.BytesOf(denial.Error));
            }
        }
    }

    /// <summary>
    /// Closes a client. It first gets the reply to the running command, or the replies that wait for a commit, and has no permissions
    /// meanwhile. A client that could still receive other data doesn't wait for a commit.
    /// </summary>
    public void Disconnect(Session session)
    {
        session.SetUser(session.User with { Selectors = [new()] }, isAuthenticated: true);
        if ((server.Propagation.IsOpen && session == server.Context.Client)
            || session is { IsHeld: true, Blocked: null, SubscriptionCount: 0, IsMonitor: false })
        {
            server.Outputs.CloseAfterReply(session);
        }
        else
        {
            server.Services.Sockets.Close(session);
        }
    }
}
