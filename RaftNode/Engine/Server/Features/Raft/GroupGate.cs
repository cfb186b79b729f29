using System.Text;
using RaftNode.Commands;
using RaftNode.Persistence.Rdb;
using RaftNode.Raft.Host;
using RaftNode.Server.Core;
using RaftNode.Server.Features.Raft.Caches;
using RaftNode.Server.Features.Raft.Maintenance;
using RaftNode.Server.Features.Raft.Proxying;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;
using RedisLib.Slots;

namespace RaftNode.Server.Features.Raft;

/// <summary>
/// Decides, for each attempt to run a command, whether the command runs locally, waits, is forwarded to the leader or is rejected.
/// </summary>
internal sealed class GroupGate(
    ServerCore server, GroupView group, Handover handover, LongRequests longRequests, FollowerProxy proxy, MaintenanceWindow maintenance)
    : IGroupGate
{
    private const string Moved = "MOVED";
    private const int PayloadOfRestore = 3;

    /// <summary>
    /// The time, in milliseconds, that a Redis Cluster client is given to follow a MOVED redirect and stop writing to this node.
    /// </summary>
    private const int RedirectPatience = 500;

    private static readonly HashSet<string> DebugPastTheLog =
        new(StringComparer.OrdinalIgnoreCase) { "RELOAD", "LOADAOF", "POPULATE", "CHANGE-REPL-ID" };

    private readonly ReadIndexWaits _reads = new(server.Configuration.Group, server.Holds);
    private readonly List<Session> _waitingForGroup = [];
    private readonly List<KeyPosition> _keys = [];

    /// <summary>
    /// Whether this node is the leader of a group that includes a node running the first release. The value is refreshed once per event
    /// loop iteration to avoid querying the transport for every command.
    /// </summary>
    private bool _leadsOlderMember;

    /// <summary>
    /// Gets or sets the term in which this node is serving as leader, or null if it isn't serving. <see cref="GroupRounds"/> updates the
    /// value at the end of each event loop iteration.
    /// </summary>
    public LeaderTerm? Lead { get; set; }

    public bool TakesWrites => Lead is { MayWrite: true } && !handover.HoldsCommands;

    public Decision Decide(Session session, Command command, in RespRequest request)
    {
        // A request that was already replicated in chunks is still treated as a write, even if the function it calls has since become
        // read-only.
        var lead = Lead;
        var isSentAhead = lead is not null && longRequests.IsSent(session);
        var flags = isSentAhead ? CommandFlags.Write : Transaction.FlagsOf(session, command);
        var isOfData = (flags & CommandUse.OfData) != CommandFlags.None;
        if (!isSentAhead && UnsupportedError(session, command, request, isOfData) is { } error)
        {
            return new Decision(Route.Refused, error);
        }

        if (lead is null)
        {
            if (maintenance.Delays(session, command, request))
            {
                return new Decision(Route.WaitForHandover);
            }

            var needsLeader = isOfData && !MayReadHere(session, flags);
            var mayForward = proxy.Serves(session, command);
            if (needsLeader && !mayForward)
            {
                return new Decision(Route.Refused, NotLeaderError(session, command, request));
            }

            if (mayForward && FollowerProxy.IsForLeader(session, command, needsLeader))
            {
                return new Decision(Route.Leader);
            }
        }

        var route = ChooseRoute(session, command, request, flags, isSentAhead);
        return new Decision(route, Error: null, isOfData, isSentAhead);
    }

    public GateOutcome Carry(in Decision decision, Session session, Command command, in RespRequest request, RespWriter reply)
    {
        var client = GroupSession.Of(session);
        var route = decision.Route == Route.Leader && proxy.AwaitsLeader ? Route.WaitForGroup : decision.Route;
        if (decision.IsOfData && Lead is not null)
        {
            client.RedirectedAt = 0;
        }

        switch (route)
        {
            case Route.Here when !decision.IsOfData && maintenance.TryAnswer(session, command, request, reply):
                return GateOutcome.Handled;
            case Route.Here:
                Admit(decision, session, client, command, request);
                return GateOutcome.Admitted;
            case Route.Leader:
                return proxy.TryForward(session, command, request, reply) ? GateOutcome.Handled : GateOutcome.Held;
            case Route.WaitForLeader:
                AwaitReplies(session);
                break;
            case Route.WaitForReadIndex:
                _reads.Add(session);
                break;
            case Route.WaitForHandover:
                maintenance.HoldClient(session);
                break;
            case Route.WaitForChunks:
                longRequests.Add(session);
                break;
            default:
                ClientHolds.Hold(session, Hold.Group);
                _waitingForGroup.Add(session);
                break;
        }

        return GateOutcome.Held;
    }

    public void NoteRefused(in Decision decision, Session session)
    {
        GroupSession.Of(session).IsReadRefused = false;
        proxy.DropFailedConnection(session);
        if (decision.Error!.StartsWith(Moved, StringComparison.Ordinal))
        {
            NoteRedirected(session);
        }
    }

    public bool OwesReplies(Session session) => GroupSession.Of(session).Proxy is { IsQuiet: false };

    public bool MayTakeLong(Session session) => GroupSession.Of(session).Proxy is { Exchange.OwesWhatMayTakeLong: true };

    public void AwaitReplies(Session session) => GroupSession.Of(session).Proxy!.HoldClient(untilOwed: 0);

    public void AbandonReplies(Session session)
    {
        if (GroupSession.Of(session).Proxy is { IsQuiet: false } connection)
        {
            connection.Fail("the client sent a malformed request");
        }
    }

    /// <summary>Resumes the suspended clients that can now proceed. Called at the end of each event loop iteration.</summary>
    public void Step()
    {
        _leadsOlderMember = Lead is not null && group.HasOlderMember;
        maintenance.Step();
        proxy.Step();
        if (Lead is null && group.Node is { } follower)
        {
            _reads.Step(follower);
        }
        else
        {
            _reads.Cancel();
        }

        if (_waitingForGroup.Count > 0 && (Lead is null ? !proxy.AwaitsLeader : TakesWrites))
        {
            _waitingForGroup.ForEach(session => server.Holds.Release(session, Hold.Group));
            _waitingForGroup.Clear();
        }
    }

    public void Forget(Session session)
    {
        if (session.Holds.HasFlag(Hold.Group))
        {
            _waitingForGroup.Remove(session);
        }

        LeasedCaches.Forget(session);
        maintenance.Forget(session);
        longRequests.Forget(session);
        GroupSession.Of(session).Proxy?.Close();
    }

    /// <summary>
    /// Returns whether a command writes standalone persistence files (RDB or AOF) or modifies data without going through the Raft log.
    /// </summary>
    private static bool BypassesLog(Command command, in RespRequest request) =>
        command.Name is "save" or "bgsave" or "bgrewriteaof"
        || (command.Name == "debug" && request.Count > 1 && DebugPastTheLog.Contains(Encoding.ASCII.GetString(request[1])));

    /// <summary>
    /// Returns whether a request would write a log entry that a node running the first release can't apply, which would stop that node.
    /// Scripts are checked through the individual commands that they call.
    /// </summary>
    private static bool IsNewToOlderMembers(Command command, in RespRequest request) =>
        CommandUse.MayChangeData(command.Flags)
        && (command.Group == CommandGroup.Bitmap || command.Group == CommandGroup.HyperLogLog || command.Group == CommandGroup.Stream
            || (command.Group == CommandGroup.Scripting && command.Name.Contains('|'))
            || string.CompareOrdinal(command.Since, ServerVersion.RedisOfFirstRelease) > 0
            || (command.Name == "restore" && request.Count > PayloadOfRestore
                && (DumpPayload.VersionOf(request[PayloadOfRestore]) > RdbFormat.Version
                    || DumpPayload.IsOf(DataType.Stream, request[PayloadOfRestore]))));

    private string? UnsupportedError(Session session, Command command, in RespRequest request, bool isOfData)
    {
        if (BypassesLog(command, request))
        {
            return "ERR not supported in Raft mode: data is persisted in the Raft log. Use RAFT.SNAPSHOT to compact the log";
        }

        if (isOfData && server.Tracking.IsOn && GroupSession.Of(session).Cache is not null)
        {
            return "ERR data commands are not allowed after RAFT.CACHE OPEN: use a separate connection";
        }

        if (isOfData && session.Transaction is { Bytes: > LongRequests.MaxBytes })
        {
            return $"ERR transaction exceeds the Raft limit of {LongRequests.MaxBytes} bytes: split it into smaller transactions";
        }

        if (_leadsOlderMember && IsNewToOlderMembers(command, request))
        {
            return $"ERR a node in the group runs a version that does not support this {command.Name} command: update all members first";
        }

        return null;
    }

    /// <summary>Determines whether a command that this node handles locally can run now or must wait, and what it must wait for.</summary>
    private Route ChooseRoute(Session session, Command command, in RespRequest request, CommandFlags flags, bool isSentAhead)
    {
        if (OwesReplies(session))
        {
            return Route.WaitForLeader;
        }

        if ((flags & CommandUse.OfData) == CommandFlags.None || Transaction.Queues(session, command))
        {
            return Route.Here;
        }

        if (Lead is not { } lead)
        {
            return RouteOfFollowerRead(session);
        }

        if (handover.HoldsCommands)
        {
            return Route.WaitForGroup;
        }

        if (!CommandUse.MayChangeData(flags))
        {
            return Route.Here;
        }

        if (!lead.MayWrite)
        {
            return Route.WaitForGroup;
        }

        return !isSentAhead && longRequests.NeedsChunks(session, command, request) ? Route.WaitForChunks : Route.Here;
    }

    private string NotLeaderError(Session session, Command command, in RespRequest request) => group.Phase switch
    {
        GroupPhase.None or GroupPhase.Joining => group.NoGroupError,
        GroupPhase.Removed => GroupView.RemovedError,
        GroupPhase.Loading when group.DiskProblem is null => "LOADING Raft log and snapshot are being loaded",
        _ when group.Master is { } master =>
            $"{Moved} {SlotOf(command, request)} {group.AddressOf(master, session.Socket.IsEncrypted).Unbracketed}",
        _ => group.NoLeaderError,
    };

    /// <summary>
    /// Returns whether this follower can serve a command locally. A client that is watching keys on the leader must also read from the
    /// leader, so that it sees every change made before its WATCH.
    /// </summary>
    private bool MayReadHere(Session session, CommandFlags flags) =>
        (flags & (CommandUse.OfData | CommandFlags.Blocking)) == CommandFlags.ReadOnly
        && group.Phase == GroupPhase.Up
        && GroupSession.Of(session) is { Proxy: not { Watches: true } } client
        && session.Reads switch
        {
            ReadMode.Follower => !client.IsReadRefused,
            ReadMode.Stale => group.Node!.DataAge <= client.MaxStaleness,
            _ => false,
        };

    private Route RouteOfFollowerRead(Session session) =>
        session.Reads == ReadMode.Stale || ReadIndexWaits.IsConfirmed(session, group.Node!.Execution) ? Route.Here : Route.WaitForReadIndex;

    private void Admit(in Decision decision, Session session, GroupSession client, Command command, in RespRequest request)
    {
        client.IsReadRefused = false;
        if (client.Proxy is { } connection)
        {
            proxy.CloseIfUnneeded(connection, command);
        }

        if (decision.IsSentAhead)
        {
            longRequests.BeginExecution(session, request);
        }
        else if (command.Flags.Has(CommandFlags.ChangesRole))
        {
            // Cancel any write that is being replicated in chunks. That write has already passed the guards, so it would otherwise run
            // after the group becomes read-only.
            longRequests.GiveUp();
        }
    }

    /// <summary>Records a MOVED redirect, and disconnects a client that keeps writing to this node after it has lost leadership.</summary>
    /// <remarks>
    /// Sentinel also disconnects such clients, because they look up the master only when they connect. A client that deliberately connected
    /// to a follower stays connected.
    /// </remarks>
    private void NoteRedirected(Session session)
    {
        var client = GroupSession.Of(session);
        if (client.RedirectedAt == 0)
        {
            client.RedirectedAt = server.State.RealNow;
        }
        else if (server.State.RealNow - client.RedirectedAt > RedirectPatience
            && session.Reader.UnreadBytes == 0 && !OwesReplies(session))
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
    private int SlotOf(Command command, in RespRequest request)
    {
        _keys.Clear();
        return command.Keys.TryFind(request, _keys) && _keys.Count > 0 ? HashSlot.Of(request[_keys[0].Position]) : 0;
    }
}
