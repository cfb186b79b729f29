using System.Collections.Concurrent;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using Simulation.Disks;

namespace RaftNode.Tests.Raft.Wal;

public sealed class ConsensusLogWriterTests : IDisposable
{
    private const string First = "log-00000000000000000001";
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    private readonly FaultyDisk _disk = new();
    private readonly BlockingCollection<WriteCompletion> _durable = [];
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
    public void A_write_reported_as_durable_survives_a_power_loss()
    {
        Post(1, LogWrites.Entries(1, 1, 3));
        Assert.Equal(new WriteCompletion(1, new LogPosition(1, 3)), Next());

        _writer.Dispose();
        _disk.CutPower(new Random(1), 0);
        using var log = LogWrites.Open(_disk);
        Assert.Equal(LogWrites.Entries(1, 1, 3), log.State.Entries);
    }

    [Fact]
    public void Writes_posted_during_an_fsync_are_batched_into_one_write_and_one_fsync()
    {
        using var isBusy = new ManualResetEventSlim();
        using var canContinue = new ManualResetEventSlim();
        _disk.Syncing = _ =>
        {
            isBusy.Set();
            Assert.True(canContinue.Wait(WaitTimeout));
        };
        Post(1, LogWrites.Entries(1, 1, 1));
        Assert.True(isBusy.Wait(WaitTimeout));
        for (var i = 2; i <= 100; i++)
        {
            Post(i, LogWrites.Entries(1, i, 1));
        }

        var syncs = _disk.Syncs.Count;
        var writes = _disk.Writes;
        canContinue.Set();

        Assert.Equal(new WriteCompletion(1, new LogPosition(1, 1)), Next());
        Assert.Equal(new WriteCompletion(100, new LogPosition(1, 100)), Next());
        Assert.Equal([First, "", First], _disk.Syncs[syncs..]);

        Assert.Equal(100, _writer.Statistics.Entries);

        // Expect three more writes: the second batch, and one sync marker per batch. Markers don't raise a completion.
        _writer.Dispose();
        Assert.Equal(writes + 3, _disk.Writes);
    }

    [Fact]
    public void A_vote_reported_as_durable_survives_a_power_loss()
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
    public void A_failed_fsync_stops_the_writer_permanently()
    {
        Post(1, LogWrites.Entries(1, 1, 1));
        Next();
        _disk.SyncsLeft = 0;
        Post(2, LogWrites.Entries(1, 2, 1));

        Assert.True(_failures.TryTake(out var error, WaitTimeout));
        Assert.False(error.IsFull);
        Assert.Same(error, _writer.Error);

        // Later fsync calls would now succeed, but the writer must not try again.
        _disk.SyncsLeft = null;
        var syncs = _disk.Syncs.Count;
        Post(3, LogWrites.Entries(1, 3, 1));
        _writer.Dispose();
        Assert.Equal(syncs, _disk.Syncs.Count);
        Assert.Empty(_durable);
    }

    [Fact]
    public void A_full_disk_is_reported_and_the_log_can_be_reopened_once_space_is_free()
    {
        // Covers scenario B12 in docs/reference/scenarios.md.
        Post(1, LogWrites.Entries(1, 1, 1));
        Next();
        _disk.FreeBytes = 100;
        Post(2, LogWrites.Entries(1, 2, 50));

        Assert.True(_failures.TryTake(out var error, WaitTimeout));
        Assert.True(error.IsFull);
        Assert.Equal("No space left on device", error.Message);

        _writer.Dispose();
        _disk.FreeBytes = null;
        using var log = LogWrites.Open(_disk);
        Assert.Null(log.Damage);
        Assert.Equal(LogWrites.Entries(1, 1, 1), log.State.Entries);
        log.Write(LogWrites.Append(LogWrites.Entries(1, 2, 50)));
    }

    [Fact]
    public void Entries_compacted_right_after_being_posted_are_still_reported_as_durable()
    {
        // Covers scenario F9 in docs/reference/scenarios.md.
        Post(1, LogWrites.Entries(1, 1, 5));
        _writer.PostCompact(5);
        _writer.Post(new LogWrite { Number = 2, Reset = new LogPosition(1, 9), Entries = LogWrites.Entries(1, 10, 1) });
        _writer.PostCompact(10);

        WriteCompletion last;
        do
        {
            last = Next();
        }
        while (last.Number < 2);

        Assert.Equal(new LogPosition(1, 10), last.Last);
    }

    [Fact]
    public void PendingBytes_counts_data_that_is_not_yet_durable()
    {
        _writer.Dispose();
        using var log = LogWrites.Open(_disk);
        using var canContinue = new ManualResetEventSlim();
        _disk.Syncing = _ => Assert.True(canContinue.Wait(WaitTimeout));
        using var writer = log.StartWriter(_durable.Add, _failures.Add);

        Assert.Equal(0, writer.PendingBytes);
        writer.Post(LogWrites.Append(LogWrites.Entries(1, 1, 1, payloadBytes: 6000)));
        Assert.InRange(writer.PendingBytes, 6000, 7000);

        canContinue.Set();
        Next();
        writer.Dispose();
        Assert.Equal(0, writer.PendingBytes);
    }

    [Fact]
    public void Dispose_writes_all_posted_entries()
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
    public void An_out_of_sequence_append_throws_and_writes_nothing()
    {
        using var log = LogWrites.Open(new FaultyDisk());
        log.Write(LogWrites.Append(LogWrites.Entries(2, 1, 3)));

        Assert.Throws<InvalidOperationException>(() => log.Write(LogWrites.Append(LogWrites.Entries(2, 5, 1))));
        Assert.Throws<InvalidOperationException>(() => log.Write(LogWrites.Append(LogWrites.Entries(1, 4, 1))));
        Assert.Throws<InvalidOperationException>(() => log.Write(LogWrites.Append(LogWrites.Entries(2, 3, 1))));
        Assert.Equal(new LogPosition(2, 3), log.Log.Index.Last);
    }

    private void Post(long number, LogEntry[] entries) => _writer.Post(new LogWrite { Number = number, Entries = entries });

    private WriteCompletion Next()
    {
        Assert.True(_durable.TryTake(out var durable, WaitTimeout));
        return durable;
    }
}
