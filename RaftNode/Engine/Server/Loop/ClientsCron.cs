using RaftNode.Server.Features;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Loop;

/// <summary>Disconnects clients that are idle or read their output too slowly, like clientsCron in Redis.</summary>
internal sealed class ClientsCron(ServerContext server)
{
    /// <summary>The number of ticks in which all clients are checked once, which is about one second.</summary>
    private const int TicksPerCycle = 10;

    /// <summary>The minimum number of clients to check per tick.</summary>
    private const int MinSessionsPerTick = 16;

    private readonly List<Session> _visited = [];
    private int _cursor;

    /// <summary>Checks the next batch of clients. Call this method on every tick.</summary>
    public void Step()
    {
        _visited.Clear();
        server.Sessions.Visit(ref _cursor, Math.Max(MinSessionsPerTick, server.Sessions.Count / TicksPerCycle), _visited);
        foreach (var session in _visited)
        {
            Check(session);
        }
    }

    private void Check(Session session)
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

        if (server.Settings.IdleSeconds > 0 && idle > server.Settings.IdleSeconds * 1000L && CanTimeOut(session))
        {
            server.Log.IdleClientClosed(ClientFormatter.Describe(session));
            server.Services.Sockets.Close(session);
        }
    }

    /// <summary>
    /// Returns whether the idle timeout applies to a client. It doesn't apply to subscribers, monitors, replication links or clients that
    /// are waiting for a reply.
    /// </summary>
    private bool CanTimeOut(Session session) =>
        session is { SubscriptionCount: 0, IsMonitor: false, IsReplica: false, IsMaster: false, IsWaiting: false, IsPending: false }
        && server.Services.Raft.Gate?.HasPendingReplies(session) != true;
}
