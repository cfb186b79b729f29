using System.Globalization;
using System.Text;
using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Store.Tables;
using RedisLib.Slots;
using static RaftNode.Commands.NestedReply;

namespace RaftNode.Server.Features.Raft.Discovery;

/// <summary>
/// Implements CLUSTER by presenting the Raft group as a single shard that owns all slots, with the leader as its master. See
/// https://redis.io/docs/latest/commands/cluster-slots/
/// </summary>
internal sealed class ClusterCommands(RaftView group, IReadOnlyList<Keyspace> databases)
{
    private const CommandFlags Flags = CommandFlags.Loading | CommandFlags.Stale;
    private const int LastSlot = HashSlot.Count - 1;

    private static readonly string[] HelpText =
    [
        "CLUSTER <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "COUNTKEYSINSLOT <slot>",
        "    Return the number of keys in <slot>.",
        "GETKEYSINSLOT <slot> <count>",
        "    Return key names stored by current node in a slot.",
        "INFO",
        "    Return information about the cluster.",
        "KEYSLOT <key>",
        "    Return the hash slot for <key>.",
        "MYID",
        "    Return the node id.",
        "NODES",
        "    Return cluster configuration seen by node. Output format:",
        "    <id> <ip:port> <flags> <master> <pings> <pongs> <epoch> <link> <slot> ...",
        "REPLICAS <node-id>",
        "    Return <node-id> replicas.",
        "SLOTS",
        "    Return information about slots range mappings. Each range is made of:",
        "    start, end, master and replicas IP addresses, ports and ids",
        "SHARDS",
        "    Return information about slot range mappings and the nodes associated with them.",
        "HELP",
        "    Prints this help.",
    ];

    public IEnumerable<Command> Definitions =>
    [
        new("cluster", -2, CommandFlags.None, KeySpecification.None, static _ => { })
        {
            Summary = "A container for Redis Cluster commands", Since = "3.0.0", Complexity = "Depends on subcommand.",
            Subcommands =
            [
                Define("countkeysinslot", 3, CountKeys) with
                {
                    Summary = "Return the number of local keys in the specified hash slot", Arguments = "slot:integer",
                    Complexity = "O(N) where N is the number of keys in the database",
                },
                Define("getkeysinslot", 4, GetKeys) with
                {
                    Summary = "Return local key names in the specified hash slot", Arguments = "slot:integer count:integer",
                    Complexity = "O(N) where N is the number of keys in the database", Tips = ["nondeterministic_output"],
                },
                Define("help", 2, static context => context.Reply.WriteHelp(HelpText)) with
                {
                    Summary = "Show helpful text about the different subcommands", Since = "5.0.0", Complexity = "O(1)", Flags = Flags,
                    Difference = "Lists only the supported subcommands.",
                },
                Define(
                    "info", 2, Info) with { Summary = "Provides info about Redis Cluster node state", Tips = ["nondeterministic_output"] },
                Define("keyslot", 3, KeySlot) with
                {
                    Summary = "Returns the hash slot of the specified key", Arguments = "key:string",
                    Complexity = "O(N) where N is the number of bytes in the key",
                },
                Define("myid", 2, MyId) with { Summary = "Return the node id" },
                Define("nodes", 2, Nodes) with { Summary = "Get Cluster config for the node", Tips = ["nondeterministic_output"] },
                Define("replicas", 3, Replicas) with
                {
                    Summary = "List replica nodes of the specified master node", Arguments = "node-id", Since = "5.0.0",
                    Flags = CommandFlags.Admin | CommandFlags.Stale, Tips = ["nondeterministic_output"],
                },
                Define("shards", 2, Shards) with
                {
                    Summary = "Get array of cluster slots to node mappings", Since = "7.0.0", Tips = ["nondeterministic_output"],
                },
                Define("slaves", 3, Replicas) with
                {
                    Summary = "List replica nodes of the specified master node", Arguments = "node-id",
                    Flags = CommandFlags.Admin | CommandFlags.Stale, Tips = ["nondeterministic_output"],
                },
                Define(
                    "slots", 2, Slots) with { Summary = "Get array of Cluster slot to node mappings", Tips = ["nondeterministic_output"] },
            ],
        },
        new("readonly", 1, Flags | CommandFlags.Fast, KeySpecification.None, ReadOnly)
        {
            Summary = "Enables read queries for a connection to a cluster replica node", Since = "3.0.0", Complexity = "O(1)",
            Categories = AclCategories.Connection,
        },
        new("readwrite", 1, Flags | CommandFlags.Fast, KeySpecification.None, ReadOnly)
        {
            Summary = "Disables read queries for a connection to a cluster replica node", Since = "3.0.0", Complexity = "O(1)",
            Categories = AclCategories.Connection,
        },
    ];

    private Command Define(string name, int arity, CommandHandler method) =>
        new($"cluster|{name}", arity, CommandFlags.Stale, KeySpecification.None, context => Run(context, method))
        {
            Summary = "", Since = "3.0.0", Complexity = "O(N) where N is the number of nodes in the Raft group",
        };

    private void Run(CommandContext context, CommandHandler method)
    {
        if (group.IsEnabled)
        {
            method(context);
        }
        else
        {
            context.Fail("ERR This instance has cluster support disabled"u8);
        }
    }

    private void ReadOnly(CommandContext context) => Run(context, static context => context.Reply.WriteOk());

