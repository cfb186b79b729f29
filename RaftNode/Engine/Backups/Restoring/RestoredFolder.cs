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

/// <summary>The folder of a new group's only member. It is written under another name, and renamed when it is complete.</summary>
internal sealed class RestoredFolder : IDisposable
{
    private readonly string _folder;
    private readonly FolderDisk _disk;

    /// <summary>Begins the folder, in place of the remains of an interrupted restore.</summary>
    /// <exception cref="IOException">The folder has files, or another process has it.</exception>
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

    /// <summary>A new id: members of the old group refuse this one, and its backup gets a folder of its own.</summary>
    public LogIdentity Identity { get; }

    public string TemporaryPath => Path.Combine(DraftOf(_folder), "download");

    /// <summary>Refuses to start beside an unfinished restore. An empty server there would pass for the restored one.</summary>
    public static void RequireNoDraft(string folder)
    {
        if (Directory.Exists(DraftOf(folder)))
        {
            throw new BackupException($"A restore has not finished. Run --restore again, or remove {DraftOf(folder)} to start without it");
        }
    }

    /// <summary>Writes an empty log, and begins the snapshot that comes before it.</summary>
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
            throw new BackupException($"{_folder} is not empty, and a restore replaces no data. Give another --dir, or move it away");
        }

        // A running server that has no group yet holds the lock.
        new FolderDisk(_folder).Dispose();
    }
}
