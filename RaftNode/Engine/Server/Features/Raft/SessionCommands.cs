using RaftNode.Commands;
using RaftNode.Server.Features.Raft.Proxying;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft;

/// <summary>Implements RAFT.READS and RAFT.PROXY, which control how a connection's requests are routed.</summary>
internal sealed class SessionCommands(RaftView group)
{
    private const long MaxMilliseconds = long.MaxValue / TimeSpan.TicksPerMillisecond;

    public IEnumerable<Command> Definitions =>
    [
        RaftCommand.Define("raft.reads", -2, RaftCommand.AnyTime | CommandFlags.AnyUser | CommandFlags.Fast, SetReads) with
        {
            Summary = "Set the read consistency of this connection, which determines the nodes that can serve its reads",
            Arguments = "(LINEARIZABLE | LEASE | FOLLOWER | STALE milliseconds:integer)",
        },
        RaftCommand.Define(
            "raft.proxy", 2, RaftCommand.AnyTime | CommandFlags.AnyUser | CommandFlags.Fast | CommandFlags.NoMulti, SetForwarding) with
        {
            Summary = "Set whether a follower forwards this connection's requests to the leader (YES), "
                + "forwards them at most one more hop (ONCE), or replies with a redirect (NO)",
            Arguments = "(YES | ONCE | NO)",
        },
    ];

    private static void SetReads(CommandContext context)
    {
        ReadMode? mode = context.Is(1, "LINEARIZABLE"u8) ? ReadMode.Linearizable
            : context.Is(1, "LEASE"u8) ? ReadMode.Lease
            : context.Is(1, "FOLLOWER"u8) ? ReadMode.Follower
            : context.Is(1, "STALE"u8) ? ReadMode.Stale
            : null;
        var milliseconds = 0L;
        if (mode is not { } chosen || context.Count != (chosen == ReadMode.Stale ? 3 : 2))
        {
            context.Fail("ERR usage: RAFT.READS LINEARIZABLE | LEASE | FOLLOWER | STALE milliseconds"u8);
        }
        else if (chosen != ReadMode.Stale || context.TryReadAtLeast(2, 1, "ERR invalid milliseconds"u8, out milliseconds))
        {
            var session = (Session)context.Client;
            session.Reads = chosen;
            RaftSession.Get(session).MaxStaleness = TimeSpan.FromMilliseconds(Math.Min(milliseconds, MaxMilliseconds));
            context.Reply.WriteOk();
        }
    }

    private void SetForwarding(CommandContext context)
    {
        Forwarding? forwarding = context.Is(1, "YES"u8) ? Forwarding.Yes
            : context.Is(1, "ONCE"u8) ? Forwarding.Once
            : context.Is(1, "NO"u8) ? Forwarding.No
            : null;
        if (forwarding is not { } chosen)
        {
            context.Fail("ERR usage: RAFT.PROXY YES | ONCE | NO"u8);
            return;
        }

        var session = (Session)context.Client;
        RaftSession.Get(session).Forwarding = chosen;

        // A forwarded client may have written over an earlier connection and then send WAIT over this one, so make WAIT cover all entries
        // so far.
        session.GetState<CommittedPosition>().Index = group.Node?.Execution.Position.Index ?? 0;
        context.Reply.WriteOk();
    }
}
