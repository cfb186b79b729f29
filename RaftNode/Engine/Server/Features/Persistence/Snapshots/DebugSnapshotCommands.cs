using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Persistence.Rdb;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Persistence.Snapshots;

/// <summary>Implements DEBUG RELOAD, which saves and reloads the RDB file so that tests can verify that the data round-trips.</summary>
internal sealed class DebugSnapshotCommands(Saver saver, ILogger log)
{
    private const int FirstOption = 2;

    public IReadOnlyList<DebugSubcommand> Subcommands =>
    [
        new(
            "RELOAD", 2, int.MaxValue,
            [
                "RELOAD [option ...]",
                "    Save the RDB on disk and reload it back to memory. Valid <option> values:",
                "    * MERGE: conflicting keys will be loaded from RDB.",
                "    * NOFLUSH: the existing database will not be removed before load, but",
                "      conflicting keys cause an error that leaves the database empty.",
                "    * NOSAVE: the database will be loaded from an existing RDB file. The AOF is",
                "      not updated.",
                "    Examples:",
                "    * DEBUG RELOAD: verify that the server is able to persist, flush and reload",
                "      the database.",
                "    * DEBUG RELOAD NOSAVE: replace the current database with the contents of an",
                "      existing RDB file.",
                "    * DEBUG RELOAD NOSAVE NOFLUSH MERGE: add the contents of an existing RDB",
                "      file to the database.",
            ],
            Reload),
    ];

    private void Reload(CommandContext context)
    {
        var (replaces, clears, saves) = (false, true, true);
        for (var i = FirstOption; i < context.Count; i++)
        {
            if (context.Is(i, "MERGE"u8))
            {
                replaces = true;
            }
            else if (context.Is(i, "NOFLUSH"u8))
            {
                clears = false;
            }
            else if (context.Is(i, "NOSAVE"u8))
            {
                saves = false;
            }
            else
            {
                context.Fail("ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE options."u8);
                return;
            }
        }

        if (saves && !saver.TrySave())
        {
            context.Fail("ERR"u8);
            return;
        }

        if (clears)
        {
            context.ClearAll();
        }

        Load(context, replaces);
    }

    private void Load(CommandContext context, bool replaces)
    {
        try
        {
            if (saver.Load(replaces))
            {
                log.Reloaded();
                context.Reply.WriteOk();
                return;
            }

            log.ReloadFailed("the RDB file does not exist");
        }
        catch (Exception exception) when (exception is RdbException or IOException)
        {
            log.ReloadFailed(exception.Message);
        }

        context.Fail("ERR Error trying to load the RDB dump"u8);
    }
}
