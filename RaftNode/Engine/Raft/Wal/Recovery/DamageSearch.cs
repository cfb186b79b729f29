using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;
using RaftNode.Raft.Wal.Terms;

namespace RaftNode.Raft.Wal.Recovery;

/// <summary>
/// Distinguishes a power loss from disk damage when a log ends before its files do. A batch begins only when the previous one is on the
/// disk. So a later batch, or a mark, proves that the missing part had been synced and may have been acknowledged.
/// </summary>
/// <param name="identity">The identity of the log.</param>
/// <param name="lastBatch">The last that is intact.</param>
/// <param name="chunkBytes">The number of bytes that are read in one go.</param>
internal sealed class DamageSearch(LogIdentity identity, long lastBatch, int chunkBytes)
{
    private long _durable;
    private LogPosition _reached;

    /// <summary>Whether synced data is missing.</summary>
    public bool IsDamaged => _durable > lastBatch;

    /// <summary>The last position that may have been acknowledged, if the log is damaged.</summary>
    public LogPosition MustReach => IsDamaged ? _reached : LogPosition.Origin;

    /// <summary>Considers the mark in the term file.</summary>
    public void Consider(DurableMark mark)
    {
        if (mark.Batch > lastBatch)
        {
            Consider(mark.Batch, mark.Last);
        }
    }

    /// <summary>Considers a segment behind the end of the log.</summary>
    public void Consider(SegmentHeader header) => Consider(header.FirstBatch - 1, header.Base);

    /// <summary>Considers all batches that are begun behind a place of a segment.</summary>
    public void Consider(IDiskFile file, ulong number, long offset)
    {
        var seed = identity.Seed(number);
        var cursor = new SegmentCursor(file, LogFormat.Padded(offset), chunkBytes);
        while (cursor.Peek(BatchHeader.Length) is { Length: BatchHeader.Length } bytes)
        {
            if (BatchHeader.TryRead(bytes, seed, out var batch) && batch.Number > lastBatch)
            {
                Consider(batch.Number - 1, batch.Last);
            }

            cursor.Skip(LogFormat.Alignment);
        }
    }

    private void Consider(long durableBatch, LogPosition last)
    {
        _durable = Math.Max(_durable, durableBatch);
        _reached = last > _reached ? last : _reached;
    }
}
