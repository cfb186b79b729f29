using RaftNode.Server.Features;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Loop;

/// <summary>Closes clients that are idle, and those that are too slow to take their output, as clientsCron does in Redis.</summary>
internal sealed class ClientsCron(ServerContext server)
{
    /// <summary>Each client is looked at about once a second.</summary>
    private const int TicksInRound = 10;

    /// <summary>With few clients, all are looked at in each tick.</summary>
    private const int FewSessions = 16;

    private readonly List<Session> _visited = [];
    private int _place;

    /// <summary>Looks after some of the clients; to be called each tick.</summary>
    public void Step()
    {
        _visited.Clear();
        server.Sessions.Visit(ref _place, Math.Max(FewSessions, server.Sessions.Count / TicksInRound), _visited);
        foreach (var session in _visited)
        {
            LookAfter(session);
        }
    }

    private void LookAfter(Session session)
    {
        if (session.Output is not null)
        {
            server.Services.Sockets.CheckSoftLimit(session);
        }

        var idle = server.State.Now - session.ActiveAt;
        if (session.IsClosed)
        {
            return;
        }

        if (server.Settings.IdleSeconds > 0 && idle > server.Settings.IdleSeconds * 1000L && MayAsk(session))
        {
            server.Log.IdleClientClosed(ClientText.NameOf(session));
            server.Services.Sockets.Close(session);
        }
    }

    /// <summary>Whether the next step is the client's: it neither waits for a reply nor listens.</summary>
    private bool MayAsk(Session session) =>
        session is { SubscriptionCount: 0, IsMonitor: false, IsReplica: false, IsMaster: false, IsWaiting: false, IsPending: false }
        && server.Services.Group.Gate?.OwesReplies(session) != true;
}
