using RaftNode.Commands;

namespace RaftNode.Server.Features.Persistence.AppendOnly;

/// <summary>Implements the BGREWRITEAOF command. See https://redis.io/docs/latest/commands/bgrewriteaof/</summary>
internal sealed class AofCommands(AppendOnlyLog log)
{
    public IEnumerable<Command> Definitions =>
    [
        new("bgrewriteaof", 1, CommandFlags.Admin | CommandFlags.NoScript | CommandFlags.NoAsyncLoading, KeySpecification.None, Rewrite)
        {
            Summary = "Asynchronously rewrite the append-only file", Since = "1.0.0", Complexity = "O(1) to start the process",
        },
    ];

    private void Rewrite(CommandContext context)
    {
        if (log.IsRewriting)
        {
            context.Fail("ERR Background append only file rewriting already in progress"u8);
        }
        else if (log.MustWaitToRewrite || context.IsInTransaction)
        {
            log.ScheduleRewrite();
            context.Reply.WriteSimpleString("Background append only file rewriting scheduled"u8);
        }
        else if (log.TryRewrite())
        {
            context.Reply.WriteSimpleString("Background append only file rewriting started"u8);
        }
        else
        {
            context.Fail("ERR Can't execute an AOF background rewriting. Please check the server logs for more information."u8);
        }
    }
}
