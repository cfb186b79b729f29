namespace RaftNode.Raft.Wal.Disks;

/// <summary>Checks whether a disk that was full has free space again.</summary>
internal static class DiskSpace
{
    /// <summary>The name of the temporary probe file. WAL recovery ignores this file if it is left behind.</summary>
    private const string Name = "room.new";

    /// <summary>Verifies that the specified number of bytes is free by writing and then deleting a temporary file.</summary>
    /// <exception cref="DiskException">There isn't enough free space.</exception>
    public static void Require(IDisk disk, long bytes)
    {
        try
        {
            using var file = disk.Create(Name);
            file.Write(new byte[bytes], 0);
        }
        finally
        {
            disk.Delete(Name);
        }
    }
}
