using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using Simulation.Disks;

namespace RaftNode.Tests.Raft.Wal.Writing;

/// <summary>Tests that a compacted segment file is reused as a new segment, and that its old contents are never read.</summary>
public sealed class SpareSegmentTests
{
    private static readonly LogLimits Limits = new() { SegmentBytes = 500 };

    [Fact]
    public void A_compacted_segment_is_reused_as_the_next_segment()
    {
        var disk = new FaultyDisk();
        using (var log = LogWrites.Open(disk, limits: Limits))
        {
            Write(log, 1, 3);
            var third = disk.Read(SegmentName.Format(2));
            log.Log.Compact(18);
            Assert.Equal(["identity", SegmentName.Format(3), SegmentName.Spare, "term"], disk.List().Order(StringComparer.Ordinal));
            Assert.Equal(third, disk.Read(SegmentName.Spare));

            Write(log, 4, 1);
            Assert.Equal(["identity", SegmentName.Format(3), SegmentName.Format(4), "term"], disk.List().Order(StringComparer.Ordinal));
            Assert.Equal(third.Length, disk.Read(SegmentName.Format(4)).Length);
            log.Write(LogWrites.Append(LogWrites.Entry(1, 25, "behind")));
            var entries = new List<LogEntry>();
            Assert.True(log.Reader.TryRead(13, 99, long.MaxValue, entries));
            Assert.Equal([.. LogWrites.Entries(1, 13, 12, payloadBytes: 60), LogWrites.Entry(1, 25, "behind")], entries);
        }

        disk.CutPower(new Random(1), 0);
        using (var log = LogWrites.Open(disk, new LogPosition(1, 18), Limits))
        {
            Assert.Null(log.Damage);
            Assert.Equal([.. LogWrites.Entries(1, 19, 6, payloadBytes: 60), LogWrites.Entry(1, 25, "behind")], log.State.Entries);
        }
    }

    [Fact]
    public void Old_data_in_a_reused_segment_is_not_counted_in_the_statistics()
    {
        var disk = new FaultyDisk();
        using var log = LogWrites.Open(disk, limits: Limits with { SegmentBytes = 2000, PreallocatedBytes = 400 });
        Write(log, 1, 4);
        log.Log.Compact(18);
        log.Write(LogWrites.Append(LogWrites.Entry(1, 25)));

        Assert.True(
            log.Log.Statistics().Bytes < disk.List().Where(name => SegmentName.TryParse(name, out _)).Sum(name => disk.Read(name).Length));
        Assert.Equal(
            disk.List().Count(name => SegmentName.TryParse(name, out _)), log.Log.Statistics().Segments);
    }

    [Fact]
    public void A_reader_with_a_reused_segment_open_returns_no_wrong_entries()
    {
        var disk = new FaultyDisk();
        using var log = LogWrites.Open(disk, limits: Limits);
        Write(log, 1, 3);
        var reader = new LogReader(disk, LogWrites.Identity, log.Log.Index);
        Assert.True(reader.TryRead(8, 8, long.MaxValue, []));

        log.Log.Compact(18);
        Write(log, 4, 2);
        var entries = new List<LogEntry>();
        Assert.False(reader.TryRead(8, 8, long.MaxValue, entries));
        Assert.True(reader.TryRead(19, 30, long.MaxValue, entries));
        Assert.Equal(LogWrites.Entries(1, 19, 12, payloadBytes: 60), entries);
    }

    [Fact]
    public void Segments_that_are_too_short_or_too_long_are_not_kept()
    {
        foreach (var count in new[] { 1, 40 })
        {
            var disk = new FaultyDisk();
            using var log = LogWrites.Open(disk, limits: Limits);
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1, count, payloadBytes: 60)));
            log.Write(new LogWrite { Number = 1, Reset = new LogPosition(1, 99) });
            Assert.DoesNotContain(SegmentName.Spare, disk.List());
        }
    }

    [Fact]
    public void Segment_reuse_survives_a_power_loss_at_any_step_and_another_after_restart()
    {
        for (var step = 0; step < 30; step++)
        {
            for (var next = 0; next < 20; next++)
            {
                var random = new Random((step * 100) + next);
                var disk = new FaultyDisk();
                var acknowledged = 18;
                using (var log = LogWrites.Open(disk, limits: Limits))
                {
                    Write(log, 1, 3);
                    disk.ChangesLeft = step;
                    acknowledged += Try(() => log.Log.Compact(18)) && Try(() => Write(log, 4, 1)) ? 6 : 0;
                }

                disk.CutPower(random, random.Next(3) / 2.0);
                using (var log = LogWrites.Open(disk, new LogPosition(1, 12), Limits))
                {
                    Assert.Null(log.Damage);
                    Assert.DoesNotContain(SegmentName.Spare, disk.List());
                    Assert.InRange(12 + log.State.Entries.Count, acknowledged, 24);
                    acknowledged = 12 + log.State.Entries.Count;
                    log.Log.Compact(12);
                    disk.ChangesLeft = next;

                    // Use a new term, so that these entries can be distinguished from any that were lost.
                    var entries = LogWrites.Entries(2, acknowledged + 1, 6, payloadBytes: 60);
                    Try(() => log.Write(LogWrites.Append(entries)));
                }

                disk.CutPower(random, random.Next(3) / 2.0);
                using (var log = LogWrites.Open(disk, new LogPosition(1, 12), Limits))
                {
                    Assert.Null(log.Damage);
                    Assert.True(12 + log.State.Entries.Count >= acknowledged);
                    Assert.All(log.State.Entries, entry => Assert.Equal(entry.Index <= acknowledged ? 1 : 2, entry.Term));
                }
            }
        }
    }

    /// <summary>Writes full segments of six entries each.</summary>
    private static void Write(RecoveredLog log, int first, int count)
    {
        for (var i = first - 1; i < first - 1 + count; i++)
        {
            log.Write(LogWrites.Append(LogWrites.Entries(1, (i * 6) + 1, 6, payloadBytes: 60)));
        }
    }

    private static bool Try(Action action)
    {
        try
        {
            action();
            return true;
        }
        catch (DiskException)
        {
            return false;
        }
    }
}
