using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Import;

/// <summary>Refuses writes while the group follows a master, and reads while it has only a part of a snapshot.</summary>
internal sealed class ImportGuard(ServerContext server, ImportRecord record, Func<bool> isStreaming) : Guard
{
    // Clients recognise these errors by Redis's words, before the colon.
    private const string ReadOnly = "READONLY You can't write against a read only replica.";
    private const string Loading = "LOADING Redis is loading the dataset in memory: the group has only a part of its master's snapshot";
    private const string NoLink = "NOMASTERLINK Can't SYNC while not connected with my master";

    public override string? ProblemOf(Session session, Command command, in RespRequest request)
    {
        // A follower may lag, so it judges only what it answers now. RAFT.ONCE is judged by its inner command, unless that ran before.
        if (session.IsOfLog || command.InnerAt > 0
            || server.Services.Dispatcher.Route is Route.Leader or Route.WaitForLeader or Route.WaitForReadIndex)
        {
            return null;
        }

        var flags = Transaction.FlagsOf(session, command);
        if (flags.Has(CommandFlags.Write) && server.Services.Group.Lifecycle.Node?.Lead is not null)
        {
            return ReadOnly;
        }

        if (flags.Has(CommandFlags.ReadOnly) && record.State.IsLoading)
        {
            return Loading;
        }

        return command.Name is "sync" or "psync" && !MayServeReplicas ? NoLink : null;
    }

    /// <summary>This also keeps a group from following itself under another name.</summary>
    private bool MayServeReplicas => isStreaming() || record.State is { IsLoading: false, Master.Port: 0 };
}
