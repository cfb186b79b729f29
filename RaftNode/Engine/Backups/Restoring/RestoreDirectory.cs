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
internal sealed class RestoreDirectory : IDisposable
{
    private readonly string _directory;
    private readonly DirectoryDisk _disk;

    /// <summary>Creates the temporary directory, deleting any files left by an interrupted restore.</summary>
    /// <exception cref="IOException">The target directory isn't empty, or another process has locked it.</exception>
    public RestoreDirectory(string directory, ulong memberId)
    {
        _directory = directory;
        Identity = new LogIdentity(BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(2 * sizeof(ulong))), memberId);
        RequireUnused();
        _disk = new DirectoryDisk(GetDraftPath(directory));
        foreach (var name in _disk.List().Where(name => name != DirectoryDisk.LockName))
        {
            _disk.Delete(name);
        }
    }

    /// <summary>
    /// Gets the identity of the restored node. The group ID is new, so nodes of the original group reject this node and its backups go to a
    /// separate directory.
    /// </summary>
    public LogIdentity Identity { get; }

    public string TemporaryPath => Path.Combine(GetDraftPath(_directory), "download");

    /// <summary>
    /// Throws if an unfinished restore exists. Otherwise, a server that started empty could be mistaken for the restored server.
    /// </summary>
    public static void RequireNoDraft(string directory)
    {
        if (Directory.Exists(GetDraftPath(directory)))
        {
            throw new BackupException(
                $"A previous restore did not finish. Run --restore again, or delete {GetDraftPath(directory)} to discard the restore");
        }
    }

    /// <summary>Creates an empty log for a single-node group and starts writing its initial snapshot.</summary>
    public SnapshotDraft Bootstrap(NodeEndpoints own, TimeProvider time)
    {
        var members = MemberSet.Create([new Member(Identity.MemberId, own.Peer, own.Client, MemberRole.Voter)]);
        var content = new SnapshotMetadata(new LogPosition(RecoveredState.BootstrapTerm, 1), members);
        LogRecovery.Open(_disk, Identity, content, LogLimits.Default, time).Dispose();
        AddressFile.Write(_disk, own.Text);
        return SnapshotStore.Open(_disk, Identity).Begin(content, isReceived: false);
    }

    public void Commit()
    {
        _disk.Dispose();
        RequireUnused();
        if (Directory.Exists(_directory))
        {
            DataFiles.Delete(Path.Combine(_directory, DirectoryDisk.LockName));
            Directory.Delete(_directory);
        }

        Directory.Move(GetDraftPath(_directory), _directory);
        DirectorySync.Flush(Directory.GetParent(_directory)!.FullName);
    }

    public void Dispose() => _disk.Dispose();

    private static string GetDraftPath(string directory) => $"{directory}.restoring";

    private void RequireUnused()
    {
        if (!Directory.Exists(_directory))
        {
            return;
        }

        if (Directory.EnumerateFileSystemEntries(_directory).Any(path => Path.GetFileName(path) != DirectoryDisk.LockName))
        {
            throw new BackupException(
                $"{_directory} is not empty, and a restore never overwrites data. Specify a different --dir, or move the directory");
        }

        // Try to acquire the directory lock, which a running server holds even before it has joined a group.
        new DirectoryDisk(_directory).Dispose();
    }
}
