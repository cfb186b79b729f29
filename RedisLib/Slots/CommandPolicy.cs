using System.Text;
using RedisLib.Resp;

namespace RedisLib.Slots;

/// <summary>The ways to make one reply of those of several nodes.</summary>
internal enum ReplyCombination
{
    /// <summary>The reply of any: all have to succeed.</summary>
    AllSucceeded,

    /// <summary>The reply of one that succeeded, if any has.</summary>
    OneSucceeded,

    /// <summary>The sum of the numbers.</summary>
    Sum,

    /// <summary>The logical AND of lists of truth values.</summary>
    LogicalAnd,

    /// <summary>One list with the items of all lists.</summary>
    Concatenation,

    /// <summary>The reply of one that has found something, if any has.</summary>
    AnyFound,

    /// <summary>Nothing: the cursor of one node means nothing to another.</summary>
    None,
}

/// <summary>
/// The nodes that run a command which concerns more of a cluster than the node of a key, and the way in which their replies become one.
/// Servers say it themselves in the tips of COMMAND (REQUEST_POLICY, RESPONSE_POLICY), those older than Redis 7 do not. The report of a
/// node about itself (INFO, MEMORY STATS) is a whole answer of any one, and so is the reply to PING.
/// </summary>
/// <param name="IncludesReplicas">Whether all nodes run it, or only the masters.</param>
/// <param name="Combination">The way in which the replies become one.</param>
internal sealed record CommandPolicy(bool IncludesReplicas, ReplyCombination Combination)
{
    /// <summary>The policy of a command, or null when one node runs it.</summary>
    public static CommandPolicy? Of(RedisCommand command) => command.Name switch
    {
        "FLUSHALL" or "FLUSHDB" => Masters(ReplyCombination.AllSucceeded),
        "DBSIZE" => Masters(ReplyCombination.Sum),
        "KEYS" => Masters(ReplyCombination.Concatenation),
        "RANDOMKEY" => Masters(ReplyCombination.AnyFound),
        "SCAN" => Masters(ReplyCombination.None),
        "ACL" or "CONFIG" or "FUNCTION" or "LATENCY" or "MEMORY" or "SCRIPT" or "SLOWLOG" when command.ArgumentCount > 0 =>
            OfSubcommand($"{command.Name} {Encoding.UTF8.GetString(command.Argument(0)).ToUpperInvariant()}"),
        _ => null,
    };

    /// <summary>Makes one reply of those of all nodes.</summary>
    /// <param name="replies">At least one. Errors are among them only where one success is enough.</param>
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

    private static CommandPolicy? OfSubcommand(string command) => command switch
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
