using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;

namespace RaftNode.Raft.Wal.Snapshots;

/// <summary>The snapshots of a member: the latest, and the one before it, should the latest decay.</summary>
/// <remarks>
/// A snapshot is written under a temporary name and renamed once it is on the disk. The previous one is useful while the log has the
/// entries after it, so the log is best compacted up to <see cref="Previous"/>. Any thread may use the store.
/// </remarks>
internal sealed class SnapshotStore
{
    /// <summary>The latest and the one before it.</summary>
    private const int KeptSnapshots = 2;

    private readonly IDisk _disk;
    private readonly LogIdentity _identity;
    private readonly Lock _lock = new();
    private readonly List<StoredSnapshot> _snapshots = [];

    private SnapshotStore(IDisk disk, LogIdentity identity)
    {
        _disk = disk;
        _identity = identity;
    }

    /// <summary>The latest that is intact, or null.</summary>
    public StoredSnapshot? Latest => At(1);

    /// <summary>The one before the latest, or null.</summary>
    public StoredSnapshot? Previous => At(2);

    /// <summary>The content of the latest snapshot, which <see cref="LogRecovery"/> needs.</summary>
    public SnapshotContent Content => Latest?.Content ?? SnapshotContent.None;

    /// <summary>The snapshots that were damaged when the store was opened, described for the operator; null when none was.</summary>
    public string? Damage { get; private set; }

    /// <summary>Finds the intact snapshots, and removes the others.</summary>
    /// <exception cref="LogException">One is another member's, or of a version that this program does not read.</exception>
    /// <exception cref="DiskException">The disk fails; another attempt may succeed.</exception>
    public static SnapshotStore Open(IDisk disk, LogIdentity identity)
    {
        var store = new SnapshotStore(disk, identity);
        foreach (var name in disk.List().Where(name => name.StartsWith(SnapshotName.Prefix, StringComparison.Ordinal))
            .Order(StringComparer.Ordinal))
        {
            store.Take(name);
        }

        store.RemoveOld();
        return store;
    }

    /// <summary>Begins a snapshot. Its file has another name until it counts.</summary>
    /// <param name="content">The content of the snapshot, as far as Raft has to know it.</param>
    /// <param name="isReceived">Whether it comes from the leader; else it is this member's own.</param>
    /// <exception cref="DiskException">The snapshot file cannot be written.</exception>
    public SnapshotDraft Begin(SnapshotContent content, bool isReceived)
    {
        var name = SnapshotName.OfDraft(content.Position, isReceived);
        return new SnapshotDraft(this, content, name, _disk.Create(name), _identity);
    }

    /// <summary>Opens the data of a snapshot; it can be read to its end, even if the snapshot is removed meanwhile.</summary>
    /// <returns>Null when there is none at this position.</returns>
    /// <exception cref="DiskException">The snapshot file cannot be read.</exception>
    public Stream? OpenRead(LogPosition position)
    {
        lock (_lock)
        {
            if (_snapshots.Find(snapshot => snapshot.Content.Position == position) is not { } snapshot)
            {
                return null;
            }

            var file = _disk.Open(SnapshotName.Of(position));
            return new SnapshotInput(file, file.Length - SnapshotFooter.Length - snapshot.DataLength, snapshot.DataLength);
        }
    }

    /// <summary>Whether a snapshot is still readable and matches its checksum. The whole file is read.</summary>
    public bool IsIntact(LogPosition position)
    {
        try
        {
            return Check(SnapshotName.Of(position)) is not null;
        }
        catch (Exception problem) when (problem is IOException or LogException)
        {
            return false;
        }
    }

    internal void PutInPlace(string draft, StoredSnapshot snapshot)
    {
        lock (_lock)
        {
            _disk.Rename(draft, SnapshotName.Of(snapshot.Content.Position));
            _disk.SyncFolder();
            _snapshots.RemoveAll(other => other.Content.Position == snapshot.Content.Position);
            _snapshots.Add(snapshot);
            _snapshots.Sort((one, other) => one.Content.Position.Index.CompareTo(other.Content.Position.Index));
            RemoveOld();
        }
    }

    internal void Drop(string draft)
    {
        try
        {
            _disk.Delete(draft);
        }
        catch (DiskException)
        {
            // The next start removes it.
        }
    }

    private StoredSnapshot? At(int fromEnd)
    {
        lock (_lock)
        {
            return _snapshots.Count >= fromEnd ? _snapshots[^fromEnd] : null;
        }
    }

    private void Take(string name)
    {
        if (SnapshotName.IsComplete(name))
        {
            if (Check(name) is { } found)
            {
                _snapshots.Add(found);
                return;
            }

            Damage = $"The file {name} was on the disk, and is not what was written.";
        }

        _disk.Delete(name);
    }

    private StoredSnapshot? Check(string name)
    {
        using var file = _disk.Open(name);
        return SnapshotCheck.Run(file, name, _identity) is { } found && name == SnapshotName.Of(found.Content.Position) ? found : null;
    }

    private void RemoveOld()
    {
        while (_snapshots.Count > KeptSnapshots)
        {
            _disk.Delete(SnapshotName.Of(_snapshots[0].Content.Position));
            _snapshots.RemoveAt(0);
        }
    }
}
