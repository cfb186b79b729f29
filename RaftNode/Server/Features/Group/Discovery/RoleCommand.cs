using RaftNode.Commands;
using RaftNode.Raft.Membership;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Group.Discovery;

/// <summary>ROLE: the leader of a group is its master, the others are replicas of it. https://redis.io/docs/latest/commands/role/</summary>
internal sealed class RoleCommand(GroupView group)
{
    public IEnumerable<Command> Rows => [ReplicationRows.Role(Answer)];

    private void Answer(CommandContext context)
    {
        if (group.IsReplica)
        {
            AnswerReplica(context.Reply);
        }
        else
        {
            AnswerMaster(context.Reply);
        }
    }

    private void AnswerMaster(RespWriter reply)
    {
        reply.WriteArrayHeader(3);
        reply.WriteBulkString("master");
        reply.WriteInteger(group.CommitIndex);
        var replicas = group.Replicas.ToArray();
        reply.WriteArrayHeader(replicas.Length);
        foreach (var replica in replicas)
        {
            reply.WriteArrayHeader(3);
            reply.WriteBulkString(replica.Client.Host);
            reply.WriteBulkInteger(group.AddressOf(replica).Port);
            reply.WriteBulkInteger(group.MatchOf(replica.Id));
        }
    }

    private void AnswerReplica(RespWriter reply)
    {
        var address = group.MasterAddress ?? new HostAndPort("", 0);
        reply.WriteArrayHeader(5);
        reply.WriteBulkString("slave");
        reply.WriteBulkString(address.Host);
        reply.WriteInteger(address.Port);
        reply.WriteBulkString(group.Master is null ? "connect" : "connected");
        reply.WriteInteger(group.CommitIndex);
    }
}
