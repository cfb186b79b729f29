using System.Text;
using RaftNode.Raft.Wal.Disks;

namespace RaftNode.Raft.Wal;

/// <summary>
/// Reads and atomically replaces small text files in the WAL directory. I/O errors are thrown as <see cref="DiskException"/>.
/// </summary>
internal static class AtomicTextFile
{
    /// <summary>Returns the text of the file, or null if the file doesn't exist.</summary>
    public static string? Read(IDisk disk, string name, int maxBytes)
    {
        if (!disk.List().Contains(name))
        {
            return null;
        }

        using var file = disk.Open(name);
        var bytes = new byte[Math.Min(file.Length, maxBytes)];
        return Encoding.UTF8.GetString(bytes, 0, file.Read(bytes, 0)).TrimEnd('\n');
    }

    /// <summary>Atomically replaces the file and waits until the new text is durable.</summary>
    public static void Write(IDisk disk, string name, string text)
    {
        using (var file = disk.Create($"{name}.new"))
        {
            file.Write(Encoding.UTF8.GetBytes($"{text}\n"), 0);
            file.Sync();
        }

        disk.Rename($"{name}.new", name);
        disk.SyncDirectory();
    }
}
