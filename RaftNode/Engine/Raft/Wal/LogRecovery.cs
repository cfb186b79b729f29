using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Recovery;
using RaftNode.Raft.Wal.Snapshots;
using RaftNode.Raft.Wal.Terms;
using RaftNode.Raft.Wal.Writing;

namespace RaftNode.Raft.Wal;

/// <summary>Opens the log of a member at its start, as a kill, a loss of power or a damaged disk left it.</summary>
internal static class LogRecovery
{
    /// <summary>
    /// Opens the log, or creates that of a new member. A tail torn by a power loss is cut off. A loss of synced data is reported in
    /// <see cref="RecoveredLog.Damage"/> and as <see cref="HardState.MustReach"/>, and the log then ends before the loss.
    /// </summary>
    /// <param name="disk">The member's folder.</param>
    /// <param name="identity">The identity of the member; for one that is not new, as <see cref="IdentityFile.Read"/> says.</param>
    /// <param name="snapshot">The content of the latest snapshot on the disk that is intact.</param>
    /// <param name="limits">The limits of the log.</param>
    /// <param name="time">Measures how long the disk is waited for.</param>
    /// <param name="founding">The state with which the log of a new member begins; null for one that is sent all of it.</param>
    /// <exception cref="LogException">The member must not take part: it cannot know what it has promised.</exception>
    /// <exception cref="DiskException">The disk fails; another attempt may succeed.</exception>
    public static RecoveredLog Open(
        IDisk disk, LogIdentity identity, SnapshotContent snapshot, LogLimits limits, TimeProvider time, RecoveredState? founding = null)
    {
        var isNew = IsNew(disk, identity);
        if (isNew)
        {
            Prepare(disk, identity);
        }
        else
        {
            // A killed process may have left these names unsynced, and no segment may be on the disk without them.
            disk.SyncFolder();
        }

        var terms = TermFile.Open(disk, identity);
        try
        {
            return Open(disk, identity, snapshot, limits, time, terms, isNew, founding);
        }
        catch
        {
            terms.Dispose();
            throw;
        }
    }

    private static bool IsNew(IDisk disk, LogIdentity identity)
    {
        if (IdentityFile.Read(disk) is { } known)
        {
            return known == identity
                ? false
                : throw new LogException($"The folder belongs to {known}, and this is {identity}. Give each member a folder of its own.");
        }

        var names = disk.List();
        var isUnfinished = names.Contains(IdentityFile.TemporaryName);
        return names.FirstOrDefault(name => SnapshotName.IsComplete(name) || (!isUnfinished && SegmentName.TryParse(name, out _)))
            is { } file
            ? throw new LogException(
                $"The folder has the file {file}, but no file {IdentityFile.Name} that says whose. "
                + "Remove the folder, and join the cluster as a new member.")
            : true;
    }

    /// <summary>
    /// The identity file is renamed into place last, when the log has its initial content. So a folder with it has all that a member needs,
    /// unless that was lost later. Until then the member is unannounced, and the leftovers of an attempt are removed.
    /// </summary>
    private static void Prepare(IDisk disk, LogIdentity identity)
    {
        foreach (var name in disk.List().Where(name => SegmentName.TryParse(name, out _)))
        {
            disk.Delete(name);
        }

        IdentityFile.Prepare(disk, identity);
        TermFile.Create(disk, identity);
        disk.SyncFolder();
    }

    private static RecoveredLog Open(
        IDisk disk,
        LogIdentity identity,
        SnapshotContent snapshot,
        LogLimits limits,
        TimeProvider time,
        TermFile terms,
        bool isNew,
        RecoveredState? founding)
    {
        var scanned = LogScan.Run(disk, identity, terms.Mark, limits);
        var fit = SnapshotFit.Of(scanned, terms.HardState, snapshot.Position);
        if (fit.HardState != terms.HardState)
        {
            // This comes before the evidence is cut off.
            terms.Write(fit.HardState);
        }

        LogRepair.Run(disk, scanned);
        terms.Settle(fit.HardState, new DurableMark(scanned.LastBatch, scanned.Places.Last));

        var log = new DurableLog(disk, identity, limits, terms, scanned, time);
        try
        {
            if (fit.IsReset)
            {
                log.Write([new LogWrite { Number = 0, Reset = snapshot.Position }]);
            }

            if (isNew)
            {
                if (founding is not null)
                {
                    log.Write([new LogWrite { Number = 0, Entries = founding.Entries, HardState = founding.HardState }]);
                    log.Mark();
                }

                IdentityFile.PutInPlace(disk);
            }

            var reader = new LogReader(disk, identity, log.Places);
            var (outline, tail) = LogTail.Read(reader, snapshot.Position, log.Places.Last.Index, limits.RecoveredBytes);
            var state = new RecoveredState(log.HardState, snapshot, snapshot.Position, tail) { Outline = outline };
            return new RecoveredLog(log) { State = state, Damage = fit.Damage, Reader = reader };
        }
        catch
        {
            log.Dispose();
            throw;
        }
    }
}
