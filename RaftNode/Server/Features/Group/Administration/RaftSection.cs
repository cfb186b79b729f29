using System.Globalization;
using RaftNode.Consensus;
using RaftNode.Server.Features.Group.Caches;
using RaftNode.Server.Features.Group.Proxying;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Group.Administration;

/// <summary>INFO raft, with the names that RedisRaft has.</summary>
internal sealed class RaftSection(GroupView group, HeldReplies held, ProxyConnections proxies, LeasedCaches caches)
{
    public InfoSection Section => new("Raft", Lines) { IsUsual = false };

    public IEnumerable<(string Name, object Value)> Lines() => group.Node is { } node
        ? [.. General(node), .. Problem(), .. Members(node), .. Log(node), .. Snapshots(node), .. Clients(node)]
        : [("raft_version", ServerVersion.Own), ("raft_state", StateOf(group.Phase)), ("raft_role", "(none)"), ("raft_node_id", 0)];

    private static string StateOf(GroupPhase phase) => phase switch
    {
        GroupPhase.None or GroupPhase.Removed => "uninitialized",
        GroupPhase.Joining => "joining",
        GroupPhase.Loading => "loading",
        _ => "up",
    };

    private static string YesNo(bool value) => value ? "yes" : "no";

    private IEnumerable<(string Name, object Value)> General(GroupNode node)
    {
        var core = node.Core;
        return
        [
            ("raft_version", ServerVersion.Own),
            ("raft_dbid", group.ClusterId.ToString("x32", CultureInfo.InvariantCulture)),
            ("raft_node_id", group.Id),
            ("raft_state", StateOf(group.Phase)),
            ("raft_role", core.Role == Raft.RaftRole.PreCandidate ? "pre-candidate" : core.Role.ToString().ToLowerInvariant()),
            ("raft_is_voting", YesNo(core.Members.IsVoter(core.Id))),
            ("raft_leader_id", core.Leader == 0 ? -1 : (long)core.Leader),
            ("raft_current_term", core.Term),
            ("raft_num_nodes", core.Members.Members.Length),
            ("raft_num_voting_nodes", core.Members.VoterCount),
        ];
    }

    private IEnumerable<(string Name, object Value)> Problem() =>
        group.LastingProblem is { } problem ? [("raft_problem", problem)] : [];

    private IEnumerable<(string Name, object Value)> Members(GroupNode node)
    {
        var peers = node.Peers.Statistics.ToDictionary(peer => peer.Id);
        var number = 0;
        foreach (var member in node.Core.Members.Members.Where(member => member.Id != group.Id))
        {
            var peer = peers.GetValueOrDefault(member.Id);
            var state = peer?.State is { } known ? known.ToString().ToLowerInvariant() : "disconnected";
            yield return ($"raft_node{++number}", string.Create(
                CultureInfo.InvariantCulture,
                $"id={member.Id},state={state},voting={YesNo(member.Role == Raft.Membership.MemberRole.Voter)},"
                + $"addr={member.Peer.Host},port={member.Peer.Port},client={group.AddressOf(member)},conn_errors={peer?.Errors ?? 0},"
                + $"conn_oks={peer?.Connects ?? 0},match={group.MatchOf(member.Id)},waiting_bytes={peer?.WaitingBytes ?? 0}"));
        }
    }

    private static IEnumerable<(string Name, object Value)> Log(GroupNode node)
    {
        var core = node.Core;
        var statistics = node.Log.Statistics;
        return
        [
            ("raft_log_entries", core.Last.Index - core.LogStart.Index),
            ("raft_current_index", core.Last.Index),
            ("raft_commit_index", core.Commit),
            ("raft_last_applied_index", Math.Min(node.Execution.Position.Index, core.Commit)),
            ("raft_persisted_index", core.PersistedIndex),
            ("raft_file_size", statistics.Bytes),
            ("raft_files", statistics.Segments),
            ("raft_fsync_count", statistics.Syncs),
            ("raft_fsync_max_microseconds", (long)statistics.LongestSync.TotalMicroseconds),
            ("raft_fsync_avg_microseconds", (long)statistics.AverageSync.TotalMicroseconds),
        ];
    }

    private static IEnumerable<(string Name, object Value)> Snapshots(GroupNode node)
    {
        var position = node.Core.Snapshot.Position;
        return
        [
            ("raft_snapshot_last_idx", position.Index),
            ("raft_snapshot_last_term", position.Term),
            ("raft_snapshots_created", node.Snapshots.Taken),
            ("raft_snapshots_received", node.Snapshots.Received),
            ("raft_snapshot_in_progress", YesNo(node.Snapshots.IsTaking)),
        ];
    }

    private IEnumerable<(string Name, object Value)> Clients(GroupNode node) =>
    [
        ("raft_held_rounds", held.Count),
        ("raft_read_rounds", node.ReadRounds),
        ("raft_elections_won", node.ElectionsWon),
        ("raft_proxy_reqs", proxies.Statistics.Requests),
        ("raft_proxy_failed_reqs", proxies.Statistics.FailedRequests),
        ("raft_proxy_failed_responses", proxies.Statistics.FailedReplies),
        ("raft_proxy_outstanding_reqs", proxies.Owed),
        ("raft_caches", caches.Count),
        ("raft_cache_leases", caches.LeaseCount),
        ("raft_cache_waits", node.LeaseStatistics.Waits),
        ("raft_cache_wait_usec", (long)node.LeaseStatistics.WaitTime.TotalMicroseconds),
        ("raft_cache_timeouts", node.LeaseStatistics.Timeouts),
    ];
}
