using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Persistence.Aof;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Persistence.AppendOnly;

/// <summary>Implements DEBUG LOADAOF, which reloads the dataset from the AOF so that tests can verify the file's contents.</summary>
internal sealed class DebugAofCommands(AppendOnlyLog log, ILogger logger)
{
    public IReadOnlyList<DebugSubcommand> Subcommands =>
    [
        new(
            "LOADAOF", 2, 2,
            ["LOADAOF", "    Flush the AOF buffers on disk and reload the AOF in memory. The server exits", "    if it cannot be loaded."],
            Load),
    ];

    private void Load(CommandContext context)
    {
        if (context.IsInTransaction)
        {
            // The changes made so far in this transaction haven't been written to the AOF yet.
            context.Fail(Errors.NotInTransaction);
            return;
        }

        // Replaying the AOF overwrites the command context, so save its state now and restore it afterward.
        var (command, request, client, reply) = (context.Command, context.Request.Copy(), context.Client, context.Reply);
        var isLoaded = TryLoad(context);
        context.Begin(command, request, client, reply);
        if (isLoaded)
        {
            logger.AofReloaded();
            reply.WriteOk();
        }
        else
        {
            context.Fail("ERR There is no AOF to load, or an AOF rewrite is in progress"u8);
        }
    }

    private bool TryLoad(CommandContext context)
    {
        try
        {
            return log.TryReload(context.ClearAll);
        }
        catch (IOException exception)
        {
            throw new AofException($"Error trying to load the AOF: {exception.Message}", exception);
        }
    }
}
