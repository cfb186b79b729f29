using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Features.Replication.Link;
using RaftNode.Server.Features.Replication.Shared;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Replica;

/// <summary>Rejects commands that a replica can't serve. The guard is enabled while the server has a master.</summary>
internal sealed class ReplicaGuard(ReplicaSettings settings, MasterLink link) : Guard
{
    public override string? Check(Session session, Command command, in RespRequest request)
    {
        var isPopulate = command.Name == "debug" && Ascii.EqualsIgnoreCase(request[1], "POPULATE"u8);
        var flags = isPopulate ? CommandFlags.Write : Transaction.GetFlags(session, command);

        // EXEC itself is always allowed, but the queued commands may not be.
        var hasQueuedKeys = (flags & ~command.Flags & (CommandFlags.ReadOnly | CommandFlags.Write)) != CommandFlags.None;
        return CheckScript(session, hasQueuedKeys ? flags & CommandFlags.Write : flags);
    }

    /// <summary>
    /// Returns the error for a command or script with the given flags, or null if it is allowed. Scripts replicated from the master are
    /// never rejected.
    /// </summary>
    public override string? CheckScript(Session session, CommandFlags flags)
    {
        if (session.IsReplay)
        {
            return null;
        }

        if (settings.IsReadOnly && flags.Has(CommandFlags.Write))
        {
            return "READONLY You can't write against a read only replica.";
        }

        if (link.Phase != LinkPhase.Streaming && !settings.ServesStaleData && !flags.Has(CommandFlags.Stale))
        {
            return "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.";
        }

        return link.Phase == LinkPhase.Loading && !flags.Has(CommandFlags.Loading)
            ? "LOADING Redis is loading the dataset in memory"
            : null;
    }
}
