using RaftNode.Raft.Wal.Disks;

namespace RaftNode.Raft.Wal;

/// <summary>Stores the configured addresses that this node last announced to its Raft group.</summary>
/// <remarks>
/// The group may know the node by a different address, such as a mapped port. The node therefore announces its addresses again only when
/// the configuration changes.
/// </remarks>
internal static class AddressFile
{
    /// <summary>The file name. Data directories created by the first release don't contain this file.</summary>
    public const string Name = "address";

    /// <summary>The maximum file size in bytes, which is enough for two host names and ports.</summary>
    private const int MaxBytes = 1024;

    /// <summary>Returns the addresses that were last saved by <see cref="Write"/>, or null if there are none.</summary>
    /// <exception cref="DiskException">The address file can't be read.</exception>
    public static string? Read(IDisk disk) => AtomicTextFile.Read(disk, Name, MaxBytes);

    /// <summary>Saves the node's addresses and waits until they are durable.</summary>
    /// <exception cref="DiskException">The address file can't be written.</exception>
    public static void Write(IDisk disk, string addresses) => AtomicTextFile.Write(disk, Name, addresses);
}
