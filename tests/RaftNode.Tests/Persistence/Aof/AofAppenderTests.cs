using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Files;
using RaftNode.Server.Features.Persistence.AppendOnly;
using RaftNode.Tests.Commands;
using TestServers;

namespace RaftNode.Tests.Persistence.Aof;

/// <summary>Tests when the AOF is written and fsynced, and how disk failures are handled.</summary>
public sealed class AofAppenderTests : IDisposable
{
    private readonly CommandRunner _runner = new();
    private readonly AofSettings _settings = new() { Sync = AofSync.Always };
    private readonly FileWorker _worker = new();
    private readonly ManualTime _time = new();
    private readonly MemoryFile _file = new();
    private readonly ManualResetEventSlim _mayWork = new(initialState: true);
    private readonly AofAppender _appender;

    public AofAppenderTests()
    {
        _appender = new AofAppender(_settings, _worker, _time, NullLogger.Instance);
        _appender.Open(_file);
        _runner.Propagation.Subscribe(new AofEffectConsumer(_appender));
    }

    public void Dispose()
    {
        _file.MayFlush.Set();
        _mayWork.Set();
        _worker.Dispose();
        _mayWork.Dispose();
    }

    [Fact]
    public void A_batch_uses_one_write_and_one_fsync()
    {
        _runner.Run("SET a 1");
        _runner.Run("GET a");
        _runner.Run("SET b 2");
        Assert.Equal("", _file.Text);

        _appender.Flush();

        Assert.Equal("*2|$6|SELECT|$1|0|*3|$3|SET|$1|a|$1|1|*3|$3|SET|$1|b|$1|2|", _file.Text);
        Assert.Equal((1, 1, _file.Length), (_file.Appends, _file.Flushes, _file.FlushedLength));
    }

    /// <summary>Writing in chunks keeps the pending data small, so a large batch doesn't need an equally large buffer.</summary>
    [Fact]
    public void A_large_batch_is_written_in_chunks()
    {
        _settings.Sync = AofSync.EverySecond;
        var value = new string('x', 100_000);
        for (var i = 0; i < 20; i++)
        {
            _runner.Run($"SET key:{i} {value}");
            Assert.InRange(_appender.PendingBytes, 0, 700_000);
        }

        _appender.Flush();

        Assert.InRange(_file.Appends, 3, 10);
        Assert.Equal(0, _appender.PendingBytes);
        Assert.InRange(_file.Length, 20 * value.Length, 21 * value.Length);
    }

    [Fact]
    public void A_transaction_is_written_as_MULTI_and_EXEC_after_SELECT()
    {
        _runner.Run("SET a 1");
        _runner.Database = 2;
        _runner.RunTransaction([CommandRunner.Words("INCR n"), CommandRunner.Words("INCR n")]);
        _appender.Flush();

        Assert.Equal(
            "*2|$6|SELECT|$1|0|*3|$3|SET|$1|a|$1|1|*2|$6|SELECT|$1|2|*1|$5|MULTI|*2|$4|INCR|$1|n|*2|$4|INCR|$1|n|*1|$4|EXEC|",
            _file.Text);
    }

    [Fact]
    public void Timestamps_are_written_when_enabled()
    {
        _settings.HasTimestamps = true;
        _runner.Run("SET a 1");
        _runner.Run("SET a 2");
        _time.Advance(TimeSpan.FromSeconds(1));
        _runner.Run("SET a 3");
        _appender.Flush();

        Assert.Equal("#TS:1000|*2|$6|SELECT|$1|0|*3|$3|SET|$1|a|$1|1|*3|$3|SET|$1|a|$1|2|#TS:1001|*3|$3|SET|$1|a|$1|3|", _file.Text);
    }

    [Fact]
    public void A_read_causes_no_write_or_fsync()
    {
        _runner.Run("GET a");
        _appender.Flush();

        Assert.Equal((0, 0), (_file.Appends, _file.Flushes));
    }

