using System.Text;
using RaftNode.Backups.Copying;
using RaftNode.Backups.Layout;
using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Backup;

/// <summary>
/// Implements RAFT.BACKUP, which waits until the backup contains all acknowledged writes and then returns the latest restorable time.
/// </summary>
internal sealed class BackupCommand(ServerContext server, GroupBackup backup)
{
    /// <summary>
    /// The maximum time to wait for the backup, in milliseconds. The first snapshot can take longer, and a hung mount may never respond.
    /// </summary>
    private const long Patience = 60_000;

    private const CommandFlags Flags =
        CommandFlags.Admin | CommandFlags.NoScript | CommandFlags.NoMulti | CommandFlags.Loading | CommandFlags.Stale;

    private readonly List<(Session Session, BlockedRequest Request, Func<bool> IsOver)> _waits = [];

    public Command Row => new("raft.backup", 1, Flags, KeySpecification.None, Run)
    {
        Summary = "Back up immediately and return the latest restorable point in time", Since = "7.0.0", Complexity = "O(1)",
        Difference = "This command is specific to RaftNode. It is available only when raft.enabled is yes.",
    };

    /// <summary>Unblocks and replies to the clients whose backup has completed or failed.</summary>
    public void Answer() => _waits.RemoveAll(wait => !ReferenceEquals(wait.Session.Blocked, wait.Request)
        || (wait.IsOver() && server.Blocked.TryUnblock(wait.Session, withError: false)));

    private void Run(CommandContext context)
    {
        if (!backup.IsOn)
        {
            context.Fail("ERR backup is not configured: start the nodes with raft.backup set"u8);
            return;
        }

        var (session, lifecycle) = ((Session)context.Client, server.Services.Group.Lifecycle);
        backup.FollowLead();
        if (backup.Term is { } term)
        {
            Await(context, session, term);
        }
        else if (lifecycle.Node?.Core is { } core && core.Leader != core.Id && core.Members.Find(core.Leader) is { } leader)
        {
            var address = lifecycle.ClientAddressOf(leader, session.Socket.IsEncrypted);
            context.Fail($"MOVED 0 {address.Host}:{address.Port}");
        }
        else
        {
            context.Fail("CLUSTERDOWN backups run on the leader, and no leader is currently available"u8);
        }
    }

    private void Await(CommandContext context, Session session, BackupTerm term)
    {
        var moment = context.Now;
        term.Want(moment);
        backup.Alarm.At = moment;
        context.Block(moment + Patience, reply =>
        {
            if (term.Reaches(moment))
            {
                reply.WriteBulkString(Moment.Text(term.Reach!.Value));
                return;
            }

            ReadOnlySpan<byte> error = Encoding.UTF8.GetBytes(backup.Term != term
                ? "ERR this node is no longer the leader: retry on the new leader"
                : $"ERR {term.Obstacle ?? "the backup is still in progress: see INFO backup"}");
            context.ErrorCounts.Add(error);
            reply.WriteError(error);
        });
        _waits.Add((session, session.Blocked!, IsOver));

        bool IsOver() => backup.Term != term || (term.Reaches(moment) && term.IsVerifiedSince(moment)) || term.Obstacle is not null;
    }
}
