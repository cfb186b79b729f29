using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;

namespace RaftNode.Raft.Wal.Recovery;

/// <summary>Trims the files of a log to the result of the scan, so that void data is never taken for a part of the log later.</summary>
internal static class LogRepair
{
    /// <summary>The most bytes that are read and written in one go.</summary>
    private const int ChunkBytes = 256 * 1024;

    /// <summary>Returns when the log is on the disk as it was found.</summary>
    public static void Run(IDisk disk, ScannedLog log)
    {
        if (disk.List().Contains(SegmentName.Spare))
        {
            disk.Delete(SegmentName.Spare);
        }

        // This comes first: the log may begin anew here, and the segments that it replaces may be among those removed.
        if (log.Segments is [.., var last])
        {
            Secure(disk, last, log.UnsureStart);
        }

        // Segments are removed durably from the last one on, so a power loss leaves no gap that looks like new damage.
        foreach (var number in log.Superfluous.OrderDescending())
        {
            disk.Delete(SegmentName.Of(number));
            disk.SyncFolder();
        }
    }

    /// <summary>
    /// Returns when the last segment is on the disk, and nothing behind its end: that may be of a batch that was lost, and would be taken
    /// for a part of the one that is written there next.
    /// </summary>
    private static void Secure(IDisk disk, Segment last, long unsureStart)
    {
        using var file = disk.Open(SegmentName.Of(last.Number));
        if (file.Length != last.Length)
        {
            file.Cut(last.Length);
        }

        WriteAgain(file, unsureStart, last.Length);
        file.Sync();
        disk.SyncFolder();
    }

    /// <summary>
    /// After a kill or a failed sync these bytes may be in the page cache only. After a failed sync the system also takes them for written,
    /// and any further sync would report success.
    /// </summary>
    private static void WriteAgain(IDiskFile file, long start, long end)
    {
        var bytes = new byte[Math.Min(ChunkBytes, end - start)];
        for (var offset = start; offset < end; offset += bytes.Length)
        {
            var chunk = bytes.AsSpan(0, (int)Math.Min(bytes.Length, end - offset));
            var count = file.Read(chunk, offset);
            file.Write(chunk[..count], offset);
        }
    }
}
