using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;

namespace RaftNode.Raft.Wal.Writing;

/// <summary>Recycles an obsolete segment file as the next segment, which avoids the cost of preallocating space.</summary>
/// <remarks>
/// <para>Stale data in a recycled file fails validation, because every checksum is seeded with the segment number (see
/// <see cref="LogIdentity.Seed"/>).</para>
/// <para>This is safe only if a file never gets the same segment number twice. Numbers are reused only after recovery discards invalid
/// segments, so <see cref="Recovery.LogRepair"/> deletes both those segments and the spare file.</para>
/// </remarks>
internal sealed class SpareSegment(IDisk disk, LogLimits limits)
{
    /// <summary>
    /// The size limit for a recycled file, as a multiple of the normal segment size. Larger files are deleted because reusing them would
    /// waste disk space.
    /// </summary>
    private const int MaxSegments = 2;

    private bool _hasSpare;

    /// <summary>Creates the file for a new segment, reusing the spare file if there is one.</summary>
    public IDiskFile Begin(ulong number)
    {
        var name = SegmentName.Format(number);
        if (!_hasSpare)
        {
            return disk.Create(name);
        }

        disk.Rename(SegmentName.Spare, name);
        _hasSpare = false;
        return disk.Open(name);
    }

    /// <summary>
    /// Deletes a segment or keeps it as the spare file. The caller must sync the directory before starting another segment. Otherwise, a
    /// power loss could restore the old file name with new contents.
    /// </summary>
    public void Remove(Segment segment)
    {
        var name = SegmentName.Format(segment.Number);
        if (_hasSpare || limits.PreallocatedBytes == 0
            || segment.Length < limits.SegmentBytes || segment.Length >= limits.SegmentBytes * MaxSegments)
        {
            disk.Delete(name);
            return;
        }

        disk.Rename(name, SegmentName.Spare);
        _hasSpare = true;
    }
}
