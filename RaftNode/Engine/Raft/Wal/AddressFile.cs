using RaftNode.Raft.Wal.Disks;

namespace RaftNode.Raft.Wal;

/// <summary>
/// The file with a member's configured addresses, as last announced to its group. The group may know the member by another address, such as
/// a mapped port, so only a change since then is announced.
/// </summary>
internal static class AddressFile
{
    /// <summary>The name of the file. The log of the first version has no such file.</summary>
    public const string Name = "address";

    /// <summary>Two addresses with their ports; the system has no longer names.</summary>
    private const int MaxBytes = 1024;

    /// <summary>Returns the addresses that <see cref="Write"/> wrote last, or null.</summary>
    /// <exception cref="DiskException">The address file cannot be read.</exception>
    public static string? Read(IDisk disk) => NoteFile.Read(disk, Name, MaxBytes);

    /// <summary>Notes where a member is, and returns when that is on the disk.</summary>
    /// <exception cref="DiskException">The address file cannot be written.</exception>
    public static void Write(IDisk disk, string addresses) => NoteFile.Write(disk, Name, addresses);
}
