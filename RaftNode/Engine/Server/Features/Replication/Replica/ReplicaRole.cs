using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Server.Blocking;
using RaftNode.Server.Features.Replication.Link;
using RaftNode.Server.Features.Replication.Shared;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Replica;

/// <summary>Switches a standalone server between the master and replica roles.</summary>
internal sealed class ReplicaRole : IUpstream, IDisposable
{
    private readonly ServerContext _server;
    private readonly ReplicaSettings _settings;
    private readonly IDownstream _downstream;
    private readonly LocalTarget _target;
    private readonly MasterLink _link;
    private readonly ReplicaGuard _guard;
    private readonly LocalExpiry _expiry;

    public ReplicaRole(ServerContext server, ReplicaSettings settings, IDownstream downstream)
    {
        (_server, _settings, _downstream) = (server, settings, downstream);
        _target = new LocalTarget(server, downstream);
        _link = new MasterLink(server, settings, _target) { PhaseChanged = () => server.IsLoading = _link!.Phase == LinkPhase.Loading };
        _guard = new ReplicaGuard(settings, _link);
        _expiry = new LocalExpiry(server.State, server.Databases, server.KeyspaceEvents);
    }

    public FeatureParts Parts => _link.Parts with
    {
        Commands = CommandGroup.Server.Of(new ReplicaOfCommand(ExecuteReplicaOf).Definitions),
        Guard = _guard,
        Open = Open,
        Tick = Tick,
        Close = Dispose,
    };

    public HostAndPort? Master => _link.Master;

    public bool IsLinkUp => _link.Phase == LinkPhase.Streaming;

    public int StreamDatabase => _target.Database;

    public IEnumerable<(string Name, object Value)> Info =>
    [
        ("role", "slave"),
        .. _link.Info,
        ("slave_read_repl_offset", _target.AcknowledgedOffset + _link.UnappliedBytes),
        ("slave_repl_offset", _target.AcknowledgedOffset),
        ("slave_priority", _settings.Priority),
        ("slave_read_only", _settings.IsReadOnly ? 1 : 0),
        ("replica_announced", _settings.IsAnnounced ? 1 : 0),
    ];

    public RespValue Role => ReplicationDefinitions.ReplicaRole(Master!.Value, LinkState, IsLinkUp ? _target.AcknowledgedOffset : -1);

    private string LinkState => _link.Phase switch
    {
        LinkPhase.Connecting => "connecting",
        LinkPhase.Handshake => "handshake",
        LinkPhase.Transfer or LinkPhase.Loading => "sync",
        LinkPhase.Streaming => "connected",
        _ => "connect",
    };

    public void Follow(HostAndPort master, Action<string?>? failover = null)
    {
        if (Master is null)
        {
            // Unblock all clients. Otherwise, they could pop elements that still exist on the master.
            foreach (var session in _server.Sessions.All.Where(session => session.Blocked is not null).ToArray())
            {
                _server.Blocked.Unblock(session, BlockedClients.Demoted);
            }

            _downstream.Demoted();
        }

        // By sending REPLICAOF, the operator accepts this master's data, so forget the previous source.
        _target.Source = null;
        _link.Start(master, failover);
        ApplyRules();
    }

    public void Promote()
    {
        if (Master is not null)
        {
            _link.Stop();
            ApplyRules();
            _downstream.Promoted();
            _server.Log.MasterModeEnabled();
        }
    }

    /// <summary>Updates command restrictions, expiration and eviction to match the current role and settings.</summary>
    public void ApplyRules()
    {
        _settings.Master = Master;
        var follows = Master is not null;
        _guard.IsEnabled = follows;
        SetRole(mayBecomeReadOnly: false);
        _expiry.SetEnabled(follows && !_settings.IsReadOnly);
    }

    public void Dispose() => _link.Dispose();

    private void Tick()
    {
        // Switch to read-only only between commands, because a transaction may have queued writes after REPLICAOF or CONFIG SET.
        SetRole(mayBecomeReadOnly: true);
        _link.Wake();
        _expiry.Tick();
    }

    private void SetRole(bool mayBecomeReadOnly)
    {
        var state = _server.State;
        var isReadOnly = _settings.IsReadOnly && (mayBecomeReadOnly || state.IsReadOnly);
        var replica = isReadOnly ? ReplicationRole.ReadOnlyReplica : ReplicationRole.WritableReplica;
        state.Role = state.Role with
        {
            Replication = Master is null ? ReplicationRole.Master : replica,
            ReplicaIgnoresMaxMemory = _settings.IgnoresMaxMemory,
        };
    }

    private void Open()
    {
        if (_settings.Master is { } master)
        {
            Follow(master);
        }
    }

    private void ExecuteReplicaOf(CommandContext context, HostAndPort? master)
    {
        if (_downstream.IsFailingOver)
        {
            context.Fail("ERR REPLICAOF not allowed while failing over."u8);
        }
        else if (master is null)
        {
            Promote();
            context.Reply.WriteOk();
        }
        else if (_link.Phase != LinkPhase.Stopped && string.Equals($"{master}", $"{Master}", StringComparison.OrdinalIgnoreCase))
        {
            context.Reply.WriteSimpleString("OK Already connected to specified master"u8);
        }
        else
        {
            Follow(master.Value);
            context.Reply.WriteOk();
        }
    }
}
