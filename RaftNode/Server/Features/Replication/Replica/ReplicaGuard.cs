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
        if (session.IsOfLog)
        {
            // A script of the master calls this command.
            return null;
        }

        var flags = Transaction.FlagsOf(session, command);
        var writes = flags.Has(CommandFlags.Write) || (command.Name == "debug" && Ascii.EqualsIgnoreCase(request[1], "POPULATE"u8));
        if (settings.IsReadOnly && writes)
        {
            return "READONLY You can't write against a read only replica.";
        }

        // EXEC is allowed at any time, but the commands that it has queued may not be.
        var usesKeys = (flags & ~command.Flags & (CommandFlags.ReadOnly | CommandFlags.Write)) != CommandFlags.None;
        if (link.Phase != LinkPhase.Streaming && !settings.ServesStaleData && (usesKeys || !flags.Has(CommandFlags.Stale)))
        {
            return "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.";
        }

        return link.Phase == LinkPhase.Loading && (usesKeys || !flags.Has(CommandFlags.Loading))
            ? "LOADING Redis is loading the dataset in memory"
            : null;
    }
}