    private void MyId(CommandContext context) => context.Reply.WriteBulkString(group.FormatNodeId(group.Id));

    private void KeySlot(CommandContext context) => context.Reply.WriteInteger(HashSlot.Of(context[2]));

    /// <summary>
    /// Returns database 0, the only database in cluster mode. The leader's keys may be uncommitted, so the reply is held like the reply to
    /// any other read.
    /// </summary>
    private Keyspace ReadDatabase(CommandContext context)
    {
        ((Session)context.Client).RevealsData = true;
        return databases[0];
    }

    private void CountKeys(CommandContext context)
    {
        if (context.TryReadInteger(2, out var slot) && slot is >= 0 and < HashSlot.Count)
        {
            var count = 0L;
            Blocks.ForEach(ReadDatabase(context).Keys.Scan, block => count += HashSlot.Of(new Entry(block).Key) == slot ? 1 : 0);
            context.Reply.WriteInteger(count);
        }
        else if (!context.HasFailed)
        {
            context.Fail("ERR Invalid slot"u8);
        }
    }

    private void GetKeys(CommandContext context)
    {
        if (!context.TryReadInteger(2, out var slot) || !context.TryReadInteger(3, out var count))
        {
            return;
        }

        if (slot is < 0 or >= HashSlot.Count || count < 0)
        {
            context.Fail("ERR Invalid slot or number of keys"u8);
            return;
        }

        var keys = new List<byte[]>();
        Blocks.ForEach(ReadDatabase(context).Keys.Scan, block =>
        {
            var key = new Entry(block).Key;
            if (keys.Count < count && HashSlot.Of(key) == slot)
            {
                keys.Add(key.ToArray());
            }
        });
        context.Reply.Write(List([.. keys]));
    }

    private void Info(CommandContext context)
    {
        var isOk = group.Master is not null;
        var slots = isOk ? HashSlot.Count : 0;
        context.Reply.WriteVerbatimString(Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"""
            txt:cluster_state:{(isOk ? "ok" : "fail")}
            cluster_slots_assigned:{HashSlot.Count}
            cluster_slots_ok:{slots}
            cluster_slots_pfail:0
            cluster_slots_fail:{HashSlot.Count - slots}
            cluster_known_nodes:{group.Members.Members.Length}
            cluster_size:1
            cluster_current_epoch:{group.Term}
            cluster_my_epoch:{group.Term}
            cluster_stats_messages_sent:0
            cluster_stats_messages_received:0

            """).ReplaceLineEndings("\r\n")));
    }

    private void Nodes(CommandContext context)
    {
        var lines = group.Members.Members.Select(member => FormatNodeLine(member) + "\n");
        context.Reply.WriteVerbatimString(Encoding.ASCII.GetBytes("txt:" + string.Concat(lines)));
    }

    private void Replicas(CommandContext context)
    {
        var id = Encoding.UTF8.GetString(context[2]);
        if (!group.Members.Members.Any(member => group.FormatNodeId(member.Id) == id))
        {
            context.Fail($"ERR Unknown node {Errors.Quote(context[2])}");
        }
        else if (group.Master is not { } master || group.FormatNodeId(master.Id) != id)
        {
            context.Fail("ERR The specified node is not a master"u8);
        }
        else
        {
            context.Reply.Write(List([.. group.Replicas.Select(FormatNodeLine)]));
        }
    }

    private string FormatNodeLine(Member member)
    {
        var isMaster = member.Id == group.Master?.Id;
        var masterId = !isMaster && group.Master is { } master ? group.FormatNodeId(master.Id) : "-";
        var flags = (member.Id == group.Id ? "myself," : "") + (isMaster ? "master" : "slave");
        var link = group.IsConnected(member.Id) ? "connected" : "disconnected";
        return $"{group.FormatNodeId(member.Id)} {group.GetAddress(member).Unbracketed}@{member.Peer.Port} "
            + $"{flags} {masterId} 0 0 {group.Term} "
            + (isMaster ? $"{link} 0-{LastSlot}" : link);
    }

    private void Slots(CommandContext context) => context.Reply.Write(
        group.Master is { } master
            ? List(List([0, LastSlot, DescribeSlotsNode(master), .. group.Replicas.Select(DescribeSlotsNode)]))
            : List());

    private NestedReply DescribeSlotsNode(Member member) =>
        List(member.Client.Host, group.GetAddress(member).Port, group.FormatNodeId(member.Id), List());

    private void Shards(CommandContext context) =>
        context.Reply.Write(List(Map(("slots", List(0, LastSlot)), ("nodes", List(group.Members.Members.Select(DescribeShardsNode))))));

    private NestedReply DescribeShardsNode(Member member)
    {
        // Report both fields over TLS, because some clients read "port" and others read "tls-port".
        var port = group.GetAddress(member).Port;
        (string, NestedReply)[] ports = group.IsCallerEncrypted ? [("port", port), ("tls-port", port)] : [("port", port)];
        return Map(
        [
            ("id", group.FormatNodeId(member.Id)),
            .. ports,
            ("ip", member.Client.Host),
            ("endpoint", member.Client.Host),
            ("role", member.Id == group.Master?.Id ? "master" : "replica"),
            ("replication-offset", member.Id == group.Id ? group.CommitIndex : group.GetMatchIndex(member.Id)),
            ("health", group.IsConnected(member.Id) ? "online" : "fail"),
        ]);
    }
}
