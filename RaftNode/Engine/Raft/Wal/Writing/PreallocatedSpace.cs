using RaftNode.Raft.Wal.Disks;

namespace RaftNode.Raft.Wal.Writing;

/// <summary>
/// Keeps zeros after the end of the last segment, for batches to overwrite. An overwrite syncs much faster than an append, which also
/// changes the file system's metadata.
/// </summary>
/// <remarks>
/// This is only an optimization, and a full disk goes without it. A start cuts the space off, with anything that a power loss left there.
/// </remarks>
internal sealed class PreallocatedSpace(LogLimits limits)
{
    /// <summary>
    /// From this length on, in bytes, writing a batch twice costs more than the faster sync saves. No space is prepared after one.
    /// </summary>
    private const int LongBatchBytes = 32 * 1024;

    private const int ChunkBytes = 64 * 1024;

    private static readonly byte[] Zeros = new byte[ChunkBytes];

    private IDiskFile? _file;
    private long _end;
    private bool _isFull;

    /// <summary>Goes on with a segment. All that it has behind its end is as good as zeros.</summary>
    public void Begin(IDiskFile file)
    {
        _file = file;
        _end = file.Length;
        _isFull = false;
    }

    /// <summary>Prepares more space if a written, not yet synced batch went beyond the prepared part.</summary>
    /// <param name="used">The end of the batch in the segment, in bytes.</param>
    /// <param name="length">The length of the batch, in bytes.</param>
    public void Follow(long used, long length)
    {
        if (used <= _end)
        {
            return;
        }

        _end = used;
        if (length < LongBatchBytes && !_isFull)
        {
            Fill(used);
        }
    }

    /// <summary>A segment that is long enough gets no more batches, and so no more zeros.</summary>
    private void Fill(long used)
    {
        var end = Math.Min(used + limits.PreparedBytes, limits.SegmentBytes);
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
        catch (DiskException problem) when (problem.IsFull)
        {
            // The remaining disk space is needed for data. The next segment tries again.
            _isFull = true;
            _file!.Cut(_end);
            return;
        }

        _end = end;
    }
}
