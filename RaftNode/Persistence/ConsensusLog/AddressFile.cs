using System.Text;
using RaftNode.Persistence.ConsensusLog.Disks;

namespace RaftNode.Persistence.ConsensusLog;

/// <summary>
/// The file with a member's configured addresses, as last announced to its group. The group may know the member by another address, such as
/// a mapped port, so only a change since then is announced.
/// </summary>
internal static class AddressFile
{
    /// <summary>The name of the file. The log of the first version has no such file.</summary>
    public const string Name = "address";

    private const string TemporaryName = "address.new";

    /// <summary>Two addresses with their ports; the system has no longer names.</summary>
    private const int MaxBytes = 1024;

    /// <summary>Returns the addresses that <see cref="Write"/> wrote last, or null.</summary>
    /// <exception cref="DiskException">It cannot be read.</exception>
    public static string? Read(IDisk disk)
    {
        if (!disk.List().Contains(Name))
        {
            return null;
        }

        using var file = disk.Open(Name);
        var bytes = new byte[MaxBytes];
        return Encoding.UTF8.GetString(bytes, 0, file.Read(bytes, 0)).TrimEnd('\n');
    }

    /// <summary>Notes where a member is, and returns when that is on the disk.</summary>
    /// <exception cref="DiskException">It cannot be written.</exception>
    public static void Write(IDisk disk, string addresses)
    {
        using (var file = disk.Create(TemporaryName))
        {
            file.Write(Encoding.UTF8.GetBytes($"{addresses}\n"), 0);
            file.Sync();
        }

        disk.Rename(TemporaryName, Name);
        disk.SyncFolder();
    }
}
