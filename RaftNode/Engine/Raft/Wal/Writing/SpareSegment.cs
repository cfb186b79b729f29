using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using RaftNode.Raft.Wal.Segments;

namespace RaftNode.Raft.Wal.Writing;

/// <summary>Keeps an obsolete segment for reuse, which gives <see cref="PreallocatedSpace"/> at no cost.</summary>
/// <remarks>
/// <para>
/// Old content is never taken for new. The header has the segment's number, and every checksum is seeded with it, so another number always
/// gives another checksum (<see cref="LogIdentity.Seed"/>).
/// </para>
/// <para>
/// That holds as long as no file gets the same number twice. Only a start reuses numbers, those of void segments. So a start removes the
/// spare file (<see cref="Recovery.LogRepair"/>), and void segments are never kept.
/// </para>
/// </remarks>
internal sealed class SpareSegment(IDisk disk, LogLimits limits)
{
    /// <summary>
    /// Longer ones, by as many times a full segment, had a batch that was longer than a segment: the next one would waste the room.
    /// </summary>
    private const int MaxSegments = 2;

    private bool _isThere;

    /// <summary>Makes the file of a new segment.</summary>
    public IDiskFile Begin(ulong number)
    {
        var name = SegmentName.Of(number);
        if (!_isThere)
        {
            return disk.Create(name);
        }

        disk.Rename(SegmentName.Spare, name);
        _isThere = false;
        return disk.Open(name);
    }

    /// <summary>
    /// Removes a segment, or keeps it. The folder is to be synced before another one is begun: else a loss of power gives it back as it is
    /// then.
    /// </summary>
    public void Remove(Segment segment)
    {
        var name = SegmentName.Of(segment.Number);
        if (_isThere || limits.PreparedBytes == 0
            || segment.Length < limits.SegmentBytes || segment.Length >= limits.SegmentBytes * MaxSegments)
        {
            disk.Delete(name);
            return;
        }

        disk.Rename(name, SegmentName.Spare);
        _isThere = true;
    }
}
