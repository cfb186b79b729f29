using RaftNode.Commands;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Acl;

/// <summary>Applies ACL user changes to the connected clients that are authenticated as those users.</summary>
internal sealed class AffectedClients(ServerContext server)
{
    public void Update(IEnumerable<string> names)
    {
        foreach (var session in names.SelectMany(server.Authentication.GetSessions))
        {
            var user = server.Users.Find(session.User.Name);
            if (ReferenceEquals(user, session.User))
            {
                continue;
            }

            if (user is null || server.Services.Publisher.GetSubscriptions(session)
                .Any(subscription => !user.CanSubscribe(subscription.Name, subscription.IsPattern)))
            {
                Disconnect(session);
                continue;
            }

            session.SetUser(user, session.IsAuthenticated);
            if (session.Blocked is { KeyCount: > 0 } blocked
                && server.Services.Permissions.Enforce(session, blocked.Command, blocked.Request) is { } denial)
            {
                server.Blocked.Unblock(session, Errors.GetBytes(denial.Error));
            }
        }
    }

    /// <summary>Revokes all permissions of a client and closes its connection.</summary>
    /// <remarks>
    /// The client first receives the reply to its running command, or the replies that are waiting for a Raft commit. Blocked, subscribed
    /// and monitoring clients could still receive other data, so they are closed without waiting for a commit.
    /// </remarks>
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
