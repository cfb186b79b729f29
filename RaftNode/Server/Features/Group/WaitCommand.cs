using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Consensus;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Group;

/// <summary>
/// WAIT counts the other members that have a connection's last write on their disks.
/// https://redis.io/docs/latest/commands/wait/
/// </summary>
internal sealed class WaitCommand(GroupView group, GroupBlockedClients waits)
{
    public const string Name = ReplicationRows.WaitName;

    private static ReadOnlySpan<byte> NotHere => "ERR WAIT cannot be used with replica instances: only the leader tracks replication"u8;

    public IEnumerable<Command> Rows => [ReplicationRows.Wait(Wait)];

    private void Wait(CommandContext context)
    {
        if (!context.TryReadInteger(1, out var wanted) || !BlockingTimeout.TryReadMilliseconds(context, 2, out var deadline))
        {
            return;
        }

        if (group.Node is { Lead: not null } node)
        {
            var index = Math.Max(1, ProposeLastWrite((Session)context.Client, node));
            int Count() => node.Core.Progress.Count(other => other.Match >= index);
            if (Count() < wanted)
            {
                node.Core.HastenAll();
            }

            Answer(context, wanted, deadline, Count);
        }
        else
        {
            context.Fail(NotHere);
        }
    }

    private void Answer(CommandContext context, long wanted, long deadline, Func<int> count)
    {
        if (count() >= wanted || !context.MayBlock)
        {
            context.Reply.WriteInteger(count());
        }
        else
        {
            waits.Add(context, deadline, () => count() >= wanted, reply => reply.WriteInteger(count()));
        }
    }

    /// <summary>Returns an index at or after a client's last write, which is proposed first if need be.</summary>
    private static long ProposeLastWrite(Session session, GroupNode node)
    {
        if (session is { TellsOfData: false, IsHeld: false })
        {
            return session.Kept<AgreedEntry>().Index;
        }

        node.Lead!.TryProposeChanges();
        return node.Execution.Position.Index;
    }
}
