using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Raft.Host;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft;

/// <summary>
/// Implements WAIT and WAITAOF, which count the other nodes that have persisted the connection's last write. See
/// https://redis.io/docs/latest/commands/wait/
/// </summary>
internal sealed class WaitCommand(GroupView group, GroupBlockedClients waits)
{
    public const string Name = ReplicationRows.WaitName;

    public IEnumerable<Command> Rows => [ReplicationRows.Wait(Wait), WaitAofRequest.Row(WaitAof)];

    private void Wait(CommandContext context)
    {
        if (context.TryReadInteger(1, out var wanted) && BlockingTimeout.TryReadMilliseconds(context, 2, out var deadline))
        {
            var request = new WaitAofRequest(NeedsLocal: false, wanted, deadline);
            Wait(context, request, static (reply, synced) => reply.WriteInteger(synced.Replicas));
        }
    }

    private void WaitAof(CommandContext context, WaitAofRequest request) => Wait(context, request, WaitAofRequest.Reply);

    private void Wait(CommandContext context, WaitAofRequest request, Action<RespWriter, (bool Local, int Replicas)> answer)
    {
        if (group.Node is not { Lead: not null } node)
        {
            var name = context.Command.Name.ToUpperInvariant();
            context.Fail($"ERR {name} cannot be used with replica instances: only the leader tracks replication");
            return;
        }

        var index = Math.Max(1, ProposeLastWrite((Session)context.Client, node));
        if (Synced().Replicas < request.Replicas)
        {
            node.Core.HastenAll();
        }

        if (request.IsMetBy(Synced()) || !context.MayBlock)
        {
            answer(context.Reply, Synced());
        }
        else
        {
            waits.Add(context, request.Deadline, () => request.IsMetBy(Synced()), reply => answer(reply, Synced()));
        }

        (bool Local, int Replicas) Synced() => (node.Core.PersistedIndex >= index, node.Core.Progress.Count(other => other.Match >= index));
    }

    /// <summary>Returns a log index at or after the client's last write, proposing that write first if necessary.</summary>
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
