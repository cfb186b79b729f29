using RaftNode.Server.Core;
using RaftNode.Server.Instrumentation;

namespace RaftNode.Server.Loop;

/// <summary>Advances a running snapshot by one step in each event loop iteration.</summary>
internal sealed class SnapshotStepper(ServerCore server)
{
    /// <summary>
    /// Gets a value indicating whether the snapshot has more work that the next event loop iteration should do immediately.
    /// </summary>
    public bool HasMore { get; private set; }

    /// <summary>Performs one snapshot step, unless the server is shutting down.</summary>
    public void Step()
    {
        var latency = server.Latency;
        var start = latency.Start();
        HasMore = !server.IsStopped && server.Snapshots.Work();
        latency.End(LatencyMonitor.Snapshot, start, server.State.Now);
    }
}
