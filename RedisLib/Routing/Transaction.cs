using RedisLib.Resp;
using RedisLib.Slots;

namespace RedisLib.Routing;

/// <summary>Represents a list of commands that run atomically, wrapped in MULTI and EXEC.</summary>
internal sealed class Transaction
{
    /// <summary>The EXEC command, which runs the queued commands and returns their replies.</summary>
    public static readonly RedisCommand Execute = RedisCommand.Create("EXEC");

    private const string AbortReason = "EXECABORT Transaction discarded because of: ";

    private static readonly RedisCommand Begin = RedisCommand.Create("MULTI");

    /// <summary>Validates the commands and wraps them in MULTI and EXEC.</summary>
    /// <exception cref="ArgumentException">The list is empty, or a command isn't allowed on a shared connection.</exception>
    public Transaction(IReadOnlyList<RedisCommand> commands)
    {
        ArgumentNullException.ThrowIfNull(commands);
        ArgumentOutOfRangeException.ThrowIfZero(commands.Count, nameof(commands));
        Commands = new RedisCommand[commands.Count + 2];
        (Commands[0], Commands[^1]) = (Begin, Execute);
        for (var index = 0; index < commands.Count; index++)
        {
            SharedConnectionRules.Check(commands[index]);
            Commands[index + 1] = commands[index];
        }
    }

    /// <summary>Gets the commands to send, in order, including MULTI and EXEC.</summary>
    public RedisCommand[] Commands { get; }

    /// <summary>
    /// Returns the hash slot that all keys in the transaction share, or <see cref="CommandKeys.NoSlot"/> if there are no keys.
    /// </summary>
    /// <param name="getSlot">Returns the hash slot of a command's keys.</param>
    /// <exception cref="ArgumentException">The keys belong to different hash slots.</exception>
    public int GetSlot(Func<RedisCommand, int> getSlot)
    {
        var common = CommandKeys.NoSlot;
        for (var index = 1; index < Commands.Length - 1; index++)
        {
            if (getSlot(Commands[index]) is not CommandKeys.NoSlot and var slot)
            {
                common = common == CommandKeys.NoSlot || common == slot ? slot : CommandKeys.CrossSlot;
            }
        }

        return common != CommandKeys.CrossSlot
            ? common
            : throw new ArgumentException(
                "In a cluster, all keys in a transaction must be in the same hash slot. Use a hash tag, such as {user:7}:cart.");
    }

    /// <summary>Returns the result of the transaction: either the EXEC reply or the error that caused the transaction to fail.</summary>
    /// <param name="replies">One reply for each item in <see cref="Commands"/>.</param>
    public static RespValue GetResult(IReadOnlyList<RespValue> replies)
    {
        if (replies[0].IsError)
        {
            // MULTI was rejected, so the commands ran individually instead of atomically.
            return RespValue.Error($"{replies[0].AsString()} (MULTI was rejected, so the commands ran individually)");
        }

        var last = replies[^1];
        if (!last.IsError)
        {
            return last;
        }

        foreach (var reply in replies)
        {
            // EXECABORT only says that an earlier command was rejected, so return that command's error instead.
            if (reply.IsError && reply.ErrorCode != "EXECABORT")
            {
                return reply;
            }
        }

        var text = last.AsString();
        return text.StartsWith(AbortReason, StringComparison.Ordinal) ? RespValue.Error(text[AbortReason.Length..]) : last;
    }
}
