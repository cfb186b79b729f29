using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using TestServers;

namespace RaftNode.Tests.Raft.Wal.Disks;

/// <summary>Tests the write-ahead log on a real file system.</summary>
public sealed class DirectoryDiskTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_log_is_intact_after_repeated_restarts()
    {
        var random = new Random(1);
        var limits = new LogLimits { SegmentBytes = 50_000 };
        var model = LogModel.Empty;
        for (var start = 0; start < 10; start++)
        {
            using var disk = new DirectoryDisk(_folder.Path);
            using var log = LogWrites.Open(disk, limits: limits);
            Assert.True(model.IsSame(log.Model()));
            for (var i = 0; i < 20; i++)
            {
                // Include some large entries, which are written without being copied.
                var entries = Enumerable.Range(1, random.Next(5)).Select(_ =>
                    random.Next(20) == 0 ? random.Next(300_000) : random.Next(300))
                    .Select((length, at) =>
                        new LogEntry(new LogPosition(start + 1, model.Last.Index + at + 1), EntryKind.Data, Bytes(random, length)));
                var write =
                    new LogWrite { Number = i, Entries = [.. entries], HardState = new HardState(start + 1, (ulong)i, LogPosition.Origin) };
                log.Write(write);
                model = model.After(write);
            }
        }

        Assert.True(Directory.GetFiles(_folder.Path, "log-*").Length > 3);
    }

    [Fact]
    public void Obsolete_segments_are_deleted()
    {
        var limits = LogWrites.NoPreallocation with { SegmentBytes = 1000 };
        using var disk = new DirectoryDisk(_folder.Path);
        using var log = LogWrites.Open(disk, limits: limits);
        for (var i = 0; i < 10; i++)
        {
            log.Write(LogWrites.Append(LogWrites.Entries(1, (i * 10) + 1, 10, payloadBytes: 100)));
        }

        Assert.Equal(10, log.Log.Statistics().Segments);
        Assert.Equal(Directory.GetFiles(_folder.Path, "log-*").Sum(file => new FileInfo(file).Length), log.Log.Statistics().Bytes);
        log.Log.Compact(95);
        Assert.Equal(["log-00000000000000000010"], Directory.GetFiles(_folder.Path, "log-*").Select(Path.GetFileName));
        log.Write(new LogWrite { Number = 1, Reset = new LogPosition(2, 500) });
        Assert.Equal(["log-00000000000000000011"], Directory.GetFiles(_folder.Path, "log-*").Select(Path.GetFileName));
        Assert.Equal(new LogPosition(2, 500), log.Log.Statistics().Last);
    }

    [Fact]
    public void A_torn_segment_is_truncated()
    {
        using (var disk = new DirectoryDisk(_folder.Path))
        using (var log = LogWrites.Open(disk))
        {
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 3)));
        }

        var path = Path.Combine(_folder.Path, "log-00000000000000000001");
        var length = new FileInfo(path).Length;
        File.AppendAllText(path, "what a loss of power left of a batch");

        using (var disk = new DirectoryDisk(_folder.Path))
        using (var log = LogWrites.Open(disk))
        {
            Assert.Null(log.Damage);
            Assert.Equal(3, log.State.Entries.Count);
        }

        Assert.Equal(length, new FileInfo(path).Length);
    }

    [Fact]
    public void A_full_disk_is_distinguished_from_other_errors()
    {
        using var full = new LocalDiskFile("/dev/full", FileMode.Open);
        var error = Assert.Throws<DiskException>(() => full.Write("x"u8, 0));
        Assert.True(error.IsFull);
        Assert.StartsWith("No space left on device", error.Message, StringComparison.Ordinal);

        using var disk = new DirectoryDisk(_folder.Path);
        var missing = Assert.Throws<DiskException>(() => disk.Open("missing"));
        Assert.False(missing.IsFull);
    }

    [Fact]
    public void Exceeding_the_maximum_file_size_is_reported_as_a_full_disk()
    {
        using var disk = new DirectoryDisk(_folder.Path);
        using var file = disk.Create("file");

        var error = Assert.Throws<DiskException>(() => file.Write("x"u8, 1L << 62));
        Assert.True(error.IsFull);
    }

    [Fact]
    public void The_parent_of_each_new_directory_is_fsynced()
    {
        var data = Path.Combine(_folder.Path, "data");
        var raft = Path.Combine(data, "raft");
        var names = new List<string>();

        using var disk = new DirectoryDisk(raft, TimeSpan.Zero, Assert.Fail, folder => names.AddRange(Directory.GetDirectories(folder)));

        Assert.Equal([data, raft], names);
    }

    [Fact]
    public void An_unreadable_parent_directory_is_tolerated_but_a_failed_fsync_is_not()
    {
        const int AccessDenied = 13;
        const int InputOutputError = 5;

        Open(AccessDenied).Dispose();
        Assert.Throws<DiskException>(() => Open(InputOutputError));

        DirectoryDisk Open(int error) =>
            new(_folder.Path, TimeSpan.Zero, Assert.Fail, _ => throw new IOException("No sync", new IOException("Refused", error)));
    }

    [Fact]
    public void The_directory_is_locked_while_in_use()
    {
        using (new DirectoryDisk(_folder.Path))
        {
            var error = Assert.Throws<DiskException>(() => new DirectoryDisk(_folder.Path));
            Assert.StartsWith(
                $"Could not lock {_folder.Path}. Another process may be using the directory: ",
                error.Message, StringComparison.Ordinal);
        }

        new DirectoryDisk(_folder.Path).Dispose();
    }

    [Fact]
    public void Opening_a_locked_directory_waits_for_the_lock_and_reports_it_once()
    {
        var former = new DirectoryDisk(_folder.Path);
        var reported = new List<string>();

        using var disk = new DirectoryDisk(_folder.Path, TimeSpan.FromMinutes(1), error =>
        {
            reported.Add(error);
            former.Dispose();
        });

        Assert.Contains("being used by another process", Assert.Single(reported), StringComparison.Ordinal);
    }

    [Fact]
    public void A_regular_file_in_place_of_the_directory_throws_DiskException()
    {
        var path = Path.Combine(_folder.Path, "file");
        File.WriteAllText(path, "");

        Assert.Throws<DiskException>(() => new DirectoryDisk(path));
    }

    [Fact]
    public void Reads_stop_at_the_end_of_the_file()
    {
        using var disk = new DirectoryDisk(_folder.Path);
        using var file = disk.Create("file");
        file.Write("0123456789"u8, 0);
        file.Truncate(6);

        var bytes = new byte[10];
        Assert.Equal(4, file.Read(bytes, 2));
        Assert.Equal(0, file.Read(bytes, 6));
        Assert.Equal(0, file.Read(bytes, 60));
        Assert.Equal(6, file.Length);
    }

    private static byte[] Bytes(Random random, int length)
    {
        var bytes = new byte[length];
        random.NextBytes(bytes);
        return bytes;
    }
}
