using RaftNode.Commands;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Transactions;

/// <summary>Implements MULTI, EXEC, DISCARD, WATCH and UNWATCH. See https://redis.io/docs/latest/develop/interact/transactions/</summary>
/// <param name="watched">The keys that clients are watching.</param>
/// <param name="server">The server whose dispatcher executes the queued commands.</param>
internal sealed class TransactionCommands(WatchedKeys watched, ServerContext server)
{
    private const CommandFlags Flags = CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Fast | CommandFlags.NoQueue;

    public IEnumerable<Command> Definitions =>
    [
        new(Transaction.DiscardName, 1, Flags | CommandFlags.Stale | CommandFlags.AllowBusy, KeySpecification.None, Discard)
        {
            Summary = "Discard all commands issued after MULTI", Since = "2.0.0",
            Complexity = "O(N) where N is the number of queued commands",
        },
        new(
            Transaction.ExecName, 1,
            CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale | CommandFlags.SkipSlowlog | CommandFlags.NoQueue,
            KeySpecification.None, Exec)
        {
            Summary = "Execute all commands issued after MULTI", Since = "1.2.0", Complexity = "Depends on the commands in the transaction",
        },
        new("multi", 1, Flags | CommandFlags.Stale | CommandFlags.AllowBusy, KeySpecification.None, Multi)
        {
            Summary = "Mark the start of a transaction block", Since = "1.2.0", Complexity = "O(1)",
            Difference = "Queued commands count toward `client-query-buffer-limit`. Redis 7.0 doesn't limit the queue.",
        },
        new("unwatch", 1, CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale | CommandFlags.Fast | CommandFlags.AllowBusy,
            KeySpecification.None, Unwatch)
        {
            Summary = "Forget about all watched keys", Since = "2.2.0", Complexity = "O(1)",
        },
        new("watch", -2, Flags | CommandFlags.Stale | CommandFlags.AllowBusy, KeySpecification.All.WithUse(KeyUse.ReadOnly), Watch)
        {
            Summary = "Watch the given keys to determine execution of the MULTI/EXEC block", Since = "2.2.0",
            Complexity = "O(1) for every key",
            Arguments = "key...",
        },
    ];

    private static void Multi(CommandContext context)
    {
        var session = (Session)context.Client;
        if (session.Transaction is not null)
        {
            context.Fail("ERR MULTI calls can not be nested"u8);
            return;
        }

        session.Transaction = new Transaction();
        context.Reply.WriteOk();
    }

    private static void Discard(CommandContext context)
    {
        var session = (Session)context.Client;
        if (session.Transaction is null)
        {
            context.Fail("ERR DISCARD without MULTI"u8);
            return;
        }

        session.EndTransaction();
        context.Reply.WriteOk();
    }

    private void Exec(CommandContext context)
    {
        var session = (Session)context.Client;
        if (session.Transaction is not { } transaction)
        {
            context.Fail("ERR EXEC without MULTI"u8);
            return;
        }

        var hasChanged = session.GetState<KeyWatch>().IsBroken || watched.HasExpired(session, context.Databases);
        session.EndTransaction();
        if (hasChanged && !transaction.HasFailed)
        {
            context.Reply.WriteNullArray();
        }
        else
        {
            server.Services.Dispatcher.Execute(session, transaction, context.Reply);
        }
    }

    private void Watch(CommandContext context)
    {
        var session = (Session)context.Client;
        if (session.Transaction is not null)
        {
            context.Fail("ERR WATCH inside MULTI is not allowed"u8);
            return;
        }

        for (var i = 1; i < context.Count && !session.GetState<KeyWatch>().IsBroken; i++)
        {
            watched.Watch(session, context.Database, context[i]);
        }

        // Treat WATCH as a read. It detects only later changes, so a subsequent read on another Raft node must see all earlier changes.
        session.RevealsData = true;
        context.Reply.WriteOk();
    }

    private static void Unwatch(CommandContext context)
    {
        ((Session)context.Client).GetState<KeyWatch>().End();
        context.Reply.WriteOk();
    }
}
