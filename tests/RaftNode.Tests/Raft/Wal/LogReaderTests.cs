using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using Simulation.Disks;
using TestServers;

namespace RaftNode.Tests.Raft.Wal;

public sealed class LogReaderTests
{
    private static readonly LogLimits SmallSegments = new() { SegmentBytes = 2000, IndexSpacingBytes = 200, PreallocatedBytes = 700 };

    [Fact]
    public void Reading_any_range_after_truncations_returns_the_current_entries()
    {
        var disk = new FaultyDisk();
        using var log = LogWrites.Open(disk, limits: SmallSegments);
        var model = LogModel.Empty;
        for (var i = 0; i < 12; i++)
        {
            var write = new LogWrite { Number = i, TruncateFrom = i % 3 == 2 ? model.Last.Index - 4 : null };
            var last = model.After(write).Last;
            write = write with { Entries = LogWrites.Entries(i + 1, last.Index + 1, 9, payloadBytes: 40) };
            log.Write(write);
            model = model.After(write);
        }

        for (var first = 1L; first <= model.Last.Index; first++)
        {
            for (var last = first; last <= model.Last.Index; last += 7)
            {
                var entries = new List<LogEntry>();
                Assert.True(log.Reader.TryRead(first, last, long.MaxValue, entries));
                Assert.Equal(model.Entries.Skip((int)first - 1).Take((int)(last - first + 1)), entries);
            }
        }
    }

    [Fact]
    public void Entries_that_replace_entries_of_a_higher_term_are_read_correctly()
    {
        using var log = LogWrites.Open(new FaultyDisk());
        log.Write(LogWrites.Append([.. LogWrites.Entries(1, 1, 2), .. LogWrites.Entries(3, 3, 2)]));
        log.Write(new LogWrite { Number = 2, TruncateFrom = 3, Entries = LogWrites.Entries(1, 3, 2) });

        var entries = new List<LogEntry>();
        Assert.True(log.Reader.TryRead(1, 4, long.MaxValue, entries));
        Assert.Equal(LogWrites.Entries(1, 1, 4), entries);
    }

    [Fact]
    public void A_read_stops_at_the_byte_limit_but_returns_at_least_one_entry()
    {
        using var log = LogWrites.Open(new FaultyDisk());
        log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 10, payloadBytes: 100)));
        const int Size = 100 + LogEntry.OverheadBytes;

        Assert.Equal(1, Read(log, 3, 10, maxBytes: 0));
        Assert.Equal(1, Read(log, 3, 10, maxBytes: (2 * Size) - 1));
        Assert.Equal(2, Read(log, 3, 10, maxBytes: 2 * Size));
        Assert.Equal(8, Read(log, 3, 99, maxBytes: 100 * Size));
    }

    [Fact]
    public void Reading_outside_the_log_fails()
    {
        using var log = LogWrites.Open(new FaultyDisk(), limits: SmallSegments);
        for (var i = 0; i < 10; i++)
        {
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1 + (i * 10), 10, payloadBytes: 100)));
        }

        log.Log.Compact(55);
        var first = log.Log.Index.Base.Index + 1;

        Assert.InRange(first, 30, 56);
        Assert.False(log.Reader.TryRead(first - 1, 100, 1000, []));
        Assert.False(log.Reader.TryRead(101, 200, 1000, []));
        Assert.Equal(101 - first, Read(log, first, 200, long.MaxValue));
    }

    [Fact]
    public void A_corrupt_entry_is_not_returned()
    {
        var disk = new FaultyDisk();
        using var log = LogWrites.Open(disk);
        log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 10)));
        disk.Flip("log-00000000000000000001", disk.Read("log-00000000000000000001").Length - 10, 3);

        Assert.Equal(9, Read(log, 1, 10, long.MaxValue));
        Assert.False(log.Reader.TryRead(10, 10, long.MaxValue, []));
    }

    [Fact]
    public void Reads_are_correct_while_another_thread_writes_compacts_and_resets()
    {
        using var folder = new TemporaryDirectory();
        using var disk = new DirectoryDisk(folder.Path);
        using var log = LogWrites.Open(disk, limits: SmallSegments);
        var durable = -1L;
        using var writer = log.StartWriter(last => Volatile.Write(ref durable, last.Number), error => throw error);
        var read = 0;
        var next = 1L;
        for (var round = 0; round < 400; round++)
        {
            if (round % 50 == 49)
            {
                next += 10;
                writer.Post(new LogWrite { Number = round, Reset = new LogPosition(1, next - 1) });
            }

            writer.Post(new LogWrite { Number = round, Entries = LogWrites.Entries(1, next, 5, payloadBytes: 100) });
            next += 5;
            if (round % 7 == 0)
            {
                writer.PostCompact(next - 20);
            }

            Assert.True(SpinWait.SpinUntil(() => Volatile.Read(ref durable) >= round - 3, TimeSpan.FromSeconds(20)));
            var entries = new List<LogEntry>();
            if (log.Reader.TryRead(writer.Statistics.Base.Index + 1, next, 4000, entries))
            {
                read += entries.Count;
                Assert.All(entries, entry => Assert.Equal(LogWrites.Entries(1, entry.Index, 1, payloadBytes: 100)[0], entry));
                Assert.All(entries.Zip(entries.Skip(1)), pair => Assert.Equal(pair.First.Index + 1, pair.Second.Index));
            }
        }

        Assert.True(read > 1000, $"{read} entries");
        log.Reader.Dispose();
    }

    private static int Read(RecoveredLog log, long first, long last, long maxBytes)
    {
        var entries = new List<LogEntry>();
        Assert.True(log.Reader.TryRead(first, last, maxBytes, entries));
        return entries.Count;
    }
}
