using System.Text;
using RedisLib.Resp;

namespace RedisLib.Slots;

/// <summary>Specifies how the replies from multiple nodes are combined into one reply.</summary>
internal enum ReplyCombination
{
    /// <summary>All nodes must succeed, and the first reply is returned.</summary>
    AllSucceeded,

    /// <summary>The first successful reply is returned, or an error if all nodes failed.</summary>
    OneSucceeded,

    /// <summary>The integer replies are summed.</summary>
    Sum,

    /// <summary>The replies are arrays of Boolean values that are combined with an element-wise logical AND.</summary>
    LogicalAnd,

    /// <summary>The array replies are concatenated.</summary>
    Concatenation,

    /// <summary>The first non-null reply is returned.</summary>
    AnyFound,

    /// <summary>The replies can't be combined. For example, a SCAN cursor is valid only on the node that returned it.</summary>
    None,
}

/// <summary>Describes which nodes run a cluster-wide command and how their replies are combined.</summary>
/// <remarks>
/// Redis 7 and later report this in the COMMAND tips (REQUEST_POLICY and RESPONSE_POLICY), but older servers don't. PING and commands that
/// describe a single node, such as INFO and MEMORY STATS, are sent to one node only.
/// </remarks>
/// <param name="IncludesReplicas">Whether the command runs on all nodes instead of only on masters.</param>
/// <param name="Combination">How the replies are combined.</param>
internal sealed record CommandPolicy(bool IncludesReplicas, ReplyCombination Combination)
{
    /// <summary>Returns the policy for a cluster-wide command, or null if the command runs on a single node.</summary>
    public static CommandPolicy? Find(RedisCommand command) => command.Name switch
    {
        "FLUSHALL" or "FLUSHDB" => Masters(ReplyCombination.AllSucceeded),
        "DBSIZE" => Masters(ReplyCombination.Sum),
        "KEYS" => Masters(ReplyCombination.Concatenation),
        "RANDOMKEY" => Masters(ReplyCombination.AnyFound),
        "SCAN" => Masters(ReplyCombination.None),
        "ACL" or "CONFIG" or "FUNCTION" or "LATENCY" or "MEMORY" or "SCRIPT" or "SLOWLOG" when command.ArgumentCount > 0 =>
            FindForSubcommand($"{command.Name} {Encoding.UTF8.GetString(command.Argument(0)).ToUpperInvariant()}"),
        _ => null,
    };

    /// <summary>Combines the replies from all nodes into a single reply.</summary>
    /// <param name="replies">One or more replies. They can include errors only if the policy requires just one node to succeed.</param>
    public RespValue Combine(IReadOnlyList<RespValue> replies) => Combination switch
    {
        ReplyCombination.OneSucceeded => replies.FirstOrDefault(reply => !reply.IsError, replies[0]),
        ReplyCombination.Sum => RespValue.Integer(replies.Sum(reply => reply.AsInt64())),
        ReplyCombination.LogicalAnd => RespValue.Aggregate(
            RespType.Array,
            [.. replies[0].AsArray().Select((_, index) => RespValue.Integer(replies.Min(reply => reply.AsArray()[index].AsInt64())))]),
        ReplyCombination.Concatenation => RespValue.Aggregate(RespType.Array, [.. replies.SelectMany(reply => reply.AsArray())]),
        ReplyCombination.AnyFound => replies.FirstOrDefault(reply => !reply.IsNull),
        _ => replies[0],
    };

    private static CommandPolicy? FindForSubcommand(string command) => command switch
    {
        "FUNCTION DELETE" or "FUNCTION FLUSH" or "FUNCTION LOAD" or "FUNCTION RESTORE" or "MEMORY PURGE" =>
            Masters(ReplyCombination.AllSucceeded),
        "FUNCTION KILL" or "SCRIPT KILL" => Masters(ReplyCombination.OneSucceeded),
        "SCRIPT EXISTS" => Masters(ReplyCombination.LogicalAnd),
        "ACL DELUSER" or "ACL LOAD" or "ACL SAVE" or "ACL SETUSER" or "CONFIG RESETSTAT" or "CONFIG REWRITE" or "CONFIG SET"
            or "SCRIPT FLUSH" or "SCRIPT LOAD" or "SLOWLOG RESET" => AllNodes(ReplyCombination.AllSucceeded),
        "LATENCY RESET" or "SLOWLOG LEN" => AllNodes(ReplyCombination.Sum),
        "SLOWLOG GET" => AllNodes(ReplyCombination.Concatenation),
        _ => null,
    };

    private static CommandPolicy Masters(ReplyCombination combination) => new(IncludesReplicas: false, combination);

    private static CommandPolicy AllNodes(ReplyCombination combination) => new(IncludesReplicas: true, combination);
}
