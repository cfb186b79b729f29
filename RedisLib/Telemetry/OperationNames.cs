using RedisLib.Resp;

namespace RedisLib.Telemetry;

/// <summary>Provides the operation names and error codes that are reported in telemetry.</summary>
internal static class OperationNames
{
    /// <summary>
    /// Returns the operation name according to the OpenTelemetry conventions for Redis. A single command uses its own name. A batch uses
    /// <c>PIPELINE</c> or <c>MULTI</c>, followed by the command name if all commands have the same name.
    /// </summary>
    /// <param name="commands">The commands in the operation.</param>
    /// <param name="batchSize">The number of commands, excluding <c>MULTI</c> and <c>EXEC</c>.</param>
    public static string GetName(ReadOnlySpan<RedisCommand> commands, out int batchSize)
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

    /// <summary>Returns the error prefix of an error reply or of the first error in an array reply, or null if there is no error.</summary>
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
