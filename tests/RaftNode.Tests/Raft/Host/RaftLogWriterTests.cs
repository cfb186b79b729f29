using RaftNode.Raft.Host;
using RaftNode.Raft.Wal;
using RaftNode.Tests.Raft.Wal;
using Simulation.Disks;

namespace RaftNode.Tests.Raft.Host;

/// <summary>Tests that the event loop writes the log inline when the disk is fast enough, and otherwise uses a background thread.</summary>
public sealed class RaftLogWriterTests : IDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    private readonly FaultyDisk _disk = new();
    private readonly ManualTime _time = new();
    private readonly AutoResetEvent _woken = new(initialState: false);
    private readonly RaftLogWriter _writer;
    private TimeSpan _syncTime;
    private int _syncThread;
    private long _number;

    public RaftLogWriterTests()
    {
        _writer = new RaftLogWriter(LogWrites.Open(_disk), _time, () => _woken.Set());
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
    [InlineData(nameof(FlushMode.Clients), 0.3, true)]
    [InlineData(nameof(FlushMode.Clients), 2, false)]
    [InlineData(nameof(FlushMode.Caller), 2, true)]
    [InlineData(nameof(FlushMode.Caller), 40, false)]
    public void The_log_is_written_inline_only_if_the_disk_is_fast_enough_for_the_flush_mode(
        string mode, double syncMilliseconds, bool writesInline)
    {
        _syncTime = TimeSpan.FromMilliseconds(syncMilliseconds);
        for (var i = 0; i < 10; i++)
        {
            Write(mode);
        }

        Assert.Equal(writesInline, Write(mode));
    }

    [Fact]
    public void A_single_slow_fsync_does_not_move_writes_to_the_background_thread()
    {
        _syncTime = TimeSpan.FromMilliseconds(0.3);
        Write(nameof(FlushMode.Clients));
        _syncTime = TimeSpan.FromMilliseconds(20);
        Write(nameof(FlushMode.Clients));

        Assert.True(Write(nameof(FlushMode.Clients)));
    }

    [Fact]
    public void Inline_writes_are_retried_one_second_after_the_disk_was_slow()
    {
        _syncTime = TimeSpan.FromMilliseconds(50);
        Write(nameof(FlushMode.Caller));
        _syncTime = TimeSpan.Zero;
        Assert.False(Write(nameof(FlushMode.Caller)));

        _time.Advance(TimeSpan.FromSeconds(1));

        // Retry, because the background thread reports its last write slightly before it becomes idle.
        Assert.True(SpinWait.SpinUntil(() => Write(nameof(FlushMode.Caller)), WaitTimeout));
    }

    [Fact]
    public void A_sync_marker_is_written_periodically()
    {
        var mode = nameof(FlushMode.Caller);
        for (var i = 0; i < 10; i++)
        {
            Write(mode);
            _writer.Flush(FlushMode.Caller);
        }

        var writes = _disk.Writes;
        _time.Advance(TimeSpan.FromMilliseconds(10));
        _writer.Flush(FlushMode.Caller);
        _writer.Flush(FlushMode.Caller);
        Assert.Equal(writes + 1, _disk.Writes);

        // Truncate the last segment to simulate a disk that lost an entry after it was fsynced.
        var segment = _disk.List().Last(name => name.StartsWith("log-", StringComparison.Ordinal));
        _disk.Kill();
        _disk.Overwrite(segment, _disk.Read(segment)[..^10]);
        using var log = LogWrites.Open(_disk);
        Assert.NotNull(log.Damage);
    }

    /// <summary>Writes an entry and returns whether the fsync ran on the calling thread.</summary>
    private bool Write(string mode)
    {
        _number++;
        _writer.Post(new LogWrite { Number = _number, Entries = LogWrites.Entries(1, _number, 1) });
        _writer.Flush(Enum.Parse<FlushMode>(mode));
        while (_writer.Durable < _number)
        {
            Assert.True(_woken.WaitOne(WaitTimeout));
        }

        return _syncThread == Environment.CurrentManagedThreadId;
    }
}
