using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using Simulation.Disks;

namespace RaftNode.Tests.Raft.Wal.Recovery;

/// <summary>
/// Tests that recovery truncates writes torn by a power loss, and reports corruption of acknowledged data (scenarios B10 and K1).
/// </summary>
public sealed class TornLogTests
{
    private const string First = "log-00000000000000000001";
    private static readonly LogLimits SmallSegments = new() { SegmentBytes = 300 };

    [Fact]
    public void A_torn_last_batch_is_discarded()
    {
        var disk = new FaultyDisk();
        byte[] term;
        long before;
        using (var log = LogWrites.Open(disk))
        {
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 3)));
            term = disk.Read("term");
            before = disk.Read(First).Length;
            log.Write(LogWrites.Append(LogWrites.Entries(1, 4, 2, payloadBytes: 33)));
        }

        var whole = disk.Read(First);
        for (var length = before; length <= whole.Length; length++)
        {
            // A batch that was never fsynced is incomplete and has no sync marker in the term file.
            var torn = disk.Copy();
            torn.Overwrite(First, whole[..(int)length]);
            torn.Overwrite("term", length < whole.Length ? term : disk.Read("term"));

            using var log = LogWrites.Open(torn);

            Assert.Null(log.Damage);
            Assert.Equal(length == whole.Length ? 5 : 3, log.State.Entries.Count);
            Assert.Equal(length == whole.Length ? whole.Length : before, torn.Read(First).Length);
        }
    }

    [Fact]
    public void A_duplicated_batch_is_recovered_once()
    {
        var disk = new FaultyDisk();
        long before;
        using (var log = LogWrites.Open(disk))
        {
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 3)));
            before = disk.Read(First).Length;
            log.Write(LogWrites.Append(LogWrites.Entries(1, 4, 2)));
        }

        var whole = disk.Read(First);
        disk.Overwrite(First, [.. whole, .. whole[(int)before..]]);

        using (var log = LogWrites.Open(disk))
        {
            Assert.Null(log.Damage);
            Assert.Equal(5, log.State.Entries.Count);
        }

        Assert.Equal(whole, disk.Read(First));
    }

    [Fact]
    public void Truncation_of_acknowledged_data_is_reported_at_any_offset()
    {
        var disk = CreateDisk();
        foreach (var name in Segments(disk))
        {
            // A segment may end with zeros. Losing those isn't data loss.
            var whole = disk.Read(name);
            for (var length = 0; length < whole.AsSpan().TrimEnd((byte)0).Length; length++)
            {
                var torn = disk.Copy();
                torn.Overwrite(name, whole[..length]);

                AssertReported(torn, $"{name} truncated at {length}");
            }
        }
    }

    [Fact]
    [Trait("Duration", "Long")]
    public void Any_corrupted_byte_is_either_reported_or_harmless()
    {
        var disk = CreateDisk();
        var reported = 0;
        foreach (var name in disk.List())
        {
            foreach (var offset in disk.Offsets(name))
            {
                var corrupted = disk.Copy();
                corrupted.Flip(name, offset, offset % 8);
                reported += AssertReportedOrHarmless(corrupted, $"{name} at {offset}") ? 1 : 0;
            }
        }

        Assert.True(reported > Segments(disk).Sum(name => disk.Read(name).Length) * 0.9, $"Only {reported} corruptions were reported.");
    }

    [Fact]
    public void Any_missing_file_is_reported()
    {
        var disk = CreateDisk();
        foreach (var name in Segments(disk))
        {
            var copy = disk.Copy();
            copy.Lose(name);
            AssertReported(copy, $"without {name}");
        }

        foreach (var name in new[] { "term", "identity" })
        {
            var copy = disk.Copy();
            copy.Lose(name);
            Assert.Contains("join", Assert.Throws<LogException>(() => LogWrites.Open(copy)).Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Data_loss_is_reported_until_the_log_reaches_the_repair_target()
    {
        var disk = CreateDisk();
        disk.Flip(Segments(disk)[1], 200, 0);
        LogPosition repairTarget;
        using (var log = LogWrites.Open(disk, limits: SmallSegments))
        {
            repairTarget = log.State.HardState.RepairTarget;
            Assert.Equal(new LogPosition(2, 12), repairTarget);
            Assert.NotNull(log.Damage);
            Assert.InRange(log.State.Entries.Count, 1, 11);
        }

        using (var log = LogWrites.Open(disk, limits: SmallSegments))
        {
            Assert.Equal(repairTarget, log.State.HardState.RepairTarget);
            Assert.NotNull(log.Damage);
            var last = log.State.Entries.Count;
            log.Write(LogWrites.Append(LogWrites.Entries(2, last + 1, 12 - last)));
        }

        using (var log = LogWrites.Open(disk, limits: SmallSegments))
        {
            Assert.Equal(LogPosition.Origin, log.State.HardState.RepairTarget);
            Assert.Null(log.Damage);
            Assert.Equal(12, log.State.Entries.Count);
        }
    }

    [Fact]
    public void Data_loss_is_still_reported_after_a_power_loss_during_recovery()
    {
        for (var step = 0; ; step++)
        {
            var disk = CreateDisk();
            disk.Flip(Segments(disk)[1], 200, 0);
            disk.ChangesLeft = step;
            var isOpened = TryOpen(disk);
            disk.CutPower(new Random(step), 0.5);
            using var log = LogWrites.Open(disk, limits: SmallSegments);
            Assert.Equal(new LogPosition(2, 12), log.State.HardState.RepairTarget);
            if (isOpened)
            {
                Assert.True(step > 5);
                return;
            }
        }
    }

    [Fact]
    public void Data_from_a_failed_fsync_is_persisted_on_the_next_start()
    {
        // Scenario B11: after a failed fsync, the OS marks the pages as clean but still serves them from the page cache.
        var disk = new FaultyDisk();
        using (var log = LogWrites.Open(disk))
        {
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 3)));
            disk.SyncsLeft = 0;
            Assert.Throws<DiskException>(() => log.Write(LogWrites.Append(LogWrites.Entries(1, 4, 3))));
        }

        disk.Kill();
        using (var log = LogWrites.Open(disk))
        {
            Assert.Equal(6, log.State.Entries.Count);
        }

        disk.CutPower(new Random(1), 0);
        using (var log = LogWrites.Open(disk))
        {
            Assert.Equal(6, log.State.Entries.Count);
        }
    }

    private static bool TryOpen(FaultyDisk disk)
    {
        try
        {
            LogWrites.Open(disk, limits: SmallSegments).Dispose();
            return true;
        }
        catch (DiskException)
        {
            return false;
        }
    }

    /// <summary>Creates a disk with a multi-segment log in which every write was acknowledged.</summary>
    private static FaultyDisk CreateDisk()
    {
        var disk = new FaultyDisk();
        using var log = LogWrites.Open(disk, limits: SmallSegments);
        log.Write(LogWrites.Vote(1, 3));
        log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 5)));
        log.Write(new LogWrite
        {
            Number = 0,
            TruncateFrom = 4,
            HardState = new HardState(2, 9, LogPosition.Origin),
            Entries = LogWrites.Entries(2, 4, 3),
        });
        log.Write(LogWrites.Append(LogWrites.Entries(2, 7, 4)));
        log.Write(LogWrites.Append(LogWrites.Entries(2, 11, 2)));
        disk.FlushAll();
        return disk;
    }

    private static string[] Segments(FaultyDisk disk) =>
        [.. disk.List().Where(name => name.StartsWith("log-", StringComparison.Ordinal)).Order(StringComparer.Ordinal)];

    private static void AssertReported(FaultyDisk disk, string description) =>
        Assert.True(AssertReportedOrHarmless(disk, description), description);

    private static bool AssertReportedOrHarmless(FaultyDisk disk, string description)
    {
        LogEntry[] all =
            [.. LogWrites.Entries(1, 1, 3), .. LogWrites.Entries(2, 4, 3), .. LogWrites.Entries(2, 7, 4), .. LogWrites.Entries(2, 11, 2)];
        LogEntry[] cut = LogWrites.Entries(1, 1, 5);
        try
        {
            using var log = LogWrites.Open(disk, limits: SmallSegments);
            var found = log.State.Entries;
            Assert.True(found.SequenceEqual(all.Take(found.Count)) || found.SequenceEqual(cut), description);
            Assert.Equal((2, 9ul), (log.State.HardState.Term, log.State.HardState.Vote));
            Assert.True(found.Count == all.Length || log.State.HardState.RepairTarget == new LogPosition(2, 12), description);
            Assert.Equal(found.Count != all.Length, log.Damage is not null);
            return log.Damage is not null;
        }
        catch (LogException)
        {
            return true;
        }
    }
}
