using RaftNode.Raft.Wal.Disks;

namespace RaftNode.Raft.Wal.Writing;

/// <summary>
/// Preallocates zero-filled space at the end of the active WAL segment. Overwriting existing blocks makes fsync much faster than appending,
/// which also updates file system metadata.
/// </summary>
/// <remarks>Preallocation is only an optimization and is skipped when the disk is full. Recovery truncates the unused space.</remarks>
internal sealed class PreallocatedSpace(LogLimits limits)
{
    /// <summary>
    /// The minimum size of a batch that doesn't trigger preallocation, in bytes. For large batches, writing the zeros costs more than the
    /// faster fsync saves.
    /// </summary>
    private const int LargeBatchBytes = 32 * 1024;

    private const int ChunkBytes = 64 * 1024;

    private static readonly byte[] Zeros = new byte[ChunkBytes];

    private IDiskFile? _file;
    private long _end;
    private bool _isFull;

    /// <summary>Starts tracking a segment file. Any existing space after the valid data counts as preallocated.</summary>
    public void Begin(IDiskFile file)
    {
        _file = file;
        _end = file.Length;
        _isFull = false;
    }

    /// <summary>Preallocates more space if the batch that was just written extended the file. Called before the batch is synced.</summary>
    /// <param name="used">The byte offset of the end of the batch.</param>
    /// <param name="length">The size of the batch, in bytes.</param>
    public void OnBatchWritten(long used, long length)
    {
        if (used <= _end)
        {
            return;
        }

        _end = used;
        if (length < LargeBatchBytes && !_isFull)
        {
            Fill(used);
        }
    }

    /// <summary>Writes zeros after the used part of the segment, without exceeding the maximum segment size.</summary>
    private void Fill(long used)
    {
        var end = Math.Min(used + limits.PreallocatedBytes, limits.SegmentBytes);
        if (end <= used)
        {
            return;
        }

        try
        {
            for (var offset = _end; offset < end; offset += ChunkBytes)
            {
                _file!.Write(Zeros.AsSpan(0, (int)Math.Min(ChunkBytes, end - offset)), offset);
            }
        }
        catch (DiskException exception) when (exception.IsFull)
        {
            // The disk is full, so release the preallocated space for real data. Preallocation resumes with the next segment.
            _isFull = true;
            _file!.Truncate(_end);
            return;
        }

        _end = end;
    }
}
