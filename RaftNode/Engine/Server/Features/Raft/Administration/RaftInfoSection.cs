using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Wal;
using RaftNode.Server.Features.Raft.Caches;
using RaftNode.Server.Features.Raft.Proxying;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft.Administration;

/// <summary>Builds the raft section of INFO, using the same field names as RedisRaft.</summary>
internal sealed class RaftInfoSection(RaftView group, HeldReplies held, ProxyConnections proxies, LeasedCaches caches)
{
    public InfoSection Section => new("Raft", Lines) { IsDefault = false };

    public IEnumerable<(string Name, object Value)> Lines() => group.Node is { } node
        ? GetNodeLines(node, node.Core, node.Log.Statistics)
        : [("raft_version", ServerVersion.Current), ("raft_state", State), ("raft_role", "(none)"), ("raft_node_id", 0), .. ErrorLines];

    private string State => group.Phase switch
    {
        RaftPhase.None or RaftPhase.Removed => "uninitialized",
        RaftPhase.Joining => "joining",
        RaftPhase.Loading => "loading",
        _ => "up",
    };

    private IEnumerable<(string Name, object Value)> ErrorLines => group.PermanentError is { } error ? [("raft_problem", error)] : [];

    private static string YesNo(bool value) => value ? "yes" : "no";

    private IEnumerable<(string Name, object Value)> GetNodeLines(RaftHost node, RaftCore core, LogStatistics log) =>
    [
        ("raft_version", ServerVersion.Current),
        ("raft_dbid", $"{group.ClusterId:x32}"),
        ("raft_node_id", group.Id),
        ("raft_state", State),
        ("raft_role", core.Role == RaftRole.PreCandidate ? "pre-candidate" : core.Role.ToString().ToLowerInvariant()),
        ("raft_is_voting", YesNo(core.Members.IsVoter(core.Id))),
        ("raft_is_repairing", YesNo(core.IsRepairing)),
        ("raft_leader_id", core.Leader == 0 ? -1 : (long)core.Leader),
        ("raft_current_term", core.Term),
        ("raft_num_nodes", core.Members.Members.Length),
        ("raft_num_voting_nodes", core.Members.VoterCount),
        .. ErrorLines,
        .. GetPeerLines(node.Peers.Statistics.ToDictionary(peer => peer.Id)),

        ("raft_log_entries", core.Last.Index - core.LogStart.Index),
        ("raft_current_index", core.Last.Index),
        ("raft_commit_index", core.Commit),
        ("raft_last_applied_index", Math.Min(node.Execution.Position.Index, core.Commit)),
        ("raft_persisted_index", core.PersistedIndex),
        ("raft_file_size", log.Bytes),
        ("raft_files", log.Segments),
        ("raft_fsync_count", log.Syncs),
        ("raft_fsync_max_microseconds", (long)log.LongestSync.TotalMicroseconds),
        ("raft_fsync_avg_microseconds", (long)log.AverageSync.TotalMicroseconds),

        ("raft_snapshot_last_idx", core.Snapshot.Position.Index),
        ("raft_snapshot_last_term", core.Snapshot.Position.Term),
        ("raft_snapshots_created", node.Snapshots.Taken),
        ("raft_snapshots_received", node.Snapshots.Received),
        ("raft_snapshot_in_progress", YesNo(node.Snapshots.IsTaking)),

        ("raft_held_rounds", held.Count),
        ("raft_read_rounds", node.ReadRounds),
        ("raft_elections_won", node.ElectionsWon),
        ("raft_proxy_reqs", proxies.Statistics.Requests),
        ("raft_proxy_failed_reqs", proxies.Statistics.FailedRequests),
        ("raft_proxy_failed_responses", proxies.Statistics.FailedReplies),
        ("raft_proxy_outstanding_reqs", proxies.PendingCount),
        ("raft_caches", caches.Count),
        ("raft_cache_leases", caches.LeaseCount),
        ("raft_cache_waits", node.LeaseStatistics.Waits),
        ("raft_cache_wait_usec", (long)node.LeaseStatistics.WaitTime.TotalMicroseconds),
        ("raft_cache_timeouts", node.LeaseStatistics.Timeouts),
        ("raft_cache_refusals", node.LeaseStatistics.Rejections),
    ];

    private IEnumerable<(string Name, object Value)> GetPeerLines(Dictionary<ulong, PeerStatistics> peers) => group.Members.Members
        .Where(member => member.Id != group.Id)
        .Select((member, i) => ($"raft_node{i + 1}", (object)Describe(member, peers.GetValueOrDefault(member.Id))));

    private string Describe(Member member, PeerStatistics? peer) =>
        $"id={member.Id},state={peer?.State.ToString().ToLowerInvariant() ?? "disconnected"},"
            + $"voting={YesNo(member.Role == MemberRole.Voter)},addr={member.Peer.Host},port={member.Peer.Port},"
            + $"client={group.GetAddress(member)},conn_errors={peer?.Errors ?? 0},conn_oks={peer?.Connects ?? 0},"
            + $"match={group.GetMatchIndex(member.Id)},waiting_bytes={peer?.WaitingBytes ?? 0}";
}
