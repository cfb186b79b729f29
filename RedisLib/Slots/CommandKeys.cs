using System.Buffers.Text;
using System.Text;

namespace RedisLib.Slots;

/// <summary>
/// Extracts the keys of a command so that it can be routed to the correct node. For unlisted commands, the first argument is assumed to be
/// the key.
/// </summary>
internal static class CommandKeys
{
    /// <summary>The slot value for a command without keys, which can run on any master.</summary>
    public const int NoSlot = -1;

    /// <summary>The slot value for a command whose keys belong to different hash slots.</summary>
    public const int CrossSlot = -2;

    private enum Layout
    {
        First,
        None,
        Second,
        All,
        EveryOther,
        FirstTwo,
        AllButLast,
        FromSecond,
        CountFirst,
        CountSecond,
        CountAndPairs,
        DestinationAndCount,
        AfterStreams,
    }

    /// <summary>
    /// Returns the hash slot of a command's keys, <see cref="NoSlot"/> if it has no keys, or <see cref="CrossSlot"/> if they are in
    /// different slots.
    /// </summary>
    public static int GetSlot(RedisCommand command)
    {
        var slot = NoSlot;
        foreach (var key in GetKeys(command))
        {
            var next = HashSlot.Of(key);
            if (slot != NoSlot && next != slot)
            {
                return CrossSlot;
            }

            slot = next;
        }

        return slot;
    }

    public static KeyEnumerator GetKeys(RedisCommand command) => GetLayout(command) switch
    {
        Layout.None => default,
        Layout.Second => new(command, 1, 1),
        Layout.All => new(command, 0, command.ArgumentCount),
        Layout.EveryOther => new(command, 0, command.ArgumentCount, step: 2),
        Layout.FirstTwo => new(command, 0, 2),
        Layout.AllButLast => new(command, 0, command.ArgumentCount - 1),
        Layout.FromSecond => new(command, 1, command.ArgumentCount),
        Layout.CountFirst => new(command, 1, CountAt(command, 0)),
        Layout.CountSecond => new(command, 2, CountAt(command, 1)),
        Layout.CountAndPairs => new(command, 1, CountAt(command, 0), step: 2),
        Layout.DestinationAndCount => new(command, 0, 1 + CountAt(command, 1), gap: 1),
        Layout.AfterStreams => AfterStreams(command),
        _ => new(command, 0, 1),
    };

    private static Layout GetLayout(RedisCommand command) => command.Name switch
    {
        "ACL" or "ASKING" or "AUTH" or "BGREWRITEAOF" or "BGSAVE" or "CLIENT" or "CLUSTER" or "COMMAND" or "CONFIG" or "DBSIZE" or "DISCARD"
            or "ECHO" or "EXEC" or "FLUSHALL" or "FLUSHDB" or "FUNCTION" or "HELLO" or "INFO" or "KEYS" or "LASTSAVE" or "LATENCY"
            or "LOLWUT" or "MODULE" or "MULTI" or "PING" or "PUBLISH" or "PUBSUB" or "QUIT" or "RANDOMKEY" or "READONLY" or "READWRITE"
            or "RESET" or "ROLE" or "SAVE" or "SCAN" or "SCRIPT" or "SELECT" or "SHUTDOWN" or "SLOWLOG" or "SWAPDB" or "TIME" or "UNWATCH"
            or "WAIT" or "WAITAOF" => Layout.None,
        "OBJECT" or "XGROUP" or "XINFO" or "MEMORY" or "DEBUG" or "PFDEBUG" => Layout.Second,
        "DEL" or "EXISTS" or "MGET" or "PFCOUNT" or "PFMERGE" or "SDIFF" or "SDIFFSTORE" or "SINTER" or "SINTERSTORE" or "SUNION"
            or "SUNIONSTORE" or "TOUCH" or "UNLINK" or "WATCH" => Layout.All,
        "MSET" or "MSETNX" => Layout.EveryOther,
        "MSETEX" => Layout.CountAndPairs,
        "BLMOVE" or "BRPOPLPUSH" or "COPY" or "GEOSEARCHSTORE" or "LCS" or "LMOVE" or "RENAME" or "RENAMENX" or "RPOPLPUSH" or "SMOVE"
            or "ZRANGESTORE" => Layout.FirstTwo,
        "BLPOP" or "BRPOP" or "BZPOPMAX" or "BZPOPMIN" => Layout.AllButLast,
        "BITOP" => Layout.FromSecond,
        "LMPOP" or "SINTERCARD" or "ZDIFF" or "ZINTER" or "ZINTERCARD" or "ZMPOP" or "ZUNION" => Layout.CountFirst,
        "BLMPOP" or "BZMPOP" or "EVAL" or "EVALSHA" or "EVALSHA_RO" or "EVAL_RO" or "FCALL" or "FCALL_RO" => Layout.CountSecond,
        "ZDIFFSTORE" or "ZINTERSTORE" or "ZUNIONSTORE" => Layout.DestinationAndCount,
        "XREAD" or "XREADGROUP" => Layout.AfterStreams,
        _ => Layout.First,
    };

    /// <summary>
    /// Parses the <c>numkeys</c> argument at the specified index. Returns 0 if it isn't a number, leaving the server to reject the command.
    /// </summary>
    private static int CountAt(RedisCommand command, int index) =>
        index < command.ArgumentCount && Utf8Parser.TryParse(command.Argument(index), out int count, out _)
            ? Math.Clamp(count, 0, command.ArgumentCount)
            : 0;

    /// <summary>Returns the keys of XREAD or XREADGROUP, which are the first half of the arguments after STREAMS.</summary>
    private static KeyEnumerator AfterStreams(RedisCommand command)
    {
        // Skip the GROUP clause of XREADGROUP, because the group or consumer could be named "streams".
        for (var i = command.Name == "XREADGROUP" ? 3 : 0; i < command.ArgumentCount; i++)
        {
            if (Ascii.EqualsIgnoreCase(command.Argument(i), "STREAMS"u8))
            {
                return new(command, i + 1, (command.ArgumentCount - i - 1) / 2);
            }
        }

        return default;
    }
}
