using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Server.Core;
using RaftNode.Server.Features.Raft.Proxying;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft.Maintenance;

/// <summary>Keeps clients that don't follow MOVED redirects working during a leadership transfer or shutdown.</summary>
/// <remarks>
/// Their requests wait until the next leader is serving and are then forwarded to it. In the meantime, the clients are notified to connect
/// to the new leader.
/// </remarks>
internal sealed class MaintenanceWindow(
    ServerCore server, RaftView group, GracefulTransfer transfer, MaintenanceNotifications notifications, RoleDiscoveryClients discovery)
{
    private readonly RaftHostSettings _settings = server.Configuration.Raft;
    private readonly List<Session> _waiting = [];

    /// <summary>The deadline for the next leader to start serving, or null if no leadership transfer is in progress.</summary>
    private long? _transferDeadline;
    private long _graceEndsAt;
    private bool _isStopping;

    /// <summary>
    /// Gets whether this node can shut down, either because no forwarded client's request would fail or because waiting longer wouldn't
    /// help.
    /// </summary>
    public bool IsDrained => _transferDeadline is null
        ? Successor is null || (!notifications.HasMovingClient && discovery.HaveMoved)
        : !server.Sessions.All.Any(NeedsForwarding);

    private Member? Successor => group is { IsServing: false, HasReadyMaster: true } ? group.Master : null;

    /// <summary>Returns whether a command must wait because this node is transferring leadership or has just transferred it.</summary>
    public bool Delays(Session session, Command command, in RespRequest request) => _transferDeadline is null
        ? discovery.IsUnaware(session) && RoleDiscoveryClients.IsRoleQuery(command, request)
        : NeedsForwarding(session);

    public void HoldClient(Session session)
    {
        ClientHolds.Hold(session, Hold.Raft);
        if (_transferDeadline is null)
        {
            discovery.Delay(session);
        }
        else
        {
            _waiting.Add(session);
        }
    }

    /// <summary>Inspects a command that doesn't access data, and updates the client's forwarding state.</summary>
    /// <returns><see langword="true"/> if this method replied to the command.</returns>
    public bool TryReply(Session session, Command command, in RespRequest request, RespWriter reply)
    {
        RaftSession.Get(session).UsesRoleDiscovery |= RoleDiscoveryClients.IsRoleQuery(command, request);

        // Also forward new connections, because pools keep connecting to the former leader. For example, redis-py returns to its configured
        // address when the MOVING period ends.
        RaftSession.Get(session).IsForwardedAfterTransfer |= command.Name == MaintenanceNotifications.Name && _graceEndsAt > 0;
        return discovery.TryReplyReadOnly(session, command, request, reply);
    }

    /// <summary>
    /// Starts moving clients to the leader before this node shuts down. If this node is the leader, clients are moved after the leadership
    /// transfer.
    /// </summary>
    public void BeginShutdown()
    {
        _isStopping = true;
        if (_transferDeadline is null && Successor is not null)
        {
            BeginGrace();
            Step();
        }
    }

    /// <summary>
    /// Tracks the progress of a leadership transfer and notifies clients. Called at the end of each event loop iteration.
    /// </summary>
    public void Step()
    {
        var now = server.State.RealNow;
        if (_transferDeadline is null && transfer.IsInProgress)
        {
            _transferDeadline = now + _settings.LeaderlessMilliseconds;
            notifications.SendFailingOver(_settings.LeaderlessMilliseconds);
        }
        else if (_transferDeadline is not null && !transfer.IsInProgress && (group.HasReadyMaster || _transferDeadline <= now))
        {
            EndTransfer();
        }

        discovery.Step(canPrompt: now < _graceEndsAt);
        if (now < _graceEndsAt && (_isStopping || !_settings.IsProxy) && Successor is { } leader)
        {
            notifications.SendMoving(leader, _graceEndsAt - now, _isStopping);
        }
    }

    public void Forget(Session session)
    {
        notifications.Forget(session);
        discovery.Forget(session);
    }

    /// <summary>
    /// Returns whether a client's requests must be forwarded after a leadership transfer. This includes connections from other nodes, which
    /// may be forwarding a client's requests after an earlier transfer.
    /// </summary>
    private bool NeedsForwarding(Session session) =>
        notifications.Has(session) || RaftSession.Get(session) is { UsesRoleDiscovery: true, RedirectedAt: 0 }
        || (!_settings.IsProxy && RaftSession.Get(session).Forwarding == Forwarding.Once);

    private void EndTransfer()
    {
        _transferDeadline = null;
        notifications.SendFailedOver();
        _waiting.ForEach(session => server.Holds.Release(session, Hold.Raft));
        _waiting.Clear();
        if (Successor is null)
        {
            return;
        }

        BeginGrace();
        foreach (var session in server.Sessions.All.Where(NeedsForwarding))
        {
            RaftSession.Get(session).IsForwardedAfterTransfer = true;
            if (RaftSession.Get(session).UsesRoleDiscovery)
            {
                discovery.Add(session);
            }
        }
    }

    private void BeginGrace()
    {
        // A shutdown often immediately follows a leadership transfer. Don't send a second MOVING, which would disrupt the move in progress.
        if (_graceEndsAt <= server.State.RealNow)
        {
            notifications.BeginMove();
        }

        _graceEndsAt = server.State.RealNow + _settings.MovingMilliseconds;
    }
}
