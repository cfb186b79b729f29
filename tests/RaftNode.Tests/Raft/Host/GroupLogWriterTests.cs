using RaftNode.Raft.Host;
using RaftNode.Raft.Wal;
using RaftNode.Tests.Raft.Wal;
using Simulation.Disks;

namespace RaftNode.Tests.Raft.Host;

/// <summary>Tests that the event loop writes the log inline when the disk is fast enough, and otherwise uses a background thread.</summary>
public sealed class GroupLogWriterTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly FaultyDisk _disk = new();
    private readonly ManualTime _time = new();
    private readonly AutoResetEvent _woken = new(initialState: false);
    private readonly GroupLogWriter _writer;
    private TimeSpan _syncTime;
    private int _syncThread;
    private long _number;

    public GroupLogWriterTests()
    {
        _writer = new GroupLogWriter(LogWrites.Open(_disk), _time, () => _woken.Set());
        _disk.Syncing = _ =>
        {
            _syncThread = Environment.CurrentManagedThreadId;
            _time.Advance(_syncTime);
        };
    }

    public void Dispose()
    {
        _writer.Dispose();
        _woken.Dispose();
    }

    [Theory]
    [InlineData(nameof(DiskNeed.Clients), 0.3, true)]
    [InlineData(nameof(DiskNeed.Clients), 2, false)]
    [InlineData(nameof(DiskNeed.Caller), 2, true)]
    [InlineData(nameof(DiskNeed.Caller), 40, false)]
    public void Who_has_clients_to_serve_waits_for_a_quick_disk_only(string need, double syncMilliseconds, bool writesItself)
    {
        _syncTime = TimeSpan.FromMilliseconds(syncMilliseconds);
        for (var i = 0; i < 10; i++)
        {
            Write(need);
        }

        Assert.Equal(writesItself, Write(need));
    }

    [Fact]
    public void One_long_wait_is_no_reason_to_hand_over_what_follows()
    {
        _syncTime = TimeSpan.FromMilliseconds(0.3);
        Write(nameof(DiskNeed.Clients));
        _syncTime = TimeSpan.FromMilliseconds(20);
        Write(nameof(DiskNeed.Clients));

        Assert.True(Write(nameof(DiskNeed.Clients)));
    }

    [Fact]
    public void A_disk_that_was_slow_is_tried_again_a_second_later()
    {
        _syncTime = TimeSpan.FromMilliseconds(50);
        Write(nameof(DiskNeed.Caller));
        _syncTime = TimeSpan.Zero;
        Assert.False(Write(nameof(DiskNeed.Caller)));

        _time.Advance(TimeSpan.FromSeconds(1));

        // Retry, because the background thread reports its last write slightly before it becomes idle.
        Assert.True(SpinWait.SpinUntil(() => Write(nameof(DiskNeed.Caller)), Patience));
    }

    [Fact]
    public void Writes_are_marked_now_and_then()
    {
        var need = nameof(DiskNeed.Caller);
        for (var i = 0; i < 10; i++)
        {
            Write(need);
            _writer.Flush(DiskNeed.Caller);
        }

        var writes = _disk.Writes;
        _time.Advance(TimeSpan.FromMilliseconds(10));
        _writer.Flush(DiskNeed.Caller);
        _writer.Flush(DiskNeed.Caller);
        Assert.Equal(writes + 1, _disk.Writes);

        // Truncate the last segment to simulate a disk that lost an entry after it was fsynced.
        var segment = _disk.List().Last(name => name.StartsWith("log-", StringComparison.Ordinal));
        _disk.Kill();
        _disk.Overwrite(segment, _disk.Read(segment)[..^10]);
        using var log = LogWrites.Open(_disk);
        Assert.NotNull(log.Damage);
    }

    /// <summary>Writes an entry and returns whether the fsync ran on the calling thread.</summary>
    private bool Write(string need)
    {
        _number++;
        _writer.Post(new LogWrite { Number = _number, Entries = LogWrites.Entries(1, _number, 1) });
        _writer.Flush(Enum.Parse<DiskNeed>(need));
        while (_writer.Durable < _number)
        {
            Assert.True(_woken.WaitOne(Patience));
        }

        return _syncThread == Environment.CurrentManagedThreadId;
    }
}