    [Fact]
    public async Task The_everysec_policy_fsyncs_in_the_background_after_a_second()
    {
        _settings.Sync = AofSync.EverySecond;
        _runner.Run("SET a 1");
        _appender.Flush();
        Assert.Equal((1, 0), (_file.Appends, _file.Flushes));

        _time.Advance(TimeSpan.FromSeconds(1));
        _appender.Flush();

        await Eventually.Is(() => _file.FlushedLength == _file.Length && !_appender.IsSyncing);
        _time.Advance(TimeSpan.FromSeconds(5));
        _appender.Flush();
        Assert.Equal(1, _file.Flushes);
    }

    [Fact]
    public void Writes_continue_during_a_background_fsync()
    {
        StartSlowFsync();
        _runner.Run("SET a 2");
        _appender.Flush();

        Assert.Equal((2, 0), (_file.Appends, _appender.DelayedSyncs));
    }

    [Fact]
    public async Task After_a_slow_write_the_next_write_waits_up_to_two_seconds_for_the_fsync()
    {
        _file.OnAppend = () => _time.Advance(TimeSpan.FromMilliseconds(101));
        StartSlowFsync();
        _file.OnAppend = () => { };
        _runner.Run("SET a 2");
        _appender.Flush();
        _time.Advance(TimeSpan.FromSeconds(1.9));
        _appender.Flush();
        Assert.Equal((1, 0), (_file.Appends, _appender.DelayedSyncs));

        _time.Advance(TimeSpan.FromSeconds(0.1));
        _appender.Flush();
        Assert.Equal((2, 1), (_file.Appends, _appender.DelayedSyncs));

        _file.MayFlush.Set();
        await Eventually.Is(() => !_appender.IsSyncing);
        _runner.Run("SET a 3");
        _appender.Flush();
        Assert.Equal(3, _file.Appends);
    }

    [Fact]
    public void The_no_policy_writes_without_fsync()
    {
        _settings.Sync = AofSync.Never;
        _runner.Run("SET a 1");
        _time.Advance(TimeSpan.FromSeconds(5));
        _appender.Flush();

        Assert.Equal((1, 0), (_file.Appends, _file.Flushes));
    }

    [Fact]
    public void No_appendfsync_on_rewrite_defers_fsync_during_a_snapshot()
    {
        _settings.NoSyncOnRewrite = true;
        _appender.IsSnapshotting = true;
        _runner.Run("SET a 1");
        _appender.Flush();
        Assert.Equal(0, _file.Flushes);

        _appender.IsSnapshotting = false;
        _appender.Flush();
        Assert.Equal(1, _file.Flushes);
    }

    [Fact]
    public void A_failed_write_is_fatal_with_appendfsync_always()
    {
        _file.AppendError = "No space left on device";
        _runner.Run("SET a 1");

        var error = Assert.Throws<AofException>(_appender.Flush);

        Assert.Equal("Can't recover from AOF write error when the AOF fsync policy is 'always': No space left on device", error.Message);
    }

    [Fact]
    public void A_failed_write_is_retried_and_reported_until_it_succeeds()
    {
        _settings.Sync = AofSync.EverySecond;
        _file.AppendError = "No space left on device";
        _runner.Run("SET a 1");
        _appender.Flush();
        Assert.Equal("No space left on device", _appender.Error);

        _file.AppendError = null;
        _appender.Flush();

        Assert.Null(_appender.Error);
        Assert.Equal("*2|$6|SELECT|$1|0|*3|$3|SET|$1|a|$1|1|", _file.Text);
    }

    [Fact]
    public void A_failed_fsync_is_fatal_with_appendfsync_always()
    {
        _file.FlushError = "Input/output error";
        _runner.Run("SET a 1");

        var error = Assert.Throws<AofException>(_appender.Flush);

        Assert.Equal("Can't persist AOF for fsync error when the AOF fsync policy is 'always': Input/output error", error.Message);
    }

    [Fact]
    public async Task An_fsync_error_persists_until_the_AOF_is_rewritten()
    {
        _settings.Sync = AofSync.EverySecond;
        _file.FlushError = "Input/output error";
        StartSlowFsync();
        _file.MayFlush.Set();
        await Eventually.Is(() => _appender.HasSyncError && !_appender.IsSyncing);
        Assert.Equal("Input/output error", _appender.Error);

        _file.FlushError = null;
        _runner.Run("SET a 2");
        _time.Advance(TimeSpan.FromSeconds(1));
        _appender.Flush();
        await Eventually.Is(() => !_appender.IsSyncing);
        Assert.Equal("Input/output error", _appender.Error);

        _appender.ClearSyncError();
        Assert.Equal("Input/output error", _appender.Error);
        Assert.True(_appender.TrySwitch(() => new MemoryFile()));
        _appender.ClearSyncError();
        Assert.Null(_appender.Error);
    }

