using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;
using RaftNode.Raft.Wal.Terms;

namespace RaftNode.Raft.Wal.Recovery;

/// <summary>Determines whether an invalid region in the WAL is a harmless torn write or a loss of synced data.</summary>
/// <remarks>
/// A batch is written only after the previous batch is durable. A later batch or a sync marker therefore proves that the missing data was
/// synced and may have been acknowledged.
/// </remarks>
/// <param name="identity">The identity of the node that owns the log.</param>
/// <param name="lastBatch">The number of the last valid batch.</param>
/// <param name="chunkBytes">The read buffer size, in bytes.</param>
internal sealed class DataLossDetector(LogIdentity identity, long lastBatch, int chunkBytes)
{
    private long _durable;
    private LogPosition _reached;

    /// <summary>Gets a value indicating whether synced data has been lost.</summary>
    public bool IsDamaged => _durable > lastBatch;

    /// <summary>
    /// Gets the highest log position that may have been acknowledged before the data loss, or the origin if nothing was lost.
    /// </summary>
    public LogPosition RepairTarget => IsDamaged ? _reached : LogPosition.Origin;

    /// <summary>Checks whether the sync marker in the term file refers to a batch after the last valid batch.</summary>
    public void Examine(SyncMarker mark)
    {
        if (mark.Batch > lastBatch)
        {
            Examine(mark.Batch, mark.Last);
        }
    }

    /// <summary>Checks whether the header of a segment after the valid end of the log shows that later batches were synced.</summary>
    public void Examine(SegmentHeader header) => Examine(header.FirstBatch - 1, header.Base);

    /// <summary>Scans a segment from the specified offset for headers of batches that are newer than the last valid batch.</summary>
    public void Examine(IDiskFile file, ulong number, long offset)
    {
        var seed = identity.Seed(number);
        var cursor = new SegmentCursor(file, LogFormat.Padded(offset), chunkBytes);
        while (cursor.Peek(BatchHeader.Length) is { Length: BatchHeader.Length } bytes)
        {
            if (BatchHeader.TryRead(bytes, seed, out var batch) && batch.Number > lastBatch)
            {
                Examine(batch.Number - 1, batch.Last);
            }

            cursor.Skip(LogFormat.Alignment);
        }
    }

    private void Examine(long durableBatch, LogPosition last)
    {
        _durable = Math.Max(_durable, durableBatch);
        _reached = last > _reached ? last : _reached;
    }
}
