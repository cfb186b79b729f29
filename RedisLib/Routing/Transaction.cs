using RedisLib.Resp;
using RedisLib.Slots;

namespace RedisLib.Routing;

/// <summary>Commands that a server runs as one: MULTI, them, EXEC.</summary>
internal sealed class Transaction
{
    /// <summary>The command that runs the others, and has the reply to all.</summary>
    public static readonly RedisCommand Execute = RedisCommand.Create("EXEC");

    private const string AbortReason = "EXECABORT Transaction discarded because of: ";

    private static readonly RedisCommand Begin = RedisCommand.Create("MULTI");

    /// <summary>Checks the commands.</summary>
    /// <exception cref="ArgumentException">There is none, or one has no place on a connection that all callers share.</exception>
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

    /// <summary>All that is sent, in its order.</summary>
    public RedisCommand[] Commands { get; }

    /// <summary>The one slot of all keys, or <see cref="CommandKeys.NoSlot"/>.</summary>
    /// <param name="slotOf">Tells the slot of a command's keys.</param>
    /// <exception cref="ArgumentException">The keys are of several slots, which have different masters.</exception>
    public int SlotOf(Func<RedisCommand, int> slotOf)
    {
        var common = CommandKeys.NoSlot;
        for (var index = 1; index < Commands.Length - 1; index++)
        {
            if (slotOf(Commands[index]) is not CommandKeys.NoSlot and var slot)
            {
                common = common == CommandKeys.NoSlot || common == slot ? slot : CommandKeys.CrossSlot;
            }
        }

        return common != CommandKeys.CrossSlot
            ? common
            : throw new ArgumentException(
                "The keys of a transaction are of one slot in a cluster: give them a hash tag, as in {user:7}:cart.");
    }

    /// <summary>The reply to all: that of EXEC, or the refusal for which the server has run none of them.</summary>
    /// <param name="replies">One reply for each of <see cref="Commands"/>.</param>
    public static RespValue ReplyOf(IReadOnlyList<RespValue> replies)
    {
        if (replies[0].IsError)
        {
            // Without MULTI the commands have run one by one.
            return RespValue.Error($"{replies[0].AsString()} (MULTI was refused, so that the commands ran one by one)");
        }

        var last = replies[^1];
        if (!last.IsError)
        {
            return last;
        }

        foreach (var reply in replies)
        {
            // EXEC only reports that an earlier command was refused.
            if (reply.IsError && reply.ErrorCode != "EXECABORT")
            {
                return reply;
            }
        }

        var text = last.AsString();
        return text.StartsWith(AbortReason, StringComparison.Ordinal) ? RespValue.Error(text[AbortReason.Length..]) : last;
    }
}
