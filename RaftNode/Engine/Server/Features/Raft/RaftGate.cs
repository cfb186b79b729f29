using System.Text;
using RaftNode.Commands;
using RaftNode.Raft.Host;
using RaftNode.Server.Core;
using RaftNode.Server.Features.Raft.Caches;
using RaftNode.Server.Features.Raft.Maintenance;
using RaftNode.Server.Features.Raft.Proxying;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;
using RedisLib.Slots;

namespace RaftNode.Server.Features.Raft;

/// <summary>
/// Decides, for each attempt to run a command, whether the command runs locally, waits, is forwarded to the leader or is rejected.
/// </summary>
internal sealed class RaftGate(
    ServerCore server, RaftView group, GracefulTransfer transfer, LargeRequests largeRequests, FollowerProxy proxy,
    MaintenanceWindow maintenance)
    : IRaftGate
{
    private const string Moved = "MOVED";

    /// <summary>
    /// The time, in milliseconds, that a Redis Cluster client is given to follow a MOVED redirect and stop writing to this node.
    /// </summary>
    private const int RedirectGracePeriod = 500;

    private static readonly HashSet<string> LogBypassingDebugCommands =
        new(StringComparer.OrdinalIgnoreCase) { "RELOAD", "LOADAOF", "POPULATE", "CHANGE-REPL-ID" };

    private readonly ReadIndexWaits _reads = new(server.Configuration.Raft, server.Holds);
    private readonly List<Session> _waitingForGroup = [];
    private readonly List<KeyPosition> _keys = [];

    /// <summary>
    /// Gets or sets the term in which this node is serving as leader, or null if it isn't serving. <see cref="RaftLoop"/> updates the
    /// value at the end of each event loop iteration.
    /// </summary>
    public LeaderTerm? Leadership { get; set; }

    public bool TakesWrites => Leadership is { CanWrite: true } && !transfer.HoldsCommands;

    public RoutingDecision Decide(Session session, Command command, in RespRequest request)
    {
        // A request that was already replicated in chunks is still treated as a write, even if the function it calls has since become
        // read-only.
        var leadership = Leadership;
        var isSentAhead = leadership is not null && largeRequests.IsSent(session);
        var flags = isSentAhead ? CommandFlags.Write : Transaction.GetFlags(session, command);
        var usesData = (flags & CommandUse.DataFlags) != CommandFlags.None;
        if (!isSentAhead && GetUnsupportedError(session, command, request, usesData) is { } error)
        {
            return new RoutingDecision(Route.Rejected, error);
        }

        if (leadership is null)
        {
            if (maintenance.Delays(session, command, request))
            {
                return new RoutingDecision(Route.WaitForTransfer);
            }

            var needsLeader = usesData && !CanReadLocally(session, flags);
            var canForward = proxy.CanForward(session, command);
            if (needsLeader && !canForward)
            {
                return new RoutingDecision(Route.Rejected, GetNotLeaderError(session, command, request));
            }

            if (canForward && FollowerProxy.IsForLeader(session, command, needsLeader))
            {
                return new RoutingDecision(Route.Leader);
            }
        }

        var route = ChooseRoute(session, command, request, flags, isSentAhead);
        return new RoutingDecision(route, Error: null, usesData, isSentAhead);
    }

    public GateResult Apply(in RoutingDecision decision, Session session, Command command, in RespRequest request, RespWriter reply)
    {
        var client = RaftSession.Get(session);
        var route = decision.Route == Route.Leader && proxy.AwaitsLeader ? Route.WaitForRaft : decision.Route;
        if (decision.AccessesData && Leadership is not null)
        {
            client.RedirectedAt = 0;
        }

        switch (route)
        {
            case Route.Local when !decision.AccessesData && maintenance.TryReply(session, command, request, reply):
                return GateResult.Handled;
            case Route.Local:
                Admit(decision, session, client, command, request);
                return GateResult.Admitted;
            case Route.Leader:
                return proxy.TryForward(session, command, request, reply) ? GateResult.Handled : GateResult.Held;
            case Route.WaitForLeader:
                AwaitReplies(session);
                break;
            case Route.WaitForReadIndex:
                _reads.Add(session);
                break;
            case Route.WaitForTransfer:
                maintenance.HoldClient(session);
                break;
            case Route.WaitForChunks:
                largeRequests.Add(session);
                break;
            default:
                ClientHolds.Hold(session, Hold.Raft);
                _waitingForGroup.Add(session);
                break;
        }

        return GateResult.Held;
    }

    public void RecordRejection(in RoutingDecision decision, Session session)
    {
        RaftSession.Get(session).IsReadRejected = false;
        proxy.DropFailedConnection(session);
        if (decision.Error!.StartsWith(Moved, StringComparison.Ordinal))
        {
            RecordRedirect(session);
        }
    }

    public bool HasPendingReplies(Session session) => RaftSession.Get(session).Proxy is { IsIdle: false };

    public bool MayBlock(Session session) => RaftSession.Get(session).Proxy is { Exchange.HasSlowRequest: true };

    public void AwaitReplies(Session session) => RaftSession.Get(session).Proxy!.HoldClient(maxPending: 0);

    public void AbandonReplies(Session session)
    {
        if (RaftSession.Get(session).Proxy is { IsIdle: false } connection)
        {
            connection.Fail("the client sent a malformed request");
        }
    }

    /// <summary>Resumes the suspended clients that can now proceed. Called at the end of each event loop iteration.</summary>
    public void Step()
    {
        maintenance.Step();
        proxy.Step();
        if (Leadership is null && group.Node is { } follower)
        {
            _reads.Step(follower);
        }
        else
        {
            _reads.Cancel();
        }

        if (_waitingForGroup.Count > 0 && (Leadership is null ? !proxy.AwaitsLeader : TakesWrites))
        {
            _waitingForGroup.ForEach(session => server.Holds.Release(session, Hold.Raft));
            _waitingForGroup.Clear();
        }
    }

    public void Forget(Session session)
    {
        if (session.Holds.HasFlag(Hold.Raft))
        {
            _waitingForGroup.Remove(session);
        }

        LeasedCaches.Forget(session);
        maintenance.Forget(session);
        largeRequests.Forget(session);
        RaftSession.Get(session).Proxy?.Close();
    }

    /// <summary>
    /// Returns whether a command writes standalone persistence files (RDB or AOF) or modifies data without going through the Raft log.
    /// </summary>
    private static bool BypassesLog(Command command, in RespRequest request) =>
        command.Name is "save" or "bgsave" or "bgrewriteaof"
        || (command.Name == "debug" && request.Count > 1 && LogBypassingDebugCommands.Contains(Encoding.ASCII.GetString(request[1])));

    private string? GetUnsupportedError(Session session, Command command, in RespRequest request, bool usesData)
    {
        if (BypassesLog(command, request))
        {
            return "ERR not supported in Raft mode: data is persisted in the Raft log. Use RAFT.SNAPSHOT to compact the log";
        }

        if (usesData && server.Tracking.IsEnabled && RaftSession.Get(session).Cache is not null)
        {
            return "ERR data commands are not allowed after RAFT.CACHE OPEN: use a separate connection";
        }

        if (usesData && session.Transaction is { Bytes: > LargeRequests.MaxBytes })
        {
            return $"ERR transaction exceeds the Raft limit of {LargeRequests.MaxBytes} bytes: split it into smaller transactions";
        }

        return null;
    }

    /// <summary>Determines whether a command that this node handles locally can run now or must wait, and what it must wait for.</summary>
    private Route ChooseRoute(Session session, Command command, in RespRequest request, CommandFlags flags, bool isSentAhead)
    {
        if (HasPendingReplies(session))
        {
            return Route.WaitForLeader;
        }

        if ((flags & CommandUse.DataFlags) == CommandFlags.None || Transaction.ShouldQueue(session, command))
        {
            return Route.Local;
        }

        if (Leadership is not { } leadership)
        {
            return RouteFollowerRead(session);
        }

        if (transfer.HoldsCommands)
        {
            return Route.WaitForRaft;
        }

        if (!CommandUse.MayChangeData(flags))
        {
            return Route.Local;
        }

        if (!leadership.CanWrite)
        {
            return Route.WaitForRaft;
        }

        return !isSentAhead && largeRequests.NeedsChunks(session, command, request) ? Route.WaitForChunks : Route.Local;
    }

    private string GetNotLeaderError(Session session, Command command, in RespRequest request) => group.Phase switch
    {
        RaftPhase.None or RaftPhase.Joining => group.NoGroupError,
        RaftPhase.Removed => RaftView.RemovedError,
        RaftPhase.Loading when group.DiskError is null => "LOADING Raft log and snapshot are being loaded",
        _ when group.Master is { } master =>
            $"{Moved} {GetSlot(command, request)} {group.GetAddress(master, session.Socket.IsEncrypted).Unbracketed}",
        _ => group.NoLeaderError,
    };

    /// <summary>
    /// Returns whether this follower can serve a command locally. A client that is watching keys on the leader must also read from the
    /// leader, so that it sees every change made before its WATCH.
    /// </summary>
    private bool CanReadLocally(Session session, CommandFlags flags) =>
        (flags & (CommandUse.DataFlags | CommandFlags.Blocking)) == CommandFlags.ReadOnly
        && group.Phase == RaftPhase.Up
        && RaftSession.Get(session) is { Proxy: not { Watches: true } } client
        && session.Reads switch
        {
            ReadMode.Follower => !client.IsReadRejected,
            ReadMode.Stale => group.Node!.DataAge <= client.MaxStaleness,
            _ => false,
        };

    private Route RouteFollowerRead(Session session) =>
        session.Reads == ReadMode.Stale || ReadIndexWaits.IsConfirmed(session, group.Node!.Execution)
            ? Route.Local
            : Route.WaitForReadIndex;

    private void Admit(in RoutingDecision decision, Session session, RaftSession client, Command command, in RespRequest request)
    {
        client.IsReadRejected = false;
        if (client.Proxy is { } connection)
        {
            proxy.CloseIfUnneeded(connection, command);
        }

        if (decision.IsSentAhead)
        {
            largeRequests.BeginExecution(session, request);
        }
        else if (command.Flags.Has(CommandFlags.ChangesRole))
        {
            // Cancel any write that is being replicated in chunks. That write has already passed the guards, so it would otherwise run
            // after the group becomes read-only.
            largeRequests.Cancel();
        }
    }

    /// <summary>Records a MOVED redirect, and disconnects a client that keeps writing to this node after it has lost leadership.</summary>
    /// <remarks>
    /// Sentinel also disconnects such clients, because they look up the master only when they connect. A client that deliberately connected
    /// to a follower stays connected.
    /// </remarks>
    private void RecordRedirect(Session session)
    {
        var client = RaftSession.Get(session);
        if (client.RedirectedAt == 0)
        {
            client.RedirectedAt = server.State.RealNow;
        }
        else if (server.State.RealNow - client.RedirectedAt > RedirectGracePeriod
            && session.Reader.UnreadBytes == 0 && !HasPendingReplies(session))
        {
            // Every pipelined request has been answered, so closing the connection leaves no request with an unknown outcome.
            client.RedirectedAt = null;
            server.Outputs.CloseAfterReply(session);
        }
    }

    /// <summary>
    /// Returns the hash slot of the request's first key, or 0 if it has no keys. Redis Cluster clients use the slot to update their slot
    /// map.
    /// </summary>
    private int GetSlot(Command command, in RespRequest request)
    {
        _keys.Clear();
        return command.Keys.TryFind(request, _keys) && _keys.Count > 0 ? HashSlot.Of(request[_keys[0].Position]) : 0;
    }
}
