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
internal sealed class WaitCommand(RaftView group, RaftBlockedClients waits)
{
    public const string Name = ReplicationDefinitions.WaitName;

    public IEnumerable<Command> Definitions => [ReplicationDefinitions.Wait(Wait), WaitAofRequest.Define(WaitAof)];

    private void Wait(CommandContext context)
    {
        if (context.TryReadInteger(1, out var replicas) && BlockingTimeout.TryReadMilliseconds(context, 2, out var deadline))
        {
            var request = new WaitAofRequest(NeedsLocal: false, replicas, deadline);
            Wait(context, request, static (reply, synced) => reply.WriteInteger(synced.Replicas));
        }
    }

    private void WaitAof(CommandContext context, WaitAofRequest request) => Wait(context, request, WaitAofRequest.Reply);

    private void Wait(CommandContext context, WaitAofRequest request, Action<RespWriter, (bool Local, int Replicas)> writeReply)
    {
        if (group.Node is not { Leadership: not null } node)
        {
            var name = context.Command.Name.ToUpperInvariant();
            context.Fail($"ERR {name} cannot be used with replica instances: only the leader tracks replication");
            return;
        }

        var index = Math.Max(1, ProposeLastWrite((Session)context.Client, node));
        if (Synced().Replicas < request.Replicas)
        {
            node.Core.ExpediteReplication();
        }

        if (request.IsMetBy(Synced()) || !context.MayBlock)
        {
            writeReply(context.Reply, Synced());
        }
        else
        {
            waits.Add(context, request.Deadline, () => request.IsMetBy(Synced()), reply => writeReply(reply, Synced()));
        }

        (bool Local, int Replicas) Synced() => (node.Core.PersistedIndex >= index, node.Core.Progress.Count(other => other.Match >= index));
    }

    /// <summary>Returns a log index at or after the client's last write, proposing that write first if necessary.</summary>
    private static long ProposeLastWrite(Session session, RaftHost node)
    {
        if (session is { RevealsData: false, IsHeld: false })
        {
            return session.GetState<CommittedPosition>().Index;
        }

        node.Leadership!.TryProposeChanges();
        return node.Execution.Position.Index;
    }
}
