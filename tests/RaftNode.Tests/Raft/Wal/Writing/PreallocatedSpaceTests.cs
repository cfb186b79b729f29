using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using Simulation.Disks;

namespace RaftNode.Tests.Raft.Wal.Writing;

/// <summary>Tests that preallocating segment space doesn't change the log's behavior.</summary>
public sealed class PreallocatedSpaceTests
{
    private const string First = "log-00000000000000000001";
    private static readonly LogLimits Limits = new() { SegmentBytes = 100_000, PreallocatedBytes = 1000 };

    [Fact]
    public void Batches_overwrite_preallocated_zeros_and_the_file_grows_when_they_run_out()
    {
        var disk = new FaultyDisk();
        using var log = LogWrites.Open(disk, limits: Limits);
        var (growths, length) = (0, 0);
        for (var i = 1; i <= 100; i++)
        {
            log.Write(LogWrites.Append(LogWrites.Entry(1, i, "x")));
            growths += disk.Read(First).Length > length ? 1 : 0;
            length = disk.Read(First).Length;
            Assert.InRange(length - log.Log.Statistics().Bytes, 0, 1000);
        }

        // Each of the 100 batches is 88 bytes, and the file grows by about 1,000 bytes at a time.
        Assert.InRange(growths, 8, 10);
        Assert.Equal(new byte[length - log.Log.Statistics().Bytes], disk.Read(First)[(int)log.Log.Statistics().Bytes..]);
    }

    [Fact]
    public void No_space_is_preallocated_after_a_large_batch_or_beyond_the_segment_size()
    {
        var disk = new FaultyDisk();
        using var log = LogWrites.Open(disk, limits: Limits);
        log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 1, payloadBytes: 40_000)));
        Assert.Equal(log.Log.Statistics().Bytes, disk.Read(First).Length);

        log.Write(LogWrites.Append(LogWrites.Entries(1, 2, 1, payloadBytes: 30_000)));
        log.Write(LogWrites.Append(LogWrites.Entries(1, 3, 1, payloadBytes: 29_000)));
        Assert.Equal(100_000, disk.Read(First).Length);

        log.Write(LogWrites.Append(LogWrites.Entries(1, 4, 1, payloadBytes: 3000)));
        Assert.Equal(log.Log.Statistics().Bytes, disk.Read(First).Length);
    }

    [Fact]
    public void Preallocation_does_not_reduce_the_batches_that_fit_on_a_nearly_full_disk()
    {
        for (var room = 0; room < 3000; room += 7)
        {
            var (_, plain) = WriteUntilFull(LogWrites.NoPreallocation, room);
            var (disk, preallocated) = WriteUntilFull(Limits, room);

            Assert.True(preallocated >= plain, $"Only {preallocated} of {plain} batches fit in {room} bytes.");
            disk.Kill();
            using var log = LogWrites.Open(disk, limits: Limits);
            Assert.Null(log.Damage);
            Assert.True(log.State.Entries.Count >= preallocated);
        }
    }

    [Fact]
    public void A_failed_preallocation_is_released_and_retried_with_the_next_segment()
    {
        var disk = new FaultyDisk();
        var limits = Limits with { SegmentBytes = 500 };
        using var log = LogWrites.Open(disk, limits: limits);
        disk.FreeBytes = 300;
        log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 1)));
        Assert.Equal(log.Log.Statistics().Bytes, disk.Read(First).Length);
        Assert.Equal(300 - log.Log.Statistics().Bytes, disk.FreeBytes);

        disk.FreeBytes = null;
        log.Write(LogWrites.Append(LogWrites.Entries(1, 2, 1, payloadBytes: 300)));
        Assert.Equal(log.Log.Statistics().Bytes, disk.Read(First).Length);
        log.Write(LogWrites.Append(LogWrites.Entries(1, 3, 1)));
        Assert.Equal(500, disk.Read("log-00000000000000000002").Length);
    }

    private static (FaultyDisk Disk, int Batches) WriteUntilFull(LogLimits limits, long room)
    {
        var disk = new FaultyDisk();
        using var log = LogWrites.Open(disk, limits: limits);
        disk.FreeBytes = room;
        for (var i = 1; ; i++)
        {
            try
            {
                log.Write(LogWrites.Append(LogWrites.Entry(1, i, "x")));
            }
            catch (DiskException exception)
            {
                Assert.True(exception.IsFull);
                return (disk, i - 1);
            }
        }
    }
}
