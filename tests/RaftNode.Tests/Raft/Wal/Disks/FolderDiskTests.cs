using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using TestServers;

namespace RaftNode.Tests.Raft.Wal.Disks;

/// <summary>Tests the write-ahead log on a real file system.</summary>
public sealed class FolderDiskTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_log_is_what_was_written_after_any_number_of_starts()
    {
        var random = new Random(1);
        var limits = new LogLimits { SegmentBytes = 50_000 };
        var model = LogModel.Empty;
        for (var start = 0; start < 10; start++)
        {
            using var disk = new FolderDisk(_folder.Path);
            using var log = LogWrites.Open(disk, limits: limits);
            Assert.True(model.IsSame(log.Model()));
            for (var i = 0; i < 20; i++)
            {
                // Include some large entries, which are written without being copied.
                var entries = Enumerable.Range(1, random.Next(5)).Select(_ => random.Next(20) == 0 ? random.Next(300_000) : random.Next(300))
                    .Select((length, at) => new LogEntry(new LogPosition(start + 1, model.Last.Index + at + 1), EntryKind.Data, Bytes(random, length)));
                var write = new LogWrite { Number = i, Entries = [.. entries], HardState = new HardState(start + 1, (ulong)i, LogPosition.Origin) };
                log.Write(write);
                model = model.After(write);
            }
        }

        Assert.True(Directory.GetFiles(_folder.Path, "log-*").Length > 3);
    }

    [Fact]
    public void Files_that_are_not_needed_any_more_are_removed()
    {
        var limits = LogWrites.Unprepared with { SegmentBytes = 1000 };
        using var disk = new FolderDisk(_folder.Path);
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
    public void A_file_that_is_torn_in_the_folder_is_cut()
    {
        using (var disk = new FolderDisk(_folder.Path))
        using (var log = LogWrites.Open(disk))
        {
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 3)));
        }

        var path = Path.Combine(_folder.Path, "log-00000000000000000001");
        var length = new FileInfo(path).Length;
        File.AppendAllText(path, "what a loss of power left of a batch");

        using (var disk = new FolderDisk(_folder.Path))
        using (var log = LogWrites.Open(disk))
        {
            Assert.Null(log.Damage);
            Assert.Equal(3, log.State.Entries.Count);
        }

        Assert.Equal(length, new FileInfo(path).Length);
    }

    [Fact]
    public void A_disk_without_room_is_told_from_one_that_fails()
    {
        using var full = new FolderFile("/dev/full", FileMode.Open);
        var problem = Assert.Throws<DiskException>(() => full.Write("x"u8, 0));
        Assert.True(problem.IsFull);
        Assert.StartsWith("No space left on device", problem.Message, StringComparison.Ordinal);

        using var disk = new FolderDisk(_folder.Path);
        var missing = Assert.Throws<DiskException>(() => disk.Open("missing"));
        Assert.False(missing.IsFull);
    }

    [Fact]
    public void A_file_that_may_not_get_longer_is_a_disk_without_room()
    {
        using var disk = new FolderDisk(_folder.Path);
        using var file = disk.Create("file");

        var problem = Assert.Throws<DiskException>(() => file.Write("x"u8, 1L << 62));
        Assert.True(problem.IsFull);
    }

    [Fact]
    public void The_name_of_each_new_folder_is_brought_to_the_disk_in_the_folder_above_it()
    {
        var data = Path.Combine(_folder.Path, "data");
        var raft = Path.Combine(data, "raft");
        var names = new List<string>();

        using var disk = new FolderDisk(raft, TimeSpan.Zero, Assert.Fail, folder => names.AddRange(Directory.GetDirectories(folder)));

        Assert.Equal([data, raft], names);
    }

    [Fact]
    public void A_parent_that_may_not_be_read_is_no_obstacle_but_a_failed_sync_is()
    {
        const int AccessDenied = 13;
        const int InputOutputError = 5;

        Open(AccessDenied).Dispose();
        Assert.Throws<DiskException>(() => Open(InputOutputError));

        FolderDisk Open(int error) =>
            new(_folder.Path, TimeSpan.Zero, Assert.Fail, _ => throw new IOException("No sync", new IOException("Refused", error)));
    }

    [Fact]
    public void A_folder_is_used_by_one_at_a_time()
    {
        using (new FolderDisk(_folder.Path))
        {
            var problem = Assert.Throws<DiskException>(() => new FolderDisk(_folder.Path));
            Assert.StartsWith(
                $"Could not lock {_folder.Path}. Another process may be using the directory: ",
                problem.Message, StringComparison.Ordinal);
        }

        new FolderDisk(_folder.Path).Dispose();
    }

    [Fact]
    public void A_folder_that_its_user_is_leaving_is_waited_for_and_told_of_once()
    {
        var former = new FolderDisk(_folder.Path);
        var told = new List<string>();

        using var disk = new FolderDisk(_folder.Path, TimeSpan.FromMinutes(1), problem =>
        {
            told.Add(problem);
            former.Dispose();
        });

        Assert.Contains("being used by another process", Assert.Single(told), StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_of_text_in_place_of_a_folder_is_a_failure_of_the_disk()
    {
        var path = Path.Combine(_folder.Path, "file");
        File.WriteAllText(path, "");

        Assert.Throws<DiskException>(() => new FolderDisk(path));
    }

    [Fact]
    public void What_is_behind_the_end_of_a_file_is_not_read()
    {
        using var disk = new FolderDisk(_folder.Path);
        using var file = disk.Create("file");
        file.Write("0123456789"u8, 0);
        file.Cut(6);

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
