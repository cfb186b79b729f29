namespace RaftNode.Raft.Wal.Disks;

/// <summary>Abstracts the WAL directory so that tests can simulate I/O errors, torn writes and power loss.</summary>
/// <remarks>
/// Implementations are thread-safe. File names are relative to the directory. All failures are thrown as <see cref="DiskException"/>.
/// </remarks>
internal interface IDisk
{
    /// <summary>Returns the names of the files in the directory, in no particular order.</summary>
    IReadOnlyList<string> List();

    /// <summary>Opens an existing file for reading and writing.</summary>
    /// <exception cref="DiskException">The file doesn't exist or can't be opened.</exception>
    IDiskFile Open(string name);

    /// <summary>Creates an empty file, overwriting any existing file with the same name.</summary>
    IDiskFile Create(string name);

    /// <summary>Renames a file, atomically replacing any existing file with the new name.</summary>
    void Rename(string name, string to);

    /// <summary>Deletes a file if it exists. The file remains readable through handles that are already open.</summary>
    void Delete(string name);

    /// <summary>Flushes the directory to disk (fsync). Until then, a power loss can undo file creations, renames and deletions.</summary>
    void SyncDirectory();
}
