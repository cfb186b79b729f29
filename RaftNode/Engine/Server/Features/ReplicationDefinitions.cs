using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RedisLib.Resp;
using static RaftNode.Commands.NestedReply;

namespace RaftNode.Server.Features;

/// <summary>Defines the replication commands that are available both in a Raft group and in master-replica replication.</summary>
internal static class ReplicationDefinitions
{
    public const string WaitName = "wait";

    public static Command Wait(CommandHandler method) => new(WaitName, 3, CommandFlags.NoScript, KeySpecification.None, method)
    {
        Summary = "Wait for the synchronous replication of all the write commands sent in the context of the current connection",
        Since = "3.0.0",
        Complexity = "O(1)",
        Arguments = "numreplicas:integer timeout:integer",
        Categories = AclCategories.Connection, Tips = ["request_policy:all_shards", "response_policy:agg_min"],
        Difference = "In a Raft group, a node is counted once it has persisted the write to disk.",
    };

    /// <summary>Defines the ROLE command. Its reply is built with <see cref="MasterRole"/> or <see cref="ReplicaRole"/>.</summary>
    public static Command Role(Func<RespValue> role) => new(
        "role", 1, CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale | CommandFlags.Fast, KeySpecification.None,
        context => context.Reply.Write(role()))
    {
        Summary = "Return the role of the instance in the context of replication", Since = "2.8.12", Complexity = "O(1)",
        Categories = AclCategories.Admin | AclCategories.Dangerous,
    };

    public static RespValue MasterRole(long offset, IEnumerable<(string Host, long Port, long Offset)> replicas) =>
        List("master", offset, List(replicas.Select(replica => List(replica.Host, $"{replica.Port}", $"{replica.Offset}"))));

    public static RespValue ReplicaRole(HostAndPort master, string link, long offset) =>
        List("slave", master.Host, master.Port, link, offset);
}
