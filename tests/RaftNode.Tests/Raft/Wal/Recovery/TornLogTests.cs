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
    public void A_log_whose_last_batch_ends_anywhere_is_the_one_before()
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
    public void A_batch_that_is_there_twice_is_taken_once()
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
    public void A_log_whose_acknowledged_end_is_missing_from_anywhere_on_says_so()
    {
        var disk = Written();
        foreach (var name in Segments(disk))
        {
            // A segment may end with zeros. Losing those isn't data loss.
            var whole = disk.Read(name);
            for (var length = 0; length < whole.AsSpan().TrimEnd((byte)0).Length; length++)
            {
                var torn = disk.Copy();
                torn.Overwrite(name, whole[..length]);

                AssertTold(torn, $"{name} truncated at {length}");
            }
        }
    }

    [Fact]
    public void Any_byte_that_changed_anywhere_is_told_or_without_effect()
    {
        var disk = Written();
        var told = 0;
        foreach (var name in disk.List())
        {
            foreach (var offset in disk.Offsets(name))
            {
                var decayed = disk.Copy();
                decayed.Flip(name, offset, offset % 8);
                told += AssertToldOrWithoutEffect(decayed, $"{name} at {offset}") ? 1 : 0;
            }
        }

        Assert.True(told > Segments(disk).Sum(name => disk.Read(name).Length) * 0.9, $"Only {told} corruptions were reported.");
    }

    [Fact]
    public void Any_file_that_is_missing_is_told()
    {
        var disk = Written();
        foreach (var name in Segments(disk))
        {
            var copy = disk.Copy();
            copy.Lose(name);
            AssertTold(copy, $"without {name}");
        }

        foreach (var name in new[] { "term", "identity" })
        {
            var copy = disk.Copy();
            copy.Lose(name);
            Assert.Contains("join", Assert.Throws<LogException>(() => LogWrites.Open(copy)).Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Damage_is_remembered_until_the_log_is_as_far_again()
    {
        var disk = Written();
        disk.Flip(Segments(disk)[1], 200, 0);
        LogPosition mustReach;
        using (var log = LogWrites.Open(disk, limits: SmallSegments))
        {
            mustReach = log.State.HardState.MustReach;
            Assert.Equal(new LogPosition(2, 12), mustReach);
            Assert.NotNull(log.Damage);
            Assert.InRange(log.State.Entries.Count, 1, 11);
        }

        using (var log = LogWrites.Open(disk, limits: SmallSegments))
        {
            Assert.Equal(mustReach, log.State.HardState.MustReach);
            Assert.NotNull(log.Damage);
            var last = log.State.Entries.Count;
            log.Write(LogWrites.Append(LogWrites.Entries(2, last + 1, 12 - last)));
        }

        using (var log = LogWrites.Open(disk, limits: SmallSegments))
        {
            Assert.Equal(LogPosition.Origin, log.State.HardState.MustReach);
            Assert.Null(log.Damage);
            Assert.Equal(12, log.State.Entries.Count);
        }
    }

    [Fact]
    public void Damage_is_told_again_when_the_power_goes_at_any_step_of_its_repair()
    {
        for (var step = 0; ; step++)
        {
            var disk = Written();
            disk.Flip(Segments(disk)[1], 200, 0);
            disk.ChangesLeft = step;
            var isWhole = TryOpen(disk);
            disk.CutPower(new Random(step), 0.5);
            using var log = LogWrites.Open(disk, limits: SmallSegments);
            Assert.Equal(new LogPosition(2, 12), log.State.HardState.MustReach);
            if (isWhole)
            {
                Assert.True(step > 5);
                return;
            }
        }
    }

    [Fact]
    public void What_a_sync_failed_to_bring_to_the_disk_is_brought_there_by_the_next_start()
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
    private static FaultyDisk Written()
    {
        var disk = new FaultyDisk();
        using var log = LogWrites.Open(disk, limits: SmallSegments);
        log.Write(LogWrites.Vote(1, 3));
        log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 5)));
        log.Write(new LogWrite { Number = 0, TruncateFrom = 4, HardState = new HardState(2, 9, LogPosition.Origin), Entries = LogWrites.Entries(2, 4, 3) });
        log.Write(LogWrites.Append(LogWrites.Entries(2, 7, 4)));
        log.Write(LogWrites.Append(LogWrites.Entries(2, 11, 2)));
        disk.SettleAll();
        return disk;
    }

    private static string[] Segments(FaultyDisk disk) => [.. disk.List().Where(name => name.StartsWith("log-", StringComparison.Ordinal)).Order(StringComparer.Ordinal)];

    private static void AssertTold(FaultyDisk disk, string what) => Assert.True(AssertToldOrWithoutEffect(disk, what), what);

    private static bool AssertToldOrWithoutEffect(FaultyDisk disk, string what)
    {
        LogEntry[] all = [.. LogWrites.Entries(1, 1, 3), .. LogWrites.Entries(2, 4, 3), .. LogWrites.Entries(2, 7, 4), .. LogWrites.Entries(2, 11, 2)];
        LogEntry[] cut = LogWrites.Entries(1, 1, 5);
        try
        {
            using var log = LogWrites.Open(disk, limits: SmallSegments);
            var found = log.State.Entries;
            Assert.True(found.SequenceEqual(all.Take(found.Count)) || found.SequenceEqual(cut), what);
            Assert.Equal((2, 9ul), (log.State.HardState.Term, log.State.HardState.Vote));
            Assert.True(found.Count == all.Length || log.State.HardState.MustReach == new LogPosition(2, 12), what);
            Assert.Equal(found.Count != all.Length, log.Damage is not null);
            return log.Damage is not null;
        }
        catch (LogException)
        {
            return true;
        }
    }
}
