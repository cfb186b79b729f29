using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Import;

/// <summary>
/// Rejects writes while the Raft group is importing from a master, and rejects reads while a snapshot is only partially loaded.
/// </summary>
internal sealed class ImportGuard(ServerContext server, ImportRecord record, Func<bool> isStreaming) : Guard
{
    // Clients recognize these errors by the standard Redis text at the start, so any details must come after it.
    private const string ReadOnly = "READONLY You can't write against a read only replica.";
    private const string Loading = "LOADING Redis is loading the dataset in memory: the master's snapshot is only partially loaded";
    private const string NoLink = "NOMASTERLINK Can't SYNC while not connected with my master";

    public override string? Check(Session session, Command command, in RespRequest request)
    {
        // A follower's state may be stale, so it checks only the commands that it is about to run itself. For RAFT.ONCE, the wrapped
        // command is checked instead, unless it has already been executed.
        if (session.IsReplay || command.InnerCommandIndex > 0
            || server.Services.Dispatcher.Route is Route.Leader or Route.WaitForLeader or Route.WaitForReadIndex)
        {
            return null;
        }

        var flags = Transaction.GetFlags(session, command);
        if (flags.Has(CommandFlags.Write) && server.Services.Raft.Lifecycle.Node?.Leadership is not null)
        {
            return ReadOnly;
        }

        if (flags.Has(CommandFlags.ReadOnly) && record.State.IsLoading)
        {
            return Loading;
        }

        return command.Name is "sync" or "psync" && !CanServeReplicas ? NoLink : null;
    }

    /// <summary>
    /// Gets whether the group can serve SYNC and PSYNC during an import. This check also prevents a group from replicating from itself
    /// through another address.
    /// </summary>
    private bool CanServeReplicas => isStreaming() || record.State is { IsLoading: false, Master.Port: 0 };
}
