using RaftNode.Commands;
using RaftNode.Persistence.Snapshots;

namespace RaftNode.Server.Features.Persistence.Snapshots;

/// <summary>Implements the SAVE, BGSAVE and LASTSAVE commands. See https://redis.io/docs/latest/commands/save/</summary>
internal sealed class SnapshotCommands(Saver saver, SnapshotRunner runner)
{
    private const CommandFlags Flags = CommandFlags.Admin | CommandFlags.NoScript | CommandFlags.NoAsyncLoading;

    private static ReadOnlySpan<byte> InProgress => "ERR Background save already in progress"u8;

    public IEnumerable<Command> Definitions =>
    [
        new("bgsave", -1, Flags, KeySpecification.None, SaveInBackground)
        {
            Summary = "Asynchronously save the dataset to disk", Since = "1.0.0",
            Complexity = "O(1) to start. The save is O(N) where N is the total number of keys, and runs between commands",
            Arguments = "[SCHEDULE]",
        },
        new("lastsave", 1, CommandFlags.Loading | CommandFlags.Stale | CommandFlags.Fast, KeySpecification.None,
            context => context.Reply.WriteInteger(saver.Status.LastSaveAt))
        {
            Summary = "Get the UNIX time stamp of the last successful save to disk", Since = "1.0.0", Complexity = "O(1)",
            Categories = AclCategories.Admin | AclCategories.Dangerous, Tips = ["nondeterministic_output"],
        },
        new("save", 1, Flags | CommandFlags.NoMulti, KeySpecification.None, Save)
        {
            Summary = "Synchronously save the dataset to disk", Since = "1.0.0", Complexity = "O(N) where N is the total number of keys",
        },
    ];

    private void Save(CommandContext context)
    {
        if (saver.IsSaving)
        {
            context.Fail(InProgress);
        }
        else if (saver.TrySave())
        {
            context.Reply.WriteOk();
        }
        else
        {
            context.Fail("ERR"u8);
        }
    }

    private void SaveInBackground(CommandContext context)
    {
        var isScheduled = context.Count == 2 && context.Is(1, "SCHEDULE"u8);
        var isTransaction = !context.MayBlock;
        if (context.Count > 1 && !isScheduled)
        {
            context.Fail(Errors.Syntax);
        }
        else if (saver.IsSaving)
        {
            context.Fail(InProgress);
        }
        else if (!runner.IsRunning && !isTransaction)
        {
            saver.StartBackgroundSave();
            context.Reply.WriteSimpleString("Background saving started"u8);
        }
        else if (isScheduled || isTransaction)
        {
            saver.Status.IsScheduled = true;
            context.Reply.WriteSimpleString("Background saving scheduled"u8);
        }
        else
        {
            context.Fail(
                "ERR Another child process is active (AOF?): can't BGSAVE right now. "u8
                + "Use BGSAVE SCHEDULE in order to schedule a BGSAVE whenever possible."u8);
        }
    }
}
