using RaftNode.Commands;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Reports the connected replicas and the replication stream in INFO and ROLE.</summary>
internal sealed class MasterReport(
    ReplicationHistory history, MasterSettings settings, IUpstream? upstream, ReplicaFeed feed, MasterGuard guard, Failover failover)
{
    public InfoSection Section => new("Replication", upstream is null ? RaftLines : StandaloneLines);

    public Command Role => ReplicationDefinitions.Role(() => history.IsRelaying ? upstream!.Role : ReplicationDefinitions.MasterRole(
        history.Offset, feed.Replicas.Where(one => one.IsOnline).Select(one => (one.Host, one.Options.Port, one.Acknowledged ?? 0))));

    private AttachedReplica[] Replicas => Array.FindAll(feed.Replicas, static replica => !replica.IsClosing);

    private IEnumerable<(string Name, object Value)> StandaloneLines() =>
    [
        .. history.IsRelaying ? upstream!.Info : [("role", "master")],
        ("connected_slaves", Replicas.Length),
        .. settings.NeedsReplicas ? [("min_slaves_good_slaves", guard.GoodReplicas)] : Array.Empty<(string, object)>(),
        .. ReplicaLines("slave"),
        ("master_failover_state", failover.State),
        ("master_replid", history.Id),
        ("master_replid2", history.PreviousId),
        ("master_repl_offset", history.Offset),
        ("second_repl_offset", history.PreviousOffset),
        .. BacklogLines(),
        .. ErrorLines(),
    ];

    /// <summary>
    /// Returns the INFO fields for a Raft node. External replicas use separate field names, because clients use the standard Redis fields
    /// to discover Raft nodes.
    /// </summary>
    private IEnumerable<(string Name, object Value)> RaftLines() =>
    [
        .. BacklogLines(),
        ("external_replicas", Replicas.Length),
        .. ReplicaLines("external_replica"),
        ("external_replid", history.Id),
        ("external_repl_offset", history.Offset),
        .. ErrorLines(),
    ];

    private static string Describe(AttachedReplica replica) => $"ip={replica.Host},port={replica.Options.Port},state={replica.State},"
        + $"offset={replica.Acknowledged ?? 0},lag={(replica.IsOnline ? (long)replica.IdleTime.TotalSeconds : 0)}";

    private IEnumerable<(string, object)> ReplicaLines(string name) => Replicas.Select((one, i) => ($"{name}{i}", (object)Describe(one)));

    private IEnumerable<(string, object)> ErrorLines() =>
        feed.Compatibility.Errors.Select((one, i) => ($"sync_error{i}", (object)$"ip={one.Host},port={one.Port},reason={one.Problem}"));

    private IEnumerable<(string, object)> BacklogLines() =>
    [
        ("repl_backlog_active", history.HasBacklog ? 1 : 0),
        ("repl_backlog_size", settings.BacklogBytes),
        ("repl_backlog_first_byte_offset", (history.Backlog?.Start + 1) ?? 0),
        ("repl_backlog_histlen", (history.Offset - history.Backlog?.Start) ?? 0),
    ];
}
