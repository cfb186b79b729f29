using System.Security.Cryptography;
using RaftNode.Backups.Layout;
using RaftNode.Persistence.Files;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Snapshots;

namespace RaftNode.Backups.Restoring;

/// <summary>
/// Creates the Raft directory for the only node of a restored group. The directory is written under a temporary name and renamed when it is
/// complete.
/// </summary>
internal sealed class RestoredFolder : IDisposable
{
    private readonly string _folder;
    private readonly FolderDisk _disk;

    /// <summary>Creates the temporary directory, deleting any files left by an interrupted restore.</summary>
    /// <exception cref="IOException">The target directory isn't empty, or another process has locked it.</exception>
    public RestoredFolder(string folder, ulong memberId)
    {
        _folder = folder;
        Identity = new LogIdentity(BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(2 * sizeof(ulong))), memberId);
        RequireUnused();
        _disk = new FolderDisk(DraftOf(folder));
        foreach (var name in _disk.List().Where(name => name != FolderDisk.LockName))
        {
            _disk.Delete(name);
        }
    }

    /// <summary>
    /// Gets the identity of the restored node. The group ID is new, so nodes of the original group reject this node and its backups go to a
    /// separate directory.
    /// </summary>
    public LogIdentity Identity { get; }

    public string TemporaryPath => Path.Combine(DraftOf(_folder), "download");

    /// <summary>
    /// Throws if an unfinished restore exists. Otherwise, a server that started empty could be mistaken for the restored server.
    /// </summary>
    public static void RequireNoDraft(string folder)
    {
        if (Directory.Exists(DraftOf(folder)))
        {
            throw new BackupException(
                $"A previous restore did not finish. Run --restore again, or delete {DraftOf(folder)} to discard the restore");
        }
    }

    /// <summary>Creates an empty log for a single-node group and starts writing its initial snapshot.</summary>
    public SnapshotDraft Found(MemberEndpoints own, TimeProvider time)
    {
        var members = MemberSet.Of([new Member(Identity.MemberId, own.Peer, own.Client, MemberRole.Voter)]);
        var content = new SnapshotContent(new LogPosition(RecoveredState.FoundingTerm, 1), members);
        LogRecovery.Open(_disk, Identity, content, LogLimits.Default, time).Dispose();
        AddressFile.Write(_disk, own.Text);
        return SnapshotStore.Open(_disk, Identity).Begin(content, isReceived: false);
    }

    public void Commit()
    {
        _disk.Dispose();
        RequireUnused();
        if (Directory.Exists(_folder))
        {
            DataFiles.Delete(Path.Combine(_folder, FolderDisk.LockName));
            Directory.Delete(_folder);
        }

        Directory.Move(DraftOf(_folder), _folder);
        FolderSync.Flush(Directory.GetParent(_folder)!.FullName);
    }

    public void Dispose() => _disk.Dispose();

    private static string DraftOf(string folder) => $"{folder}.restoring";

    private void RequireUnused()
    {
        if (!Directory.Exists(_folder))
        {
            return;
        }

        if (Directory.EnumerateFileSystemEntries(_folder).Any(path => Path.GetFileName(path) != FolderDisk.LockName))
        {
            throw new BackupException(
                $"{_folder} is not empty, and a restore never overwrites data. Specify a different --dir, or move the directory");
        }

        // Try to acquire the directory lock, which a running server holds even before it has joined a group.
        new FolderDisk(_folder).Dispose();
    }
}
