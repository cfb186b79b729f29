using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Server.Blocking;
using RaftNode.Server.Features.Replication.Link;
using RaftNode.Server.Features.Replication.Shared;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Replication.Import;

/// <summary>
/// Imports data into a Raft group by making the group a replica of an external master. REPLICAOF writes the master's address to the Raft
/// log, and the current leader connects to it.
/// </summary>
internal sealed class RaftImport : IDisposable
{
    private readonly ServerContext _server;
    private readonly Action _dropReplicas;
    private readonly ImportRecord _record;
    private readonly ImportWindow _window = new();
    private readonly ImportTarget _target;
    private readonly MasterLink _link;
    private readonly ImportGuard _guard;

    /// <summary>The leader term and the master address for which the replication link was started.</summary>
    private (LeaderTerm? Lead, HostAndPort? Master) _linked;
    private (bool IsReady, long Offset) _reported;

    public RaftImport(ServerContext server, ReplicaSettings settings, ImportSettings own, Action dropReplicas)
    {
        (_server, _dropReplicas) = (server, dropReplicas);
        _record = new ImportRecord(server) { Changed = ApplyState };
        _target = new ImportTarget(server, _record, _window);
        _link = new MasterLink(server, settings, _target) { UsesTls = () => own.UsesTls(server.Settings) };
        _guard = new ImportGuard(server, _record, () => _link.Phase == LinkPhase.Streaming);
    }

    public FeatureParts Parts => _link.Parts with
    {
        Commands =
        [
            .. CommandGroup.Server.Of(new ReplicaOfCommand(Follow).Definitions.Select(definition => definition with
            {
                Flags = definition.Flags | CommandFlags.MayReplicate | CommandFlags.ChangesRole | CommandFlags.NoMulti,
            })),
            .. CommandGroup.Cluster.Of([_record.Definition]),
        ],
        Info = [new InfoSection("Replication", Describe)],
        Guard = _guard,
        RaftFields = [_record, _record.Origin],
        EndIteration = Step,
        Close = Dispose,
    };

    private RaftLifecycle Group => _server.Services.Raft.Lifecycle;

    private string Stage => _link.Phase switch
    {
        _ when Group.Node?.Leadership is null => _window.Committed.IsLoading ? "loading" : "following",
        LinkPhase.Streaming when _window.Committed.Position is { } position && position.Id == _target.Position?.Id => "streaming",
        LinkPhase.Streaming or LinkPhase.Loading => "loading",
        LinkPhase.Transfer => "receiving",
        LinkPhase.Stopped => "stopped",
        _ => "connecting",
    };

    /// <summary>
    /// Gets whether the import state is unknown because this new leader doesn't yet know which entries are committed. A group that was made
    /// read-only must not be reported as writable during that time.
    /// </summary>
    private bool IsMasterUnknown =>
        Group.Node?.Leadership is not null && !_window.IsCurrent && _window.Committed.Master != _record.State.Master;

    public void Dispose()
    {
        _link.Dispose();
        _target.Dispose();
    }

    private IEnumerable<(string Name, object Value)> Describe() => IsMasterUnknown ? [("import_state", "unknown")]
        : _window.Committed is { Master: var (host, port) } state ?
        [
            ("import_state", Stage),
            ("import_master_host", host),
            ("import_master_port", port),
            ("import_replid", state.Position?.Id ?? ""),
            ("import_offset", state.Offset),
            ("import_sync_read_bytes", _link.Transfer?.ReadBytes ?? 0),
            ("import_sync_total_bytes", _link.Transfer?.TotalBytes ?? -1),
            ("import_loading_perc", (int)(100 * _target.Progress)),
            ("import_data_protected", _link.IsProtectingData ? 1 : 0),
            ("import_last_error", _link.Error ?? ""),
        ]
        : [("import_state", "none"), .. DescribeLastImport()];

    /// <summary>
    /// Returns the INFO fields for the last completed import. The offset is -1 if the group has never imported, and the fields are omitted
    /// if the position is unknown.
    /// </summary>
    private (string, object)[] DescribeLastImport() =>
        _record.State.EndedAt is var (id, offset) ? [("import_ended_replid", id), ("import_ended_offset", offset)]
        : _record.IsInLog ? []
        : [("import_ended_offset", -1)];

