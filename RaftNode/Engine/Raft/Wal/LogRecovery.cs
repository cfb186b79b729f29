using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Recovery;
using RaftNode.Raft.Wal.Snapshots;
using RaftNode.Raft.Wal.Terms;
using RaftNode.Raft.Wal.Writing;

namespace RaftNode.Raft.Wal;

/// <summary>Opens the WAL at startup and recovers it after a crash, a power loss or disk corruption.</summary>
internal static class LogRecovery
{
    /// <summary>Opens an existing WAL, or creates a WAL for a new node.</summary>
    /// <remarks>
    /// A torn write at the end of the log is truncated. If synced data was lost, the log is truncated before the loss, and the loss is
    /// reported in <see cref="RecoveredLog.Damage"/> and <see cref="HardState.RepairTarget"/>.
    /// </remarks>
    /// <param name="disk">The node's data directory.</param>
    /// <param name="identity">
    /// The node's identity. For an existing node, it must match the result of <see cref="IdentityFile.Read"/>.
    /// </param>
    /// <param name="snapshot">The metadata of the latest valid snapshot on disk.</param>
    /// <param name="limits">The size limits of the WAL.</param>
    /// <param name="time">The time provider used to measure fsync latency.</param>
    /// <param name="bootstrap">
    /// The bootstrap state for a node in a new group, or null for a node that receives its log from a leader.
    /// </param>
    /// <exception cref="LogException">
    /// The node's persistent state can't be recovered, so the node must not participate in the group.
    /// </exception>
    /// <exception cref="DiskException">A disk operation failed. A retry may succeed.</exception>
    public static RecoveredLog Open(
        IDisk disk, LogIdentity identity, SnapshotMetadata snapshot, LogLimits limits, TimeProvider time, RecoveredState? bootstrap = null)
    {
        var isNew = IsNew(disk, identity);
        if (isNew)
        {
            Prepare(disk, identity);
        }
        else
        {
            // Sync the directory before creating any segment, because a crash may have left the directory entries of the identity and term
            // files unsynced.
            disk.SyncDirectory();
        }

        var terms = TermFile.Open(disk, identity);
        try
        {
            return Open(disk, identity, snapshot, limits, time, terms, isNew, bootstrap);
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
                : throw new LogException($"The directory belongs to {known}, but this is {identity}. Each node needs its own directory.");
        }

        var names = disk.List();
        var isUnfinished = names.Contains(IdentityFile.TemporaryName);
        return names.FirstOrDefault(name => SnapshotName.IsComplete(name) || (!isUnfinished && SegmentName.TryParse(name, out _)))
            is { } file
            ? throw new LogException(
                $"The directory contains '{file}' but no '{IdentityFile.Name}' file, so its owner can't be determined. "
                + "Delete the directory and join the Raft group as a new node.")
            : true;
    }

    /// <summary>Creates the files for a new node and deletes any segments left by an interrupted attempt.</summary>
    /// <remarks>
    /// The identity file keeps its temporary name until the initial log is written, so a directory that has an identity file is fully
    /// initialized.
    /// </remarks>
    private static void Prepare(IDisk disk, LogIdentity identity)
    {
        foreach (var name in disk.List().Where(name => SegmentName.TryParse(name, out _)))
        {
            disk.Delete(name);
        }

        IdentityFile.Prepare(disk, identity);
        TermFile.Create(disk, identity);
        disk.SyncDirectory();
    }

    private static RecoveredLog Open(
        IDisk disk,
        LogIdentity identity,
        SnapshotMetadata snapshot,
        LogLimits limits,
        TimeProvider time,
        TermFile terms,
        bool isNew,
        RecoveredState? bootstrap)
    {
        var scanned = LogScan.Run(disk, identity, terms.Mark, limits);
        var fit = SnapshotReconciliation.Compute(scanned, terms.HardState, snapshot.Position);
        if (fit.HardState != terms.HardState)
        {
            // Persist the repair target before truncating the log, because truncation destroys the evidence of the data loss.
            terms.Write(fit.HardState);
        }

        LogRepair.Run(disk, scanned);
        terms.WriteAllPages(fit.HardState, new SyncMarker(scanned.LastBatch, scanned.Index.Last));

        var log = new DurableLog(disk, identity, limits, terms, scanned, time);
        try
        {
            if (fit.IsReset)
            {
                log.Write([new LogWrite { Number = 0, Reset = snapshot.Position }]);
            }

            if (isNew)
            {
                if (bootstrap is not null)
                {
                    log.Write([new LogWrite { Number = 0, Entries = bootstrap.Entries, HardState = bootstrap.HardState }]);
                    log.Mark();
                }

                IdentityFile.Commit(disk);
            }

            var reader = new LogReader(disk, identity, log.Index);
            var (outline, tail) = LogTail.Read(reader, snapshot.Position, log.Index.Last.Index, limits.RecoveredBytes);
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
