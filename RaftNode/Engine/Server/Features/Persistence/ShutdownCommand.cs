using RaftNode.Commands;
using RaftNode.Commands.Blocking;

namespace RaftNode.Server.Features.Persistence;

/// <summary>Implements the SHUTDOWN command. See https://redis.io/docs/latest/commands/shutdown/</summary>
internal sealed class ShutdownCommand(ServerShutdown shutdown)
{
    private const CommandFlags Flags =
        CommandFlags.Admin | CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale | CommandFlags.NoMulti
        | CommandFlags.AllowBusy;

    public IEnumerable<Command> Definitions =>
    [
        new("shutdown", -1, Flags, KeySpecification.None, Shutdown)
        {
            Summary = "Synchronously save the dataset to disk and then shut down the server", Since = "1.0.0",
            Complexity = "O(N) when saving, where N is the total number of keys. Otherwise O(1)",
            Arguments = "[NOSAVE | SAVE] [NOW] [FORCE] [ABORT]",
        },
    ];

    private void Shutdown(CommandContext context)
    {
        bool? saves = null;
        var (isForced, isNow, isAborted) = (false, false, false);
        for (var i = 1; i < context.Count; i++)
        {
            if (saves != true && context.Is(i, "NOSAVE"u8))
            {
                saves = false;
            }
            else if (saves != false && context.Is(i, "SAVE"u8))
            {
                saves = true;
            }
            else if (context.Is(i, "NOW"u8))
            {
                isNow = true;
            }
            else if (context.Is(i, "FORCE"u8))
            {
                isForced = true;
            }
            else if (context.Is(i, "ABORT"u8))
            {
                isAborted = true;
            }
            else
            {
                context.Fail(Errors.Syntax);
                return;
            }
        }

        if (!isAborted)
        {
            Start(context, saves, isForced, isNow);
        }
        else if (isNow || isForced || saves is not null)
        {
            context.Fail(Errors.Syntax);
        }
        else
        {
            Abort(context);
        }
    }

    private void Start(CommandContext context, bool? saves, bool isForced, bool isNow)
    {
        if (!isNow && shutdown.TryAwaitReplicas(saves, isForced))
        {
            context.Block(BlockingTimeout.Never, static reply => reply.WriteError(ServerShutdown.FailedError));
        }
        else if ((isNow || !shutdown.TryStartHandoff()) && !shutdown.TryShutDown(saves, isForced))
        {
            context.Fail(ServerShutdown.FailedError);
        }
    }

    private void Abort(CommandContext context)
    {
        if (shutdown.TryAbort())
        {
            context.Reply.WriteOk();
        }
        else
        {
            context.Fail("ERR No shutdown in progress."u8);
        }
    }
}