    private void Follow(CommandContext context, HostAndPort? master)
    {
        if (master is not { } address)
        {
            context.Reply.WriteSimpleString(
                _record.State.IsLoading ? "OK the group is empty: the master's snapshot was only partially loaded"u8 : "OK"u8);
            End("REPLICAOF NO ONE");
        }
        else if (Validate(address, Group.Node!) is { } error)
        {
            context.Fail($"ERR {error}");
        }
        else if (address == _record.State.Master && _link.Phase is not (LinkPhase.Stopped or LinkPhase.Off))
        {
            context.Reply.WriteSimpleString("OK Already connected to specified master"u8);
        }
        else
        {
            // Keep the replication position, because the new master may be a promoted replica of the previous one. A stopped link needs a
            // full resynchronization, or it would stop at the same command again.
            var position = _link.Phase == LinkPhase.Stopped ? null : _record.State.Position;
            Unlink();

            // By sending REPLICAOF, the operator accepts this master's data, so forget the previous source.
            _record.Set(_record.State with { Group = Group.Identity.ClusterId, Master = address, Position = position, Source = null });
            context.Reply.WriteOk();
        }
    }

    private static string? Validate(HostAndPort master, RaftHost node) => node.Core.Members.Members.Any(member => member.Client == master)
        ? "REPLICAOF cannot target a node of this Raft group: use RAFT.TRANSFER_LEADER to change the leader"
        : null;

    private void End(string reason)
    {
        if (_record.State.Master is null)
        {
            return;
        }

        _server.Log.ImportEnded(reason, _record.State.Offset);
        if (_record.State.IsLoading)
        {
            _server.Log.PartialImportRemoved();
        }

        Unlink();
        _record.End();
    }

    /// <summary>Updates this node's replication role, write guard and blocked clients to match the import state.</summary>
    private void ApplyState()
    {
        var state = _record.State;
        var role = state.Master is null ? ReplicationRole.Master : ReplicationRole.ImportingNode;
        _server.State.Role = _server.State.Role with { Replication = role };
        _guard.IsEnabled = state.Master is not null;
        if (state.IsLoading)
        {
            // Disconnect the group's own replicas, so that they keep their complete dataset until the new snapshot is fully loaded.
            _dropReplicas();
        }

        // Unblock waiting clients. BLPOP would pop elements written by the master, and XREAD would see a partially loaded snapshot.
        var blocked = _server.Sessions.All.Where(
            session => _guard.IsEnabled && session.Blocked is { KeyCount: > 0 } wait && (wait.Command.IsWrite || state.IsLoading));
        foreach (var session in blocked.ToArray())
        {
            _server.Blocked.Unblock(session, BlockedClients.Demoted);
        }
    }

    /// <summary>Updates the import after commits and leader changes. Called at the end of each event loop iteration.</summary>
    private void Step()
    {
        if (!_record.IsInLog && _linked == default && _window.Committed.Master is null)
        {
            return;
        }

        var node = Group.Node;
        if (node?.Leadership is { } lead)
        {
            Lead(lead);
            return;
        }

        Unlink();
        _window.Reset(node is { Execution.IsCommitted: true } ? _record.State : _window.Committed);
    }

    private void Lead(LeaderTerm lead)
    {
        if (_record.State.Group != Group.Identity.ClusterId && _record.State.Master is not null)
        {
            End("the group was restored from another group's backup");
            _server.Propagation.Complete();
        }

        if (!lead.HasUnproposed)
        {
            _window.Propose(lead.ChangedIndex, _record.State);
        }

        _window.Commit(lead.Reached.Index);
        if (_record.State.Master is { Port: > 0 } master && _linked != (lead, master) && _window.Committed.Master == master)
        {
            _linked = (lead, master);
            _link.Start(master);
        }

        if (_reported != (_target.IsReady, _target.AcknowledgedOffset))
        {
            _reported = (_target.IsReady, _target.AcknowledgedOffset);
            _link.Wake();
        }
    }

    private void Unlink()
    {
        if (_linked != default)
        {
            _linked = default;
            _link.Stop();
        }
    }
}
