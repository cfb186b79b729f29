using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Features.Replication.Link;
using RaftNode.Server.Features.Replication.Shared;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Replica;

/// <summary>Refuses the commands that a replica does not serve. It is on while the server has a master.</summary>
internal sealed class ReplicaGuard(ReplicaSettings settings, MasterLink link) : Guard
{
    public override string? ProblemOf(Session session, Command command, in RespRequest request)
    {
        var isPopulate = command.Name == "debug" && Ascii.EqualsIgnoreCase(request[1], "POPULATE"u8);
        var flags = isPopulate ? CommandFlags.Write : Transaction.FlagsOf(session, command);

        // EXEC is allowed at any time, but the commands that it has queued may not be.
        var hasQueuedKeys = (flags & ~command.Flags & (CommandFlags.ReadOnly | CommandFlags.Write)) != CommandFlags.None;
        return ProblemOfScript(session, hasQueuedKeys ? flags & CommandFlags.Write : flags);
    }

    /// <summary>Returns the error for a command or script with some flags, or null. The master's own scripts are never refused.</summary>
    public override string? ProblemOfScript(Session session, CommandFlags flags)
    {
        if (session.IsOfLog)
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