    [Fact]
    public async Task Switching_files_repeats_SELECT_and_fsyncs_and_closes_the_old_file()
    {
        _settings.Sync = AofSync.EverySecond;
        var next = new MemoryFile();
        _runner.Run("SET a 1");
        Assert.True(_appender.TrySwitch(() => next));
        _runner.Run("SET a 2");
        _appender.Flush();

        Assert.Equal("*2|$6|SELECT|$1|0|*3|$3|SET|$1|a|$1|1|", _file.Text);
        Assert.Equal("*2|$6|SELECT|$1|0|*3|$3|SET|$1|a|$1|2|", next.Text);
        await Eventually.Is(() => _file.IsDisposed);
        Assert.Equal(_file.Length, _file.FlushedLength);
    }

    [Fact]
    public void Switching_files_fails_while_pending_data_cannot_be_written()
    {
        _settings.Sync = AofSync.EverySecond;
        _file.AppendError = "No space left on device";
        var next = new MemoryFile();
        _runner.Run("SET a 1");

        Assert.False(_appender.TrySwitch(() => next));
        _file.AppendError = null;
        _appender.Flush();

        Assert.Equal("*2|$6|SELECT|$1|0|*3|$3|SET|$1|a|$1|1|", _file.Text);
        Assert.Equal("", next.Text);
    }

    [Fact]
    public void With_appendfsync_always_a_batch_that_spans_two_files_fsyncs_both()
    {
        BlockWorker();
        var next = new MemoryFile();
        _runner.Run("SET a 1");
        Assert.True(_appender.TrySwitch(() => next));
        _runner.Run("SET a 2");

        _appender.Flush();

        Assert.Equal("*2|$6|SELECT|$1|0|*3|$3|SET|$1|a|$1|1|", _file.Text);
        Assert.Equal((_file.Length, next.Length), (_file.FlushedLength, next.FlushedLength));
    }

    [Fact]
    public void With_appendfsync_always_switching_files_throws_if_fsync_fails()
    {
        _file.FlushError = "Input/output error";
        _runner.Run("SET a 1");

        Assert.Throws<AofException>(() => _appender.TrySwitch(() => new MemoryFile()));
    }

    [Fact]
    public async Task Close_fsyncs_all_data()
    {
        _settings.Sync = AofSync.Never;
        _runner.Run("SET a 1");
        _appender.Close();

        Assert.Equal(_file.Length, _file.FlushedLength);
        Assert.False(_appender.IsOpen);
        await Eventually.Is(() => _file.IsDisposed);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_file_stays_open_until_its_pending_fsync_completes(bool isClosed)
    {
        _settings.Sync = AofSync.EverySecond;
        BlockWorker();
        _time.Advance(TimeSpan.FromSeconds(1));
        _runner.Run("SET a 1");
        _appender.Flush();
        Assert.True(_appender.IsSyncing);

        (isClosed ? (Action)_appender.Close : _appender.Abandon)();

        Assert.False(_file.IsDisposed);
        _mayWork.Set();
        await Eventually.Is(() => _file.IsDisposed);
        Assert.False(_appender.IsSyncing);
        Assert.Equal(isClosed ? 2 : 1, _file.Flushes);
    }

    /// <summary>Blocks the background worker until the test releases it.</summary>
    private void BlockWorker()
    {
        _mayWork.Reset();
        _worker.Post(_mayWork.Wait);
    }

    /// <summary>Writes one command and starts a background fsync that blocks until the test releases it.</summary>
    private void StartSlowFsync()
    {
        _settings.Sync = AofSync.EverySecond;
        _file.MayFlush.Reset();
        _time.Advance(TimeSpan.FromSeconds(1));
        _runner.Run("SET a 1");
        _appender.Flush();
        Assert.True(_appender.IsSyncing);
    }
}
