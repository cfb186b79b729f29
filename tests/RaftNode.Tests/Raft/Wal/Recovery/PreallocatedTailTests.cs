using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Format;
using Simulation.Disks;

namespace RaftNode.Tests.Raft.Wal.Recovery;

/// <summary>
/// Tests that recovery never mistakes preallocated zeros or old data in a reused segment for log entries or for corruption (scenarios B10
/// and K1).
/// </summary>
public sealed class PreallocatedTailTests
{
    private const string First = "log-00000000000000000001";
    private const string Second = "log-00000000000000000002";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Duration", "Long")]
    public void A_torn_unsynced_batch_is_discarded_without_reporting_corruption(bool hasOldBytes)
    {
        var (disk, term, before, end) = CreateDisk();
        var tail = Tail(hasOldBytes, disk.Read(First).Length);
        foreach (var torn in Torn(disk.Read(First), tail, before, end))
        {
            var copy = disk.Copy();
            copy.Overwrite(First, torn);
            copy.Overwrite("term", term);
            using (var log = LogWrites.Open(copy))
            {
                Assert.Null(log.Damage);
                Assert.Equal(LogWrites.Entries(1, 1, log.State.Entries.Count), log.State.Entries);
                Assert.Equal(torn.AsSpan(0, end).SequenceEqual(disk.Read(First).AsSpan(0, end)) ? 5 : 3, log.State.Entries.Count);
                Assert.Equal(log.State.Entries.Count == 5 ? end : before, copy.Read(First).Length);
                log.Write(LogWrites.Append(LogWrites.Entries(2, log.State.Entries.Count + 1, 1)));
            }

            using (var log = LogWrites.Open(copy))
            {
                Assert.Null(log.Damage);
                Assert.Equal(2, log.State.Entries[^1].Term);
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_torn_acknowledged_batch_is_reported_as_corruption(bool hasOldBytes)
    {
        var (disk, _, before, end) = CreateDisk();
        var whole = disk.Read(First);
        foreach (var torn in Torn(whole, Tail(hasOldBytes, whole.Length), before, end)
            .Where(torn => !torn.AsSpan(0, end).SequenceEqual(whole.AsSpan(0, end))))
        {
            var copy = disk.Copy();
            copy.Overwrite(First, torn);
            using var log = LogWrites.Open(copy);
            Assert.NotNull(log.Damage);
            Assert.Equal(new LogPosition(1, 5), log.State.HardState.RepairTarget);
            Assert.Equal(LogWrites.Entries(1, 1, 3), log.State.Entries);
        }
    }

    [Fact]
    public void Without_a_sync_marker_a_corrupt_batch_is_detected_from_the_next_batch()
    {
        var disk = new FaultyDisk();
        using (var log = LogWrites.Open(disk, limits: new LogLimits { PreallocatedBytes = 2000 }))
        {
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 3)));
            var term = disk.Read("term");
            var before = log.Log.Statistics().Bytes;
            log.Write(LogWrites.Append(LogWrites.Entries(1, 4, 2)));
            log.Write(LogWrites.Append(LogWrites.Entries(1, 6, 2)));
            disk.FlushAll();
            disk.Overwrite("term", term);
            disk.Flip(First, before + 60, 0);
        }

        using (var log = LogWrites.Open(disk))
        {
            Assert.NotNull(log.Damage);
            Assert.Equal(new LogPosition(1, 7), log.State.HardState.RepairTarget);
            Assert.Equal(LogWrites.Entries(1, 1, 3), log.State.Entries);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_segment_can_end_anywhere_in_its_preallocated_space(bool hasOldBytes)
    {
        var (disk, _, _, end) = CreateDisk();
        var whole = disk.Read(First);
        var tail = Tail(hasOldBytes, whole.Length);
        for (var length = end; length <= whole.Length; length++)
        {
            var copy = disk.Copy();
            copy.Overwrite(First, [.. whole[..end], .. tail[end..length]]);
            using var log = LogWrites.Open(copy);
            Assert.Null(log.Damage);
            Assert.Equal(LogWrites.Entries(1, 1, 5), log.State.Entries);
            Assert.Equal(end, log.Log.Statistics().Bytes);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_closed_segment_can_have_trailing_bytes_but_no_missing_data(bool hasOldBytes)
    {
        var limits = new LogLimits { SegmentBytes = 400 };
        var disk = new FaultyDisk();
        using (var log = LogWrites.Open(disk, limits: limits))
        {
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 3)));
            log.Write(LogWrites.Append(LogWrites.Entries(1, 4, 3)));
            log.Write(LogWrites.Append(LogWrites.Entries(1, 7, 3)));
        }

        var whole = disk.Read(First);
        var longer = disk.Copy();
        longer.Overwrite(First, [.. whole, .. Tail(hasOldBytes, 2000)[whole.Length..]]);
        using (var log = LogWrites.Open(longer, limits: limits))
        {
            Assert.Null(log.Damage);
            Assert.Equal(LogWrites.Entries(1, 1, 9), log.State.Entries);
        }

        var tail = Tail(hasOldBytes, whole.Length);
        disk.Overwrite(First, [.. whole[..300], .. tail[300..]]);
        using (var log = LogWrites.Open(disk, limits: limits))
        {
            Assert.NotNull(log.Damage);
            Assert.Equal(new LogPosition(1, 9), log.State.HardState.RepairTarget);
            Assert.Equal(LogWrites.Entries(1, 1, 3), log.State.Entries);
        }
    }

    [Fact]
    public void Checksums_are_valid_only_for_the_original_segment_number()
    {
        var disk = new FaultyDisk();
        using (var log = LogWrites.Open(disk))
        {
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 20, payloadBytes: 30)));
            log.Write(new LogWrite { Number = 1, TruncateFrom = 15, Entries = LogWrites.Entries(2, 15, 3) });
        }

        var bytes = disk.Read(First);
        Assert.Equal((2, 24), CountIntact(bytes, 1));
        for (ulong number = 2; number < 300; number++)
        {
            Assert.Equal((0, 0), CountIntact(bytes, number));
            Assert.Equal((0, 0), CountIntact(bytes, number << 24));
        }
    }

    private static (int Batches, int Records) CountIntact(byte[] bytes, ulong number)
    {
        var seed = LogWrites.Identity.Seed(number);
        var (batches, records) = (0, 0);
        for (var offset = SegmentHeader.Length; offset + RecordHeader.Length <= bytes.Length; offset += LogFormat.Alignment)
        {
            batches += BatchHeader.TryRead(bytes.AsSpan(offset), seed, out _) ? 1 : 0;
            var record = RecordHeader.Read(bytes.AsSpan(offset));
            if (record.PayloadLength >= 0 && record.PayloadLength <= bytes.Length - offset - RecordHeader.Length)
            {
                var payload = bytes.AsSpan(offset + RecordHeader.Length, record.PayloadLength);
                records += RecordHeader.IsIntact(bytes.AsSpan(offset), seed, payload) && record.Type != RecordType.Batch ? 1 : 0;
            }
        }

        return (batches, records);
    }

    /// <summary>
    /// Writes a log with two batches. Returns the disk, the term file as it was after the first batch, and the end offset of each batch.
    /// </summary>
    private static (FaultyDisk Disk, byte[] Term, int Before, int End) CreateDisk()
    {
        var disk = new FaultyDisk();
        using var log = LogWrites.Open(disk, limits: new LogLimits { PreallocatedBytes = 700 });
        log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 3)));
        var term = disk.Read("term");
        var before = (int)log.Log.Statistics().Bytes;
        log.Write(LogWrites.Append(LogWrites.Entries(1, 4, 2)));
        disk.FlushAll();
        Assert.Equal(before + 700, disk.Read(First).Length);
        return (disk, term, before, (int)log.Log.Statistics().Bytes);
    }

    /// <summary>
    /// Returns the previous contents of a segment file: either zeros, or data from another segment that has similar batches at the same
    /// offsets.
    /// </summary>
    private static byte[] Tail(bool hasOldBytes, int length)
    {
        var bytes = new byte[length];
        if (hasOldBytes)
        {
            var disk = new FaultyDisk();
            using var log = LogWrites.Open(disk, limits: LogWrites.NoPreallocation with { SegmentBytes = 200 });
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 3)));
            log.Write(LogWrites.Append([.. LogWrites.Entries(1, 4, 3), .. LogWrites.Entries(1, 7, 40)]));
            disk.Read(Second).AsSpan(0, length).CopyTo(bytes);
        }

        return bytes;
    }

    /// <summary>
    /// Generates torn versions of a file. In each, only a prefix, a suffix, all but 24 bytes, or just 24 bytes of the last batch were
    /// written.
    /// </summary>
    private static IEnumerable<byte[]> Torn(byte[] whole, byte[] tail, int before, int end)
    {
        for (var offset = before; offset <= end; offset++)
        {
            var hole = Math.Min(offset + 24, end);
            yield return [.. whole[..offset], .. tail[offset..]];
            yield return [.. whole[..before], .. tail[before..offset], .. whole[offset..]];
            yield return [.. whole[..offset], .. tail[offset..hole], .. whole[hole..]];
            yield return [.. whole[..before], .. tail[before..offset], .. whole[offset..hole], .. tail[hole..]];
        }
    }
}
