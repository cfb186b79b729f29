using RaftNode.Server.Features;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Loop;

/// <summary>Disconnects clients that are idle or read their output too slowly, like clientsCron in Redis.</summary>
internal sealed class ClientsCron(ServerContext server)
{
    /// <summary>The number of ticks in which all clients are checked once, which is about one second.</summary>
    private const int TicksInRound = 10;

    /// <summary>The minimum number of clients to check per tick.</summary>
    private const int FewSessions = 16;

    private readonly List<Session> _visited = [];
    private int _place;

    /// <summary>Checks the next batch of clients. Call this method on every tick.</summary>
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

    /// <summary>
    /// Returns whether the idle timeout applies to a client. It doesn't apply to subscribers, monitors, replication links or clients that
    /// are waiting for a reply.
    /// </summary>
    private bool MayAsk(Session session) =>
        session is { SubscriptionCount: 0, IsMonitor: false, IsReplica: false, IsMaster: false, IsWaiting: false, IsPending: false }
        && server.Services.Group.Gate?.OwesReplies(session) != true;
}
