namespace RaftNode.Raft.Wal.Disks;

/// <summary>Finds out whether a disk that was full has room again.</summary>
internal static class DiskRoom
{
    /// <summary>A log takes no notice of a file of this name, should one stay.</summary>
    private const string Name = "room.new";

    /// <summary>Returns when so many bytes could be written; they are given back.</summary>
    /// <exception cref="DiskException">There is no room for them.</exception>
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
