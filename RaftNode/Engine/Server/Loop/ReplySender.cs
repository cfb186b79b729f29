using RaftNode.Persistence.Aof;
using RaftNode.Server.Features;
using RaftNode.Server.Instrumentation;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Loop;

/// <summary>Sends replies to clients. Changes are written to the log before any reply that depends on them is sent.</summary>
internal sealed class ReplySender(ServerContext server)
{
    /// <summary>
    /// The maximum number of passes over resumed clients in one event loop iteration. Without a limit, a client that is repeatedly
    /// suspended and resumed could starve all other clients.
    /// </summary>
    private const int MaxPasses = 100;

    private readonly LatencyMonitor _latency = server.Latency;

    /// <summary>Gets a value indicating whether work remains, in which case the next event loop iteration starts immediately.</summary>
    public bool HasMore { get; private set; }

    /// <summary>
    /// Sends the replies of the current event loop iteration. Sending a reply can resume a client, whose buffered requests are then
    /// executed.
    /// </summary>
    public void Send()
    {
        // The Raft leader writes its own log last, so that followers write theirs in parallel. Replies that are committed by then go out in
        // the next pass.
        var passes = 0;
        do
        {
            server.Services.Requests.ServeReleased();
            server.Tracking.Flush();
            WriteLog();
            server.Services.Raft.EndIteration();
            server.Services.EndIteration?.Invoke();
            server.Services.Sockets.SendPending();
            HasMore = server.Holds.HasReleased || server.Outputs.HasPending || server.Services.Raft.FlushDeferred()
                || server.Tracking.HasMore;
        }
        while (HasMore && ++passes < MaxPasses);
        server.Sessions.ReleaseClosed();
    }

    /// <summary>Sends a client's remaining output after its socket becomes writable.</summary>
    public void SendTo(Session session)
    {
        WriteLog();
        server.Held.Hold(session);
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
