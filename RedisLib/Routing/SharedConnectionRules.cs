namespace RedisLib.Routing;

/// <summary>Rejects commands that are unsafe on a shared connection because they change its state or block it.</summary>
internal static class SharedConnectionRules
{
    private const string ChangesConnection = "it changes the state of the shared connection";
    private const string Blocks = "it would block all callers that share the connection";

    /// <summary>Throws an exception if the command isn't allowed on a shared connection.</summary>
    /// <exception cref="ArgumentException">The command isn't allowed. The message suggests an alternative.</exception>
    public static void Check(RedisCommand command)
    {
        ArgumentNullException.ThrowIfNull(command);
        if (GetError(command) is { } error)
        {
            throw new ArgumentException(error, nameof(command));
        }
    }

    /// <summary>
    /// Returns an error message that explains why the command isn't allowed and suggests an alternative, or null if the command is allowed.
    /// </summary>
    public static string? GetError(RedisCommand command)
    {
        var reason = command.Name switch
        {
            "MULTI" or "EXEC" or "DISCARD" or "WATCH" or "UNWATCH" =>
                $"{ChangesConnection}. To run commands atomically, use ExecuteTransactionAsync or a script (EVAL)",
            "SELECT" or "AUTH" or "HELLO" or "RESET" or "QUIT" or "READONLY" or "READWRITE" or "ASKING" or "MONITOR"
                or "SUBSCRIBE" or "PSUBSCRIBE" or "SSUBSCRIBE" or "UNSUBSCRIBE" or "PUNSUBSCRIBE" or "SUNSUBSCRIBE"
                or "SYNC" or "PSYNC" or "REPLCONF" => ChangesConnection,
            "CLIENT" when HasWord(command, "REPLY", "TRACKING", "CACHING", "SETNAME", "NO-EVICT", "NO-TOUCH") => ChangesConnection,
            "BLPOP" or "BRPOP" or "BLMOVE" or "BRPOPLPUSH" or "BLMPOP" or "BZPOPMIN" or "BZPOPMAX" or "BZMPOP" or "WAIT" or "WAITAOF" =>
                Blocks,
            "XREAD" or "XREADGROUP" when HasWord(command, "BLOCK") => Blocks,
            _ => null,
        };
        return reason is null ? null : $"{command.Name} is not allowed because {reason}. To send it, use a dedicated NodeConnection.";
    }

    /// <summary>
    /// Returns whether the command's leading arguments contain any of the specified words. Only those arguments are checked because options
    /// precede keys.
    /// </summary>
    private static bool HasWord(RedisCommand command, params ReadOnlySpan<string> words)
    {
        const int MaxOptionArguments = 8;
        for (var index = 0; index < Math.Min(command.ArgumentCount, MaxOptionArguments); index++)
        {
            foreach (var word in words)
            {
                if (System.Text.Ascii.EqualsIgnoreCase(command.Argument(index), word))
                {
                    return true;
                }
            }

            if (command.Name == "CLIENT" || System.Text.Ascii.EqualsIgnoreCase(command.Argument(index), "STREAMS"))
            {
                break;
            }
        }

        return false;
    }
}
