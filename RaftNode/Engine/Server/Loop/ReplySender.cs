using RaftNode.Persistence.Aof;
using RaftNode.Server.Features;
using RaftNode.Server.Instrumentation;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Loop;

/// <summary>Sends clients their replies. A change is in the log before a reply reveals it.</summary>
internal sealed class ReplySender(ServerContext server)
{
    /// <summary>
    /// The most turns in a round. Each serves the released clients, and some clients need several. Without a bound, clients that are
    /// released and held in alternation would stall all others for ever.
    /// </summary>
    private const int MaxTurns = 100;

    private readonly LatencyMonitor _latency = server.Latency;

    /// <summary>Whether the round has left something to be done, which the next one does at once.</summary>
    public bool HasMore { get; private set; }

    /// <summary>Sends the replies of a round. One that could be sent at last may let its client ask for more.</summary>
    public void Send()
    {
        // The log of a group's leader comes last: others write theirs meanwhile, and what the group has agreed upon by then can be
        // answered.
        var turns = 0;
        do
        {
            server.Services.Inputs.ServeReleased();
            server.Tracking.Flush();
            WriteLog();
            server.Services.Group.EndRound();
            server.Services.EndRound?.Invoke();
            server.Services.Sockets.SendPending();
            HasMore = server.Holds.HasReleased || server.Outputs.HasPending || server.Services.Group.WriteLast() || server.Tracking.HasMore;
        }
        while (HasMore && ++turns < MaxTurns);
        server.Sessions.Forget();
    }

    /// <summary>Sends a client what its socket had no room for before.</summary>
    public void SendTo(Session session)
    {
        WriteLog();
        server.Held.Take(session);
        server.Services.Sockets.Send(session);
    }

    private void WriteLog()
    {
        var start = _latency.Start();
        server.Services.Storage.BeforeReplies();
        _latency.End(
            server.Configuration.Aof.Sync == AofSync.Always ? LatencyMonitor.LogSync : LatencyMonitor.LogWrite, start, server.State.Now);
    }
}
