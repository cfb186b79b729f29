using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;

namespace RaftNode.Raft.Wal.Snapshots;

/// <summary>Stores a node's latest snapshot, and keeps the previous snapshot as a fallback in case the latest becomes corrupt.</summary>
/// <remarks>
/// This class is thread-safe. A snapshot is written under a temporary name and renamed after it is durable. The fallback is useful only if
/// the log still has the entries after it, so the log should be compacted no further than <see cref="Previous"/>.
/// </remarks>
internal sealed class SnapshotStore
{
    /// <summary>The number of snapshots to keep on disk.</summary>
    private const int RetainedSnapshots = 2;

    private readonly IDisk _disk;
    private readonly LogIdentity _identity;
    private readonly Lock _lock = new();
    private readonly List<StoredSnapshot> _snapshots = [];

    private SnapshotStore(IDisk disk, LogIdentity identity)
    {
        _disk = disk;
        _identity = identity;
    }

    /// <summary>Gets the latest valid snapshot, or null if there is none.</summary>
    public StoredSnapshot? Latest => At(1);

    /// <summary>Gets the second most recent valid snapshot, or null if there is none.</summary>
    public StoredSnapshot? Previous => At(2);

    /// <summary>Gets the metadata of the latest snapshot, for use by <see cref="LogRecovery"/>.</summary>
    public SnapshotMetadata Content => Latest?.Content ?? SnapshotMetadata.None;

    /// <summary>
    /// Gets a message for the operator about a corrupt snapshot that was found when the store was opened, or null if none was found.
    /// </summary>
    public string? Damage { get; private set; }

    /// <summary>Opens the store, verifies the existing snapshots, and deletes the files that are incomplete, corrupt or obsolete.</summary>
    /// <exception cref="LogException">A snapshot belongs to another node or has an unsupported format version.</exception>
    /// <exception cref="DiskException">A disk operation failed. A retry may succeed.</exception>
    public static SnapshotStore Open(IDisk disk, LogIdentity identity)
    {
        var store = new SnapshotStore(disk, identity);
        foreach (var name in disk.List().Where(name => name.StartsWith(SnapshotName.Prefix, StringComparison.Ordinal))
            .Order(StringComparer.Ordinal))
        {
            store.Load(name);
        }

        store.RemoveOld();
        return store;
    }

    /// <summary>Starts writing a new snapshot to a temporary file.</summary>
    /// <param name="content">The Raft metadata of the snapshot.</param>
    /// <param name="isReceived">True if the snapshot comes from the leader, or false if this node is taking it.</param>
    /// <exception cref="DiskException">The snapshot file can't be written.</exception>
    public SnapshotDraft Begin(SnapshotMetadata content, bool isReceived)
    {
        var name = SnapshotName.FormatDraft(content.Position, isReceived);
        return new SnapshotDraft(this, content, name, _disk.Create(name), _identity);
    }

    /// <summary>Opens the data of a snapshot for reading. The stream remains readable even if the snapshot is deleted.</summary>
    /// <returns>The stream, or null if there is no snapshot at the specified position.</returns>
    /// <exception cref="DiskException">The snapshot file can't be read.</exception>
    public Stream? OpenRead(LogPosition position)
    {
        lock (_lock)
        {
            if (_snapshots.Find(snapshot => snapshot.Content.Position == position) is not { } snapshot)
            {
                return null;
            }

            var file = _disk.Open(SnapshotName.Format(position));
            return new SnapshotInput(file, file.Length - SnapshotFooter.Length - snapshot.DataLength, snapshot.DataLength);
        }
    }

    /// <summary>Reads an entire snapshot file and determines whether it still matches its checksum.</summary>
    public bool IsIntact(LogPosition position)
    {
        try
        {
            return Check(SnapshotName.Format(position)) is not null;
        }
        catch (Exception exception) when (exception is IOException or LogException)
        {
            return false;
        }
    }

    internal void Commit(string draft, StoredSnapshot snapshot)
    {
        lock (_lock)
        {
            _disk.Rename(draft, SnapshotName.Format(snapshot.Content.Position));
            _disk.SyncDirectory();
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
            // Ignore the error. The temporary file is deleted at the next startup.
        }
    }

    private StoredSnapshot? At(int fromEnd)
    {
        lock (_lock)
        {
            return _snapshots.Count >= fromEnd ? _snapshots[^fromEnd] : null;
        }
    }

    private void Load(string name)
    {
        if (SnapshotName.IsComplete(name))
        {
            if (Check(name) is { } found)
            {
                _snapshots.Add(found);
                return;
            }

            Damage = $"The snapshot file {name} is corrupt.";
        }

        _disk.Delete(name);
    }

    private StoredSnapshot? Check(string name)
    {
        using var file = _disk.Open(name);
        return SnapshotCheck.Run(file, name, _identity) is { } found && name == SnapshotName.Format(found.Content.Position) ? found : null;
    }

    private void RemoveOld()
    {
        while (_snapshots.Count > RetainedSnapshots)
        {
            _disk.Delete(SnapshotName.Format(_snapshots[0].Content.Position));
            _snapshots.RemoveAt(0);
        }
    }
}
