using System.Text;
using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft.Maintenance;

/// <summary>Implements CLIENT MAINT_NOTIFICATIONS and its push messages, in the format used by Redis Enterprise.</summary>
/// <remarks>
/// <code>
/// FAILING_OVER number seconds shards   Clients extend their timeouts.
/// FAILED_OVER number shards            Clients restore their timeouts.
/// MOVING number seconds host:port      Clients connect to the new address, wait for pending replies, and then disconnect.
/// </code>
/// </remarks>
internal sealed class MaintenanceNotifications(OutputBuffers outputs, StoreState state, RaftView group)
{
    public const string Name = "client|maint_notifications";

    /// <summary>The list of affected shards, as a JSON array. A Raft group is reported as a single shard.</summary>
    private const string Shards = "[\"1\"]";
    private const string NoAddress = "none";

    private static readonly string[] EndpointTypes = ["internal-ip", "internal-fqdn", "external-ip", "external-fqdn", NoAddress];

    private readonly Dictionary<Session, Listener> _listeners = [];
    private long _sequence;
    private long _moveSequence;

    public Command Definition => RaftCommand.Define(Name, -3, RaftCommand.AnyTime, Set) with
    {
        Summary = "Enable or disable push notifications before this node transfers leadership or shuts down",
        Group = CommandGroup.Connection,
        Arguments = "(ON | OFF) [MOVING-ENDPOINT-TYPE type]",
        Difference = "This is a Redis Enterprise command. It is available only when raft.enabled is yes.",
    };

    /// <summary>Gets whether any client that was sent a MOVING notification is still connected.</summary>
    public bool HasMovingClient => _listeners.Values.Any(listener => listener.IsMoving);

    private IEnumerable<Listener> Reachable =>
        _listeners.Values.Where(listener => listener.Session is { Version: RespVersion.Resp3, ClosesAfterReply: false });

    public bool Has(Session session) => _listeners.ContainsKey(session);

    public void Forget(Session session) => _listeners.Remove(session);

    public void SendFailingOver(long milliseconds) =>
        Send(NestedReply.Push("FAILING_OVER", NextSequence(), ToSeconds(milliseconds), Shards));

    public void SendFailedOver() => Send(NestedReply.Push("FAILED_OVER", NextSequence(), Shards));

    /// <summary>
    /// Starts a new round of MOVING notifications. They all share one sequence number, so that a connection pool handles the move only
    /// once.
    /// </summary>
    public void BeginMove()
    {
        _moveSequence = NextSequence();
        foreach (var listener in _listeners.Values)
        {
            listener.IsMoving = false;
        }
    }

    /// <summary>Sends a MOVING notification to each client that can act on it and hasn't received it yet.</summary>
    public void SendMoving(Member leader, long milliseconds, bool isStopping)
    {
        // Send MOVING without an address only on shutdown, because the client reconnects to its configured address, which may be this node.
        // Skip IPv6 addresses, which some clients can't parse. Also skip clients that discover the master through INFO, because they are
        // already connected to the leader.
        var moving = Reachable.Where(listener => !listener.IsMoving && !RaftSession.Get(listener.Session).UsesRoleDiscovery
            && (listener.WantsAddress ? !leader.Client.Host.Contains(':') : isStopping));
        foreach (var listener in moving)
        {
            listener.IsMoving = true;
            var address = listener.WantsAddress ? group.GetAddress(leader, listener.Session.Socket.IsEncrypted).Unbracketed : null;
            outputs.GetWriter(listener.Session).Write(NestedReply.Push("MOVING", _moveSequence, ToSeconds(milliseconds), address));
        }
    }

    private static long ToSeconds(long milliseconds) => (long)Math.Ceiling(TimeSpan.FromMilliseconds(milliseconds).TotalSeconds);

    /// <summary>
    /// Returns the next notification sequence number. Clients ignore numbers that they have already seen, so the number is based on the
    /// clock to keep it increasing across nodes and restarts.
    /// </summary>
    private long NextSequence() => _sequence = Math.Max(_sequence + 1, state.RealNow);

    private void Send(RespValue push)
    {
        foreach (var listener in Reachable)
        {
            outputs.GetWriter(listener.Session).Write(push);
        }
    }

    private void Set(CommandContext context)
    {
        var session = (Session)context.Client;
        var type = context.Count == 5 && context.Is(3, "MOVING-ENDPOINT-TYPE"u8)
            ? Array.Find(EndpointTypes, known => Ascii.EqualsIgnoreCase(context[4], known))
            : null;
        if (!(context.Is(2, "ON"u8) || context.Is(2, "OFF"u8)) || (context.Count > 3 && type is null))
        {
            context.Fail($"ERR usage: CLIENT MAINT_NOTIFICATIONS ON | OFF [moving-endpoint-type {string.Join('|', EndpointTypes)}]");
        }
        else if (context.Is(2, "OFF"u8))
        {
            Forget(session);
            context.Reply.WriteOk();
        }
        else if (session.Version != RespVersion.Resp3)
        {
            context.Fail("ERR CLIENT MAINT_NOTIFICATIONS requires RESP3: send HELLO 3 first"u8);
        }
        else
        {
            _listeners[session] = new Listener(session, WantsAddress: type != NoAddress);
            context.Reply.WriteOk();
        }
    }

    private sealed record Listener(Session Session, bool WantsAddress)
    {
        public bool IsMoving { get; set; }
    }
}
