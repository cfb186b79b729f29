using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Server.Core;

namespace RaftNode.Server.Features.Raft.Discovery;

/// <summary>Implements ROLE and INFO replication by reporting the leader as the master and the other nodes as its replicas.</summary>
internal sealed class RoleReport(RaftView group, ServerIdentity identity)
{
    public Command Definition => ReplicationDefinitions.Role(() => group.IsReplica
        ? ReplicationDefinitions.ReplicaRole(MasterAddress, group.Master is null ? "connect" : "connected", group.CommitIndex)
        : ReplicationDefinitions.MasterRole(
            group.CommitIndex,
            group.Replicas.Select(one => (one.Client.Host, (long)group.GetAddress(one).Port, group.GetMatchIndex(one.Id)))));

    public InfoSection Section => new("Replication", () => [.. group.IsReplica ? Replica() : Master(), .. Common()]);

    private HostAndPort MasterAddress => group.MasterAddress ?? new HostAndPort("", 0);

    private IEnumerable<(string Name, object Value)> Master() =>
    [
        ("role", "master"),
        ("connected_slaves", group.Replicas.Count(replica => group.IsConnected(replica.Id))),
        .. group.Replicas.Select((replica, i) => ($"slave{i}", (object)Describe(replica))),
    ];

    private string Describe(Member replica) => $"ip={replica.Client.Host},port={group.GetAddress(replica).Port},"
        + $"state={(group.IsConnected(replica.Id) ? "online" : "wait_bgsave")},offset={group.GetMatchIndex(replica.Id)},lag=0";

    private IEnumerable<(string Name, object Value)> Replica() =>
    [
        ("role", "slave"),
        ("master_host", MasterAddress.Host),
        ("master_port", MasterAddress.Port),
        ("master_link_status", group.Master is null ? "down" : "up"),
        ("master_last_io_seconds_ago",
            group.Node is { } node && group.Master is not null ? (long)(node.Now - node.Core.LeaderContact).TotalSeconds : -1),
        ("master_sync_in_progress", group.Phase == RaftPhase.Loading ? 1 : 0),
        ("slave_repl_offset", group.CommitIndex),
        ("slave_priority", 100),
        ("slave_read_only", 1),
        ("connected_slaves", 0),
    ];

    private IEnumerable<(string Name, object Value)> Common() =>
    [
        ("master_failover_state", "no-failover"),
        ("master_replid", identity.RunId),
        ("master_replid2", new string('0', ServerIdentity.RunIdLength)),
        ("master_repl_offset", group.CommitIndex),
        ("second_repl_offset", -1),
    ];
}
