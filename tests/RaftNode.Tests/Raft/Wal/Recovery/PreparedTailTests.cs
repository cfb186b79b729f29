using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Format;
using Simulation.Disks;

namespace RaftNode.Tests.Raft.Wal.Recovery;

/// <summary>
/// Tests that recovery never mistakes preallocated zeros or old data in a reused segment for log entries or for corruption (scenarios B10
/// and K1).
/// </summary>
public sealed class PreparedTailTests
{
    private const string First = "log-00000000000000000001";
    private const string Second = "log-00000000000000000002";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_batch_that_was_not_synced_may_have_come_in_any_part_over_what_was_there(bool hasOldBytes)
    {
        var (disk, term, before, end) = Written();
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
    public void A_batch_that_was_acknowledged_and_is_not_there_in_any_part_is_told(bool hasOldBytes)
    {
        var (disk, _, before, end) = Written();
        var whole = disk.Read(First);
        foreach (var torn in Torn(whole, Tail(hasOldBytes, whole.Length), before, end).Where(torn => !torn.AsSpan(0, end).SequenceEqual(whole.AsSpan(0, end))))
        {
            var copy = disk.Copy();
            copy.Overwrite(First, torn);
            using var log = LogWrites.Open(copy);
            Assert.NotNull(log.Damage);
            Assert.Equal(new LogPosition(1, 5), log.State.HardState.MustReach);
            Assert.Equal(LogWrites.Entries(1, 1, 3), log.State.Entries);
        }
    }

    [Fact]
    public void A_batch_that_decayed_is_told_by_the_next_one_when_no_mark_says_that_it_was_there()
    {
        var disk = new FaultyDisk();
        using (var log = LogWrites.Open(disk, limits: new LogLimits { PreparedBytes = 2000 }))
        {
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 3)));
            var term = disk.Read("term");
            var before = log.Log.Statistics().Bytes;
            log.Write(LogWrites.Append(LogWrites.Entries(1, 4, 2)));
            log.Write(LogWrites.Append(LogWrites.Entries(1, 6, 2)));
            disk.SettleAll();
            disk.Overwrite("term", term);
            disk.Flip(First, before + 60, 0);
        }

        using (var log = LogWrites.Open(disk))
        {
            Assert.NotNull(log.Damage);
            Assert.Equal(new LogPosition(1, 7), log.State.HardState.MustReach);
            Assert.Equal(LogWrites.Entries(1, 1, 3), log.State.Entries);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_file_ends_anywhere_in_what_was_prepared(bool hasOldBytes)
    {
        var (disk, _, _, end) = Written();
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
    public void A_segment_that_is_followed_by_another_one_may_have_anything_behind_its_end_but_lacks_nothing_before(bool hasOldBytes)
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
            Assert.Equal(new LogPosition(1, 9), log.State.HardState.MustReach);
            Assert.Equal(LogWrites.Entries(1, 1, 3), log.State.Entries);
        }
    }

    [Fact]
    public void What_was_written_under_one_number_is_intact_under_no_other()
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
    private static (FaultyDisk Disk, byte[] Term, int Before, int End) Written()
    {
        var disk = new FaultyDisk();
        using var log = LogWrites.Open(disk, limits: new LogLimits { PreparedBytes = 700 });
        log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 3)));
        var term = disk.Read("term");
        var before = (int)log.Log.Statistics().Bytes;
        log.Write(LogWrites.Append(LogWrites.Entries(1, 4, 2)));
        disk.SettleAll();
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
            using var log = LogWrites.Open(disk, limits: LogWrites.Unprepared with { SegmentBytes = 200 });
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
        for (var place = before; place <= end; place++)
        {
            var hole = Math.Min(place + 24, end);
            yield return [.. whole[..place], .. tail[place..]];
            yield return [.. whole[..before], .. tail[before..place], .. whole[place..]];
            yield return [.. whole[..place], .. tail[place..hole], .. whole[hole..]];
            yield return [.. whole[..before], .. tail[before..place], .. whole[place..hole], .. tail[hole..]];
        }
    }
}
