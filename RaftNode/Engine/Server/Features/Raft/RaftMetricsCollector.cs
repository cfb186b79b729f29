using RaftNode.Raft.Core;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features.Raft;

/// <summary>Collects this node's Raft metrics.</summary>
internal static class RaftMetricsCollector
{
    public static RaftMetrics? Collect(RaftView group, HeldReplies held)
    {
        if (group.Node is not { } node)
        {
            return null;
        }

        var (core, log) = (node.Core, node.Log.Statistics);
        return new RaftMetrics
        {
            IsLeader = core.Role == RaftRole.Leader,
            HasLeader = core.Leader != 0,
            Term = core.Term,
            LeaderChanges = node.ElectionsWon,
            CommitIndex = core.Commit,
            AppliedIndex = Math.Min(node.Execution.Position.Index, core.Commit),
            LogEntries = core.Last.Index - core.LogStart.Index,
            LogBytes = log.Bytes,
            PendingBatches = held.Count,
            CanceledBatches = held.Canceled,
            QuorumWaits = DurationMetrics.From(held.Durations),
            CacheWaits = node.LeaseStatistics.Waits,
            CacheWaitTime = node.LeaseStatistics.WaitTime,
            CacheTimeouts = node.LeaseStatistics.Timeouts,
            Syncs = log.Syncs,
            SyncTime = log.TotalSync,
            SnapshotsTaken = node.Snapshots.Taken,
            SnapshotsReceived = node.Snapshots.Received,
            IsTakingSnapshot = node.Snapshots.IsTaking,
            Peers =
            [
                .. node.Peers.Statistics.Where(peer => core.Members.Contains(peer.Id)).Select(peer => new PeerMetrics(
                    peer.Id,
                    group.IsConnected(peer.Id),
                    core.Role == RaftRole.Leader ? core.Last.Index - group.GetMatchIndex(peer.Id) : null,
                    core.Progress.FirstOrDefault(other => other.Id == peer.Id)?.RoundTrip,
                    peer.WaitingBytes)),
            ],
        };
    }
}
