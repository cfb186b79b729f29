using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;

namespace RaftNode.Raft.Wal.Recovery;

/// <summary>
/// Truncates and deletes WAL files to match the result of the recovery scan, so that invalid data can't be mistaken for log entries later.
/// </summary>
internal static class LogRepair
{
    /// <summary>The size of the buffer used to rewrite a segment, in bytes.</summary>
    private const int ChunkBytes = 256 * 1024;

    /// <summary>Removes invalid data from the WAL and makes the remaining data durable.</summary>
    public static void Run(IDisk disk, ScannedLog log)
    {
        if (disk.List().Contains(SegmentName.Spare))
        {
            disk.Delete(SegmentName.Spare);
        }

        // Sync the last segment first, because it may contain a log reset that replaces some of the segments deleted below.
        if (log.Segments is [.., var last])
        {
            TruncateAndSync(disk, last, log.UnsyncedStart);
        }

        // Delete the segments in reverse order and sync each deletion, so that a power loss can't leave a gap that looks like data loss.
        foreach (var number in log.Obsolete.OrderDescending())
        {
            disk.Delete(SegmentName.Format(number));
            disk.SyncDirectory();
        }
    }

    /// <summary>
    /// Truncates the last segment to its valid length and syncs it. Otherwise, the remains of a torn batch could be mistaken for part of
    /// the next batch.
    /// </summary>
    private static void TruncateAndSync(IDisk disk, Segment last, long unsyncedStart)
    {
        using var file = disk.Open(SegmentName.Format(last.Number));
        if (file.Length != last.Length)
        {
            file.Truncate(last.Length);
        }

        Rewrite(file, unsyncedStart, last.Length);
        file.Sync();
        disk.SyncDirectory();
    }

    /// <summary>
    /// Rewrites a range of a file that may exist only in the page cache. After a failed fsync, the operating system marks the pages as
    /// clean, so another fsync alone wouldn't write them.
    /// </summary>
    private static void Rewrite(IDiskFile file, long start, long end)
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
