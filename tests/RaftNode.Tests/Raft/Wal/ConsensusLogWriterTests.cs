using System.Collections.Concurrent;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using Simulation.Disks;

namespace RaftNode.Tests.Raft.Wal;

public sealed class ConsensusLogWriterTests : IDisposable
{
    private const string First = "log-00000000000000000001";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly FaultyDisk _disk = new();
    private readonly BlockingCollection<LogDurable> _durable = [];
    private readonly BlockingCollection<DiskException> _failures = [];
    private readonly RecoveredLog _log;
    private readonly ConsensusLogWriter _writer;

    public ConsensusLogWriterTests()
    {
        _log = LogWrites.Open(_disk);
        _writer = _log.StartWriter(_durable.Add, _failures.Add);
    }

    public void Dispose()
    {
        _writer.Dispose();
        _log.Dispose();
        _durable.Dispose();
        _failures.Dispose();
    }

    [Fact]
    public void What_is_told_to_be_durable_survives_a_loss_of_power()
    {
        Post(1, LogWrites.Entries(1, 1, 3));
        Assert.Equal(new LogDurable(1, new LogPosition(1, 3)), Next());

        _writer.Dispose();
        _disk.CutPower(new Random(1), 0);
        using var log = LogWrites.Open(_disk);
        Assert.Equal(LogWrites.Entries(1, 1, 3), log.State.Entries);
    }

    [Fact]
    public void All_that_is_posted_while_the_disk_is_busy_is_one_write_and_one_sync()
    {
        using var isBusy = new ManualResetEventSlim();
        using var mayGoOn = new ManualResetEventSlim();
        _disk.Syncing = _ =>
        {
            isBusy.Set();
            Assert.True(mayGoOn.Wait(Patience));
        };
        Post(1, LogWrites.Entries(1, 1, 1));
        Assert.True(isBusy.Wait(Patience));
        for (var i = 2; i <= 100; i++)
        {
            Post(i, LogWrites.Entries(1, i, 1));
        }

        var syncs = _disk.Syncs.Count;
        var writes = _disk.Writes;
        mayGoOn.Set();

        Assert.Equal(new LogDurable(1, new LogPosition(1, 1)), Next());
        Assert.Equal(new LogDurable(100, new LogPosition(1, 100)), Next());
        Assert.Equal([First, "", First], _disk.Syncs[syncs..]);

        Assert.Equal(100, _writer.Statistics.Entries);

        // Expect three more writes: the second batch, and one sync marker per batch. Markers don't raise a completion.
        _writer.Dispose();
        Assert.Equal(writes + 3, _disk.Writes);
    }

    [Fact]
    public void A_vote_is_on_the_disk_when_it_is_told()
    {
        // Scenario B9: a node that votes twice in one term can cause two leaders to be elected.
        _writer.Post(new LogWrite { Number = 1, HardState = new HardState(5, 3, LogPosition.Origin) });
        Assert.Equal(1, Next().Number);

        _writer.Dispose();
        _disk.CutPower(new Random(1), 0);
        using var log = LogWrites.Open(_disk);
        Assert.Equal(new HardState(5, 3, LogPosition.Origin), log.State.HardState);
    }

    [Fact]
    public void A_sync_that_failed_is_final()
    {
        Post(1, LogWrites.Entries(1, 1, 1));
        Next();
        _disk.SyncsLeft = 0;
        Post(2, LogWrites.Entries(1, 2, 1));

        Assert.True(_failures.TryTake(out var problem, Patience));
        Assert.False(problem.IsFull);
        Assert.Same(problem, _writer.Problem);

        // Later fsync calls would now succeed, but the writer must not try again.
        _disk.SyncsLeft = null;
        var syncs = _disk.Syncs.Count;
        Post(3, LogWrites.Entries(1, 3, 1));
        _writer.Dispose();
        Assert.Equal(syncs, _disk.Syncs.Count);
        Assert.Empty(_durable);
    }

    [Fact]
    public void A_full_disk_is_told_as_such_and_the_log_goes_on_when_there_is_room_again()
    {
        // Covers scenario B12 in docs/reference/scenarios.md.
        Post(1, LogWrites.Entries(1, 1, 1));
        Next();
        _disk.Room = 100;
        Post(2, LogWrites.Entries(1, 2, 50));

        Assert.True(_failures.TryTake(out var problem, Patience));
        Assert.True(problem.IsFull);
        Assert.Equal("No space left on device", problem.Message);

        _writer.Dispose();
        _disk.Room = null;
        using var log = LogWrites.Open(_disk);
        Assert.Null(log.Damage);
        Assert.Equal(LogWrites.Entries(1, 1, 1), log.State.Entries);
        log.Write(LogWrites.Append(LogWrites.Entries(1, 2, 50)));
    }

    [Fact]
    public void Entries_that_are_compacted_right_after_they_were_posted_are_told_all_the_same()
    {
        // Covers scenario F9 in docs/reference/scenarios.md.
        Post(1, LogWrites.Entries(1, 1, 5));
        _writer.PostCompact(5);
        _writer.Post(new LogWrite { Number = 2, Reset = new LogPosition(1, 9), Entries = LogWrites.Entries(1, 10, 1) });
        _writer.PostCompact(10);

        LogDurable last;
        do
        {
            last = Next();
        }
        while (last.Number < 2);

        Assert.Equal(new LogPosition(1, 10), last.Last);
    }

    [Fact]
    public void What_waits_for_the_disk_is_counted()
    {
        _writer.Dispose();
        using var log = LogWrites.Open(_disk);
        using var mayGoOn = new ManualResetEventSlim();
        _disk.Syncing = _ => Assert.True(mayGoOn.Wait(Patience));
        using var writer = log.StartWriter(_durable.Add, _failures.Add);

        Assert.Equal(0, writer.PendingBytes);
        writer.Post(LogWrites.Append(LogWrites.Entries(1, 1, 1, payloadBytes: 6000)));
        Assert.InRange(writer.PendingBytes, 6000, 7000);

        mayGoOn.Set();
        Next();
        writer.Dispose();
        Assert.Equal(0, writer.PendingBytes);
    }

    [Fact]
    public void What_was_posted_is_written_before_it_ends()
    {
        for (var i = 1; i <= 50; i++)
        {
            Post(i, LogWrites.Entries(1, i, 1));
        }

        _writer.Dispose();

        using var log = LogWrites.Open(_disk);
        Assert.Equal(50, log.State.Entries.Count);
    }

    [Fact]
    public void A_gap_in_the_log_is_a_fault_of_the_program_that_nothing_is_written_of()
    {
        using var log = LogWrites.Open(new FaultyDisk());
        log.Write(LogWrites.Append(LogWrites.Entries(2, 1, 3)));

        Assert.Throws<InvalidOperationException>(() => log.Write(LogWrites.Append(LogWrites.Entries(2, 5, 1))));
        Assert.Throws<InvalidOperationException>(() => log.Write(LogWrites.Append(LogWrites.Entries(1, 4, 1))));
        Assert.Throws<InvalidOperationException>(() => log.Write(LogWrites.Append(LogWrites.Entries(2, 3, 1))));
        Assert.Equal(new LogPosition(2, 3), log.Log.Places.Last);
    }

    private void Post(long number, LogEntry[] entries) => _writer.Post(new LogWrite { Number = number, Entries = entries });

    private LogDurable Next()
    {
        Assert.True(_durable.TryTake(out var durable, Patience));
        return durable;
    }
}
