using RaftNode.Commands;
using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Snapshots;

namespace RaftNode.Server.Features.Raft.Administration;

/// <summary>Implements the commands for inspecting and maintaining a running Raft group.</summary>
internal sealed class OperatorCommands(
    RaftView group, RaftHostSettings settings, GracefulTransfer transfer, RaftBlockedClients waits, RaftInfoSection info)
{
    public IEnumerable<Command> Definitions =>
    [
        RaftCommand.DefineRedisRaft("raft.info", 1, Info) with
        {
            // Clients use this command to find the leader, so it isn't restricted to administrators.
            Flags = RaftCommand.AnyTime | CommandFlags.NoMulti | CommandFlags.SkipMonitor, Categories = AclCategories.Connection,
            Summary = "Return this node's view of the Raft group, with the same fields as INFO raft",
        },
        RaftCommand.DefineRedisRaft("raft.snapshot", 1, Snapshot) with { Summary = "Take a snapshot and compact the log" },
        RaftCommand.DefineRedisRaft("raft.transfer_leader", -1, Transfer) with
        {
            Summary = "Transfer leadership to the specified node, or to the most up-to-date voter", Arguments = "[id]",
        },
        RaftCommand.Define("raft.debug", -2, RaftCommand.Admin | CommandFlags.Protected, Debug) with
        {
            Summary = "Simulate a network partition from the specified nodes (CUTOFF id...), or end the partition (CUTOFF)",
            Arguments = "CUTOFF [id:integer...]",
        },
    ];

    private void Info(CommandContext context) =>
        context.Reply.WriteBulkString(string.Concat(info.Lines().Select(line => $"{line.Name}:{line.Value}\r\n")));

    private void Snapshot(CommandContext context)
    {
        if (group.Node is { Snapshots: var snapshots })
        {
            waits.Await(context, snapshots.Request, static _ => "OK");
        }
        else
        {
            context.Fail(group.Phase is RaftPhase.None or RaftPhase.Joining ? group.NoGroupError : SnapshotManager.DiskUnavailableError);
        }
    }

    private void Transfer(CommandContext context)
    {
        var target = 0L;
        if (!group.IsServing)
        {
            context.Fail("ERR not leader"u8);
        }
        else if (context.Count == 1 || context.TryReadAtLeast(1, 0, "ERR invalid target node id"u8, out target))
        {
            Transfer(context, (ulong)target);
        }
    }

    private void Transfer(CommandContext context, ulong target)
    {
        if (target == group.Id || (target != 0 && !group.Members.IsVoter(target)))
        {
            var reason = target == group.Id ? "this node is already the leader" : "no voter has this id, see RAFT.INFO";
            context.Fail($"ERR invalid node id: {reason}");
            return;
        }

        waits.Await(
            context,
            done => transfer.Begin(target, done),
            waited => group.HasReadyMaster ? "OK" : waited >= settings.LeaderlessMilliseconds ? GracefulTransfer.TimedOut : null);
    }

    private void Debug(CommandContext context)
    {
        if (!context.Is(1, "CUTOFF"u8))
        {
            context.Fail("ERR usage: RAFT.DEBUG CUTOFF [id...]"u8);
            return;
        }

        var ids = new HashSet<ulong>();
        for (var i = 2; i < context.Count; i++)
        {
            if (!context.TryReadNodeId(i, out var id))
            {
                return;
            }

            ids.Add(id);
        }

        if (group.Node is { } node)
        {
            node.Inbox.CutOff = ids;
            context.Reply.WriteOk();
        }
        else
        {
            context.Fail(group.NoGroupError);
        }
    }
}
