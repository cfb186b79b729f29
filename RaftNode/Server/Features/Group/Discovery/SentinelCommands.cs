using System.Globalization;
using RaftNode.Commands;
using RaftNode.Raft.Membership;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Group.Discovery;

/// <summary>
/// SENTINEL, for clients that find their master that way: each member of a group knows the leader, whatever the group is called there.
/// https://redis.io/docs/latest/develop/reference/sentinel-clients/
/// </summary>
internal sealed class SentinelCommands(GroupView group, SentinelEvents events)
{
    public IEnumerable<Command> Rows =>
    [
        new("sentinel", -2, CommandFlags.None, KeySpecification.None, static _ => { })
        {
            Summary = "A container for Sentinel commands", Since = "2.8.4", Complexity = "depends on the subcommand",
            Subcommands =
            [
                Row("get-master-addr-by-name", 3, Address) with { Summary = "Get the address of the leader", Arguments = "name:string" },
                Row("master", 3, Master) with { Summary = "Show what is known of the leader", Arguments = "name:string" },
                Row("masters", 2, Masters) with { Summary = "Show what is known of the leader, as of the only master" },
                Row("replicas", 3, Replicas) with { Summary = "Show the other members of the group", Arguments = "name:string" },
                Row("sentinels", 3, Sentinels) with
                {
                    Summary = "Show the other members of the group, as sentinels: each of them knows the leader", Arguments = "name:string",
                },
                Row("slaves", 3, Replicas) with { Summary = "As SENTINEL REPLICAS", Arguments = "name:string" },
            ],
        },
    ];

    private static Command Row(string name, int arity, CommandMethod method) => new(
        $"sentinel|{name}", arity, CommandFlags.Admin | CommandFlags.Loading | CommandFlags.Stale, KeySpecification.None, method)
    {
        Summary = "", Since = "2.8.4", Complexity = "O(N) of the members",
        Difference = "is served by a member of a Raft group, under whatever name it is asked for; it is unknown unless raft.enabled is yes",
    };

    private void Address(CommandContext context)
    {
        events.Know(context[2]);
        if (group.Master is not { } master)
        {
            context.Reply.WriteNullArray();
            return;
        }

        context.Reply.WriteArrayHeader(2);
        context.Reply.WriteBulkString(master.Client.Host);
        context.Reply.WriteBulkInteger(group.AddressOf(master).Port);
    }

    private void Master(CommandContext context)
    {
        if (group.Master is { } master)
        {
            WriteMaster(context.Reply, master, events.Know(context[2]));
        }
        else
        {
            context.Fail("ERR No such master with that name"u8);
        }
    }

    private void Masters(CommandContext context)
    {
        context.Reply.WriteArrayHeader(group.Master is null ? 0 : 1);
        if (group.Master is { } master)
        {
            WriteMaster(context.Reply, master, SentinelEvents.UsualName);
        }
    }

    private void Replicas(CommandContext context)
    {
        var replicas = group.Replicas.ToArray();
        context.Reply.WriteArrayHeader(replicas.Length);
        foreach (var replica in replicas)
        {
            WriteFields(context.Reply, replica, GroupAddress.Text(group.AddressOf(replica)), "slave", [
                ("master-link-status", group.IsConnected(replica.Id) ? "ok" : "err"),
                ("master-host", group.MasterAddress?.Host ?? "?"),
                ("master-port", Number(group.MasterAddress?.Port ?? 0)),
                ("slave-priority", "100"),
                ("slave-repl-offset", Number(group.MatchOf(replica.Id))),
            ]);
        }
    }

    private void Sentinels(CommandContext context)
    {
        var others = group.Members.Members.Where(member => member.Id != group.Id).ToArray();
        context.Reply.WriteArrayHeader(others.Length);
        foreach (var other in others)
        {
            WriteFields(context.Reply, other, group.NodeIdOf(other.Id), "sentinel", []);
        }
    }

    private void WriteMaster(RespWriter reply, Member master, string name) => WriteFields(reply, master, name, "master", [
        ("config-epoch", Number(group.Term)),
        ("num-slaves", Number(group.Members.Members.Length - 1)),
        ("num-other-sentinels", Number(group.Members.Members.Length - 1)),
        ("quorum", Number(group.Members.Quorum)),
    ]);

    private void WriteFields(RespWriter reply, Member member, string name, string kind, IReadOnlyList<(string Name, string Value)> more)
    {
        var isConnected = group.IsConnected(member.Id);
        (string Name, string Value)[] fields =
        [
            ("name", name),
            ("ip", member.Client.Host),
            ("port", Number(group.AddressOf(member).Port)),
            ("runid", group.NodeIdOf(member.Id)),
            ("flags", isConnected ? kind : $"{kind},disconnected"),
            .. more,
        ];
        reply.WriteMapHeader(fields.Length);
        foreach (var (field, value) in fields)
        {
            reply.WriteBulkString(field);
            reply.WriteBulkString(value);
        }
    }

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);
}
