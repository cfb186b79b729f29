namespace RaftNode.Raft.Wal.Disks;

/// <summary>A folder on a disk, as the log needs it: so that tests can have one that fails, tears writes and loses its power.</summary>
/// <remarks>Any thread may use it. Names are without the folder. Every failure is a <see cref="DiskException"/>.</remarks>
internal interface IDisk
{
    /// <summary>The names of the files that are there, in no order.</summary>
    IReadOnlyList<string> List();

    /// <summary>Opens a file that is there.</summary>
    /// <exception cref="DiskException">The file does not exist, or cannot be read and written.</exception>
    IDiskFile Open(string name);

    /// <summary>Creates an empty file, in place of any of that name.</summary>
    IDiskFile Create(string name);

    /// <summary>Renames a file, and atomically replaces any file of the new name.</summary>
    void Rename(string name, string to);

    /// <summary>Removes a file, if it exists. Open handles can still read it.</summary>
    void Delete(string name);

    /// <summary>Syncs the folder. Until then a power loss may undo creations, renames and removals.</summary>
    void SyncFolder();
}
