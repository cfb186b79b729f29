using RaftNode.Consensus;
using RaftNode.Server.Core;

namespace RaftNode.Server.Features.Group.Discovery;

/// <summary>INFO replication: the leader is the master, the others are replicas.</summary>
internal sealed class ReplicationSection(GroupView group, ServerIdentity identity)
{
    public InfoSection Section => new("Replication", () => [.. group.IsReplica ? Replica() : Master(), .. Always()]);

    private IEnumerable<(string Name, object Value)> Master()
    {
        yield return ("role", "master");
        var replicas = group.Replicas.ToArray();
        yield return ("connected_slaves", replicas.Count(replica => group.IsConnected(replica.Id)));
        for (var i = 0; i < replicas.Length; i++)
        {
            var replica = replicas[i];
            var state = group.IsConnected(replica.Id) ? "online" : "wait_bgsave";
            var (host, port) = group.AddressOf(replica);
            yield return ($"slave{i}", $"ip={host},port={port},state={state},offset={group.MatchOf(replica.Id)},lag=0");
        }
    }

    private IEnumerable<(string Name, object Value)> Replica() =>
    [
        ("role", "slave"),
        ("master_host", group.MasterAddress?.Host ?? ""),
        ("master_port", group.MasterAddress?.Port ?? 0),
        ("master_link_status", group.Master is null ? "down" : "up"),
        ("master_last_io_seconds_ago",
            group.Node is { } node && group.Master is not null ? (long)(node.Now - node.Core.LeaderContact).TotalSeconds : -1),
        ("master_sync_in_progress", group.Phase == GroupPhase.Loading ? 1 : 0),
        ("slave_repl_offset", group.CommitIndex),
        ("slave_priority", 100),
        ("slave_read_only", 1),
        ("connected_slaves", 0),
    ];

    private IEnumerable<(string Name, object Value)> Always() =>
    [
        ("master_failover_state", "no-failover"),
        ("master_replid", identity.RunId),
        ("master_replid2", new string('0', ServerIdentity.RunIdLength)),
        ("master_repl_offset", group.CommitIndex),
        ("second_repl_offset", -1),
    ];
}
