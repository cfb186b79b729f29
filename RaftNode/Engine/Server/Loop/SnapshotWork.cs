using RaftNode.Server.Core;
using RaftNode.Server.Instrumentation;

namespace RaftNode.Server.Loop;

/// <summary>Goes on with a snapshot that is under way, a slice between two rounds.</summary>
internal sealed class SnapshotWork(ServerCore server)
{
    /// <summary>Whether the next round should go on with it at once.</summary>
    public bool HasMore { get; private set; }

    /// <summary>Does a slice, unless the server ends.</summary>
    public void Step()
    {
        var latency = server.Latency;
        var start = latency.Start();
        HasMore = !server.IsOver && server.Snapshots.Work();
        latency.End(LatencyMonitor.Snapshot, start, server.State.Now);
    }
}
