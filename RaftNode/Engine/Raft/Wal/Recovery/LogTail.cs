using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;

namespace RaftNode.Raft.Wal.Recovery;

/// <summary>
/// Reads the log entries after a snapshot using a bounded amount of memory. These entries can be as large as the whole data set.
/// </summary>
internal static class LogTail
{
    private const long ReadBytes = 1 << 20;

    /// <summary>
    /// Returns the most recent entries up to a size limit, and the <see cref="RecoveredState.Outline"/> of the older entries.
    /// </summary>
    /// <exception cref="DiskException">The entries can't be read.</exception>
    public static (List<LogEntry> Outline, List<LogEntry> Tail) Read(ILogReader reader, LogPosition start, long last, long maxBytes)
    {
        var (outline, batch, tail) = (new List<LogEntry>(), new List<LogEntry>(), new Queue<LogEntry>());
        var (bytes, skipped) = (0L, start);
        for (var next = start.Index + 1; next <= last; next += batch.Count)
        {
            batch.Clear();
            if (!reader.TryRead(next, last, ReadBytes, batch))
            {
                throw new DiskException($"Could not reread log entries {next} to {last} after the recovery scan.", isFull: false);
            }

            foreach (var entry in batch)
            {
                tail.Enqueue(entry);
                bytes += entry.Size;
            }

            while (bytes > maxBytes && tail.TryDequeue(out var oldest))
            {
                bytes -= oldest.Size;
                if (oldest.Kind == EntryKind.Members || oldest.Term != skipped.Term)
                {
                    outline.Add(oldest);
                }

                skipped = oldest.Position;
            }
        }

        if (skipped != (outline.Count > 0 ? outline[^1].Position : start))
        {
            outline.Add(new LogEntry(skipped, EntryKind.Data, ReadOnlyMemory<byte>.Empty));
        }

        return (outline, [.. tail]);
    }
}
