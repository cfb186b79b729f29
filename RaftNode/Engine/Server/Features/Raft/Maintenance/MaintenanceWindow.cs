using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Server.Core;
using RaftNode.Server.Features.Raft.Proxying;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft.Maintenance;

/// <summary>
/// Escorts clients that do not follow MOVED through a handover or a shutdown. Their requests wait until the next leader serves, and are
/// forwarded to it from then on. Meanwhile the clients are told to go there.
/// </summary>
internal sealed class MaintenanceWindow(
    ServerCore server, GroupView group, Handover handover, MaintenanceNotifications notifications, RoleSeekers seekers)
{
    private readonly GroupSettings _settings = server.Configuration.Group;
    private readonly List<Session> _waiting = [];

    /// <summary>The end of the wait for the next leader; null outside a handover.</summary>
    private long? _givesUpAt;
    private long _graceEndsAt;
    private bool _isEnding;

    /// <summary>Whether this server can end without failing a request of an escorted client, or waiting would not help.</summary>
    public bool IsDrained => _givesUpAt is null
        ? Successor is null || (!notifications.HasMovingClient && seekers.HaveMoved)
        : !server.Sessions.All.Any(NeedsEscort);

    private Member? Successor => group is { IsServing: false, HasReadyMaster: true } ? group.Master : null;

    /// <summary>Whether a command at this former leader has to wait.</summary>
    public bool Delays(Session session, Command command, in RespRequest request) => _givesUpAt is null
        ? seekers.IsUnaware(session) && RoleSeekers.IsRoleQuestion(command, request)
        : NeedsEscort(session);

    public void HoldClient(Session session)
    {
        ClientHolds.Hold(session, Hold.Group);
        if (_givesUpAt is null)
        {
            seekers.Delay(session);
        }
        else
        {
            _waiting.Add(session);
        }
    }

    /// <summary>Takes note of a command about this server or connection. Returns true if it has answered the command.</summary>
    public bool TryAnswer(Session session, Command command, in RespRequest request, RespWriter reply)
    {
        GroupSession.Of(session).SeeksRole |= RoleSeekers.IsRoleQuestion(command, request);

        // Pools go on connecting to the former leader: redis-py returns to its configured address when the time of MOVING is over.
        GroupSession.Of(session).IsEscorted |= command.Name == MaintenanceNotifications.Name && _graceEndsAt > 0;
        return seekers.TryAnswerReadOnly(session, command, request, reply);
    }

    /// <summary>Sends clients away before this server ends. A leader does so once it has handed over.</summary>
    public void BeginEnding()
    {
        _isEnding = true;
        if (_givesUpAt is null && Successor is not null)
        {
            BeginGrace();
            Step();
        }
    }

    /// <summary>Follows the handover, at the end of each round.</summary>
    public void Step()
    {
        var now = server.State.RealNow;
        if (_givesUpAt is null && handover.IsOn)
        {
            _givesUpAt = now + _settings.LeaderlessMilliseconds;
            notifications.SendFailingOver(_settings.LeaderlessMilliseconds);
        }
        else if (_givesUpAt is not null && !handover.IsOn && (group.HasReadyMaster || _givesUpAt <= now))
        {
            EndHandover();
        }

        seekers.Step(mayPrompt: now < _graceEndsAt);
        if (now < _graceEndsAt && (_isEnding || !_settings.IsProxy) && Successor is { } leader)
        {
            notifications.SendMoving(leader, _graceEndsAt - now, _isEnding);
        }
    }

    public void Forget(Session session)
    {
        notifications.Forget(session);
        seekers.Forget(session);
    }

    /// <summary>A connection of another member may carry a client that an earlier leader escorts.</summary>
    private bool NeedsEscort(Session session) =>
        notifications.Has(session) || GroupSession.Of(session) is { SeeksRole: true, RedirectedAt: 0 }
        || (!_settings.IsProxy && GroupSession.Of(session).Forwarding == Forwarding.Once);

    private void EndHandover()
    {
        _givesUpAt = null;
        notifications.SendFailedOver();
        _waiting.ForEach(session => server.Holds.Release(session, Hold.Group));
        _waiting.Clear();
        if (Successor is null)
        {
            return;
        }

        BeginGrace();
        foreach (var session in server.Sessions.All.Where(NeedsEscort))
        {
            GroupSession.Of(session).IsEscorted = true;
            if (GroupSession.Of(session).SeeksRole)
            {
                seekers.Add(session);
            }
        }
    }

    private void BeginGrace()
    {
        // A shutdown often follows a handover at once. A second MOVING would disturb the move that is under way.
        if (_graceEndsAt <= server.State.RealNow)
        {
            notifications.BeginMove();
        }

        _graceEndsAt = server.State.RealNow + _settings.MovingMilliseconds;
    }
}
