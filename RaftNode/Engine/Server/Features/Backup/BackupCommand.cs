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
internal sealed class BackupCommand(ServerContext server, RaftBackup backup)
{
    /// <summary>
    /// The maximum time to wait for the backup, in milliseconds. The first snapshot can take longer, and a hung mount may never respond.
    /// </summary>
    private const long WaitTimeout = 60_000;

    private const CommandFlags Flags =
        CommandFlags.Admin | CommandFlags.NoScript | CommandFlags.NoMulti | CommandFlags.Loading | CommandFlags.Stale;

    private readonly List<(Session Session, BlockedRequest Request, Func<bool> IsDone)> _waits = [];

    public Command Definition => new("raft.backup", 1, Flags, KeySpecification.None, Run)
    {
        Summary = "Back up immediately and return the latest restorable point in time", Since = "7.0.0", Complexity = "O(1)",
        Difference = "This command is specific to RaftNode. It is available only when raft.enabled is yes.",
    };

    /// <summary>Unblocks and replies to the clients whose backup has completed or failed.</summary>
    public void UnblockReady() => _waits.RemoveAll(wait => !ReferenceEquals(wait.Session.Blocked, wait.Request)
        || (wait.IsDone() && server.Blocked.TryUnblock(wait.Session, withError: false)));

    private void Run(CommandContext context)
    {
        if (!backup.IsEnabled)
        {
            context.Fail("ERR backup is not configured: start the nodes with raft.backup set"u8);
            return;
        }

        var (session, lifecycle) = ((Session)context.Client, server.Services.Raft.Lifecycle);
        backup.UpdateTerm();
        if (backup.Term is { } term)
        {
            Await(context, session, term);
        }
        else if (lifecycle.Node?.Core is { } core && core.Leader != core.Id && core.Members.Find(core.Leader) is { } leader)
        {
            var address = lifecycle.GetClientAddress(leader, session.Socket.IsEncrypted);
            context.Fail($"MOVED 0 {address.Host}:{address.Port}");
        }
        else
        {
            context.Fail("CLUSTERDOWN backups run on the leader, and no leader is currently available"u8);
        }
    }

    private void Await(CommandContext context, Session session, BackupTerm term)
    {
        var timestamp = context.Now;
        term.CatchUpTo(timestamp);
        backup.Alarm.DueAt = timestamp;
        context.Block(timestamp + WaitTimeout, reply =>
        {
            if (term.Covers(timestamp))
            {
                reply.WriteBulkString(IsoTimestamp.Format(term.LatestRestorableTime!.Value));
                return;
            }

            ReadOnlySpan<byte> error = Encoding.UTF8.GetBytes(backup.Term != term
                ? "ERR this node is no longer the leader: retry on the new leader"
                : $"ERR {term.BlockingError ?? "the backup is still in progress: see INFO backup"}");
            context.ErrorCounts.Add(error);
            reply.WriteError(error);
        });
        _waits.Add((session, session.Blocked!, IsDone));

        bool IsDone() =>
            backup.Term != term || (term.Covers(timestamp) && term.IsVerifiedSince(timestamp)) || term.BlockingError is not null;
    }
}
