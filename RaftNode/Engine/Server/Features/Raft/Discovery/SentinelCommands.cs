using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RedisLib.Resp;
using static RaftNode.Commands.NestedReply;

namespace RaftNode.Server.Features.Raft.Discovery;

/// <summary>
/// Implements SENTINEL for clients that use Sentinel to discover the master. Every node reports the leader as the master, for any service
/// name. See https://redis.io/docs/latest/develop/reference/sentinel-clients/
/// </summary>
internal sealed class SentinelCommands(RaftView group, SentinelEvents events)
{
    public IEnumerable<Command> Definitions =>
    [
        new("sentinel", -2, CommandFlags.None, KeySpecification.None, static _ => { })
        {
            Summary = "A container for Sentinel commands", Since = "2.8.4", Complexity = "Depends on subcommand.",
            Subcommands =
            [
                Define("get-master-addr-by-name", 3, Address) with { Summary = "Get the address of the leader", Arguments = "name:string" },
                Define("master", 3, Master) with { Summary = "Show the state of the leader", Arguments = "name:string" },
                Define("masters", 2, Masters) with { Summary = "Show the state of the leader as a list of masters" },
                Define("replicas", 3, Replicas) with { Summary = "List the non-leader nodes as replicas", Arguments = "name:string" },
                Define("sentinels", 3, Sentinels) with
                {
                    Summary = "List the other nodes in the Raft group as Sentinel instances", Arguments = "name:string",
                },
                Define("slaves", 3, Replicas) with { Summary = "An alias for SENTINEL REPLICAS", Arguments = "name:string" },
            ],
        },
    ];

    private static Command Define(string name, int arity, CommandHandler method) => new(
        $"sentinel|{name}", arity, CommandFlags.Admin | CommandFlags.Loading | CommandFlags.Stale, KeySpecification.None, method)
    {
        Summary = "", Since = "2.8.4", Complexity = "O(N) where N is the number of nodes in the Raft group",
        Difference = "Every Raft node serves this command for any service name. It is available only when raft.enabled is yes.",
    };

    private void Address(CommandContext context)
    {
        events.RememberName(context[2]);
        context.Reply.Write(group.MasterAddress is var (host, port) ? List(host, $"{port}") : RespValue.NullArray);
    }

    private void Master(CommandContext context)
    {
        if (group.Master is { } master)
        {
            context.Reply.Write(DescribeMaster(master, events.RememberName(context[2])));
        }
        else
        {
            context.Fail("ERR No such master with that name"u8);
        }
    }

    private void Masters(CommandContext context) =>
        context.Reply.Write(group.Master is { } master ? List(events.ListedNames.Select(name => DescribeMaster(master, name))) : List());

    private void Replicas(CommandContext context) => context.Reply.Write(List(group.Replicas.Select(DescribeReplica)));

    private void Sentinels(CommandContext context) => context.Reply.Write(
        List(group.Members.Members.Where(one => one.Id != group.Id)
            .Select(one => DescribeNode(one, group.FormatNodeId(one.Id), "sentinel"))));

    private NestedReply DescribeMaster(Member master, string name) => DescribeNode(
        master, name, "master",
        ("config-epoch", $"{group.Term}"),
        ("num-slaves", $"{group.Members.Members.Length - 1}"),
        ("num-other-sentinels", $"{group.Members.Members.Length - 1}"),
        ("quorum", $"{group.Members.Quorum}"));

    private NestedReply DescribeReplica(Member replica) => DescribeNode(
        replica, group.GetAddress(replica).Unbracketed, "slave",
        ("master-link-status", group.IsConnected(replica.Id) ? "ok" : "err"),
        ("master-host", group.MasterAddress?.Host ?? "?"),
        ("master-port", $"{group.MasterAddress?.Port ?? 0}"),
        ("slave-priority", "100"),
        ("slave-repl-offset", $"{group.GetMatchIndex(replica.Id)}"));

    /// <summary>Returns the SENTINEL fields that describe a node. Numbers are sent as strings, as Sentinel does.</summary>
    private NestedReply DescribeNode(Member member, string name, string kind, params (string Name, NestedReply Value)[] more) => Map(
    [
        ("name", name),
        ("ip", member.Client.Host),
        ("port", $"{group.GetAddress(member).Port}"),
        ("runid", group.FormatNodeId(member.Id)),
        ("flags", group.IsConnected(member.Id) ? kind : $"{kind},disconnected"),
        .. more,
    ]);
}
