using RedisLib.Resp;

namespace RedisLib.Telemetry;

/// <summary>Names commands and their outcomes for telemetry.</summary>
internal static class OperationNames
{
    /// <summary>
    /// A command's own name. Of several it is <c>PIPELINE</c>, or <c>MULTI</c> for a transaction, followed by the name of the commands when
    /// all have the same, as the conventions for Redis say.
    /// </summary>
    /// <param name="commands">The commands.</param>
    /// <param name="batchSize">The number of commands that have an effect of their own, which MULTI and EXEC have not.</param>
    public static string Of(ReadOnlySpan<RedisCommand> commands, out int batchSize)
    {
        var isTransaction = commands is [{ Name: "MULTI" }, .., { Name: "EXEC" }];
        var operations = isTransaction ? commands[1..^1] : commands;
        batchSize = operations.Length;
        if (commands.Length == 1)
        {
            return commands[0].Name;
        }

        var kind = isTransaction ? "MULTI" : "PIPELINE";
        foreach (var operation in operations)
        {
            if (operation.Name != operations[0].Name)
            {
                return kind;
            }
        }

        return operations.IsEmpty ? kind : $"{kind} {operations[0].Name}";
    }

    /// <summary>The code of the error reply, or of the first one among the replies to a batch; null when all went well.</summary>
    public static string? FirstErrorCode(RespValue reply)
    {
        if (reply.IsError)
        {
            return reply.ErrorCode;
        }

        if (reply.Type == RespType.Array)
        {
            foreach (var item in reply.AsArray())
            {
                if (item.IsError)
                {
                    return item.ErrorCode;
                }
            }
        }

        return null;
    }
}
