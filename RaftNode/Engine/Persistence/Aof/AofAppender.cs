using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Files;
using RaftNode.Telemetry.Logging;
using RedisLib.Resp;

namespace RaftNode.Persistence.Aof;

/// <summary>
/// Appends writes to the current incremental AOF file. The changes from an event loop iteration are written as a batch before the replies
/// are sent, and then fsynced according to the <c>appendfsync</c> policy.
/// </summary>
/// <remarks>
/// With <c>everysec</c>, fsync runs on a background thread. On some systems, an fsync blocks writes to the same file. Redis assumes that it
/// does, and buffers acknowledged changes in memory while an fsync is running. This class does so only if a write was slow within the last
/// minute. At other times, killing the process loses no acknowledged writes unless a write to the file has failed.
/// </remarks>
internal sealed class AofAppender(AofSettings settings, FileWorker worker, TimeProvider time, ILogger log)
{
    private const int NoDatabase = -1;

    /// <summary>
    /// The buffer size, in bytes, above which pending data is written without waiting for the end of the event loop iteration. Chunks of
    /// this size stay in the CPU cache and allow the buffer to be reused.
    /// </summary>
    private const int ChunkBytes = 512 * 1024;

    /// <summary>
    /// The maximum number of bytes to buffer while the disk is blocking writes. Without a limit, the buffer could grow as large as the
    /// dataset.
    /// </summary>
    private const int MaxPendingBytes = 64 * 1024 * 1024;

    private static readonly TimeSpan SyncInterval = TimeSpan.FromSeconds(1);

    /// <summary>The maximum time to postpone a write. After this time, the write is performed even if it blocks all clients.</summary>
    private static readonly TimeSpan MaxPostponement = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The duration above which a write is considered to have been blocked by the disk. A write to the page cache normally takes
    /// microseconds.
    /// </summary>
    private static readonly TimeSpan SlowWriteThreshold = TimeSpan.FromMilliseconds(100);

    /// <summary>The length of time for which the disk is considered slow after a write has blocked.</summary>
    private static readonly TimeSpan SlowDiskPeriod = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The minimum interval between logged write errors. A full disk would otherwise log an error on every event loop iteration.
    /// </summary>
    private static readonly TimeSpan ErrorLogInterval = TimeSpan.FromSeconds(30);

    private readonly RespWriter _pending = new(RespVersion.Resp2);
    private IAppendFile? _file;
    private int _database;
    private bool _isTransaction;
    private long _timestamp;
    private long _syncedLength;
    private long _syncedAt;
    private long _written;
    private long _synced;
    private long? _postponedAt;
    private long? _blockedAt;
    private long? _errorLoggedAt;
    private string? _writeError;
    private volatile SyncFailure? _syncFailure;
    private volatile bool _isSyncing;

    /// <summary>Gets a value indicating whether a file is open for appending.</summary>
    public bool IsOpen => _file is not null;

    /// <summary>Gets the length of the current incremental file, in bytes.</summary>
    public long Length => _file?.Length ?? 0;

    /// <summary>Gets the number of buffered bytes that have not been written yet.</summary>
    public int PendingBytes => _pending.WrittenCount;

    /// <summary>Gets the number of commands and transactions appended so far, across all files.</summary>
    public long Appended { get; private set; }

    /// <summary>
    /// Gets the number of appended commands and transactions that have been fsynced, or <see langword="null"/> if an fsync has failed.
    /// </summary>
    public long? Synced => Volatile.Read(ref _synced) is var synced && !HasSyncError ? synced : null;

    /// <summary>Gets a value indicating whether a background fsync is in progress.</summary>
    public bool IsSyncing => _isSyncing;

    /// <summary>
    /// Gets the number of writes that were postponed for the maximum time and then performed while an fsync was still in progress.
    /// </summary>
    public long DelayedSyncs { get; private set; }

    /// <summary>Gets or sets a value indicating whether a snapshot is being written to the same disk.</summary>
    public bool IsSnapshotting { get; set; }

    /// <summary>
    /// Gets the operating system's error message for the failed write or fsync, or <see langword="null"/> if there is no error.
    /// </summary>
    public string? Error => _writeError ?? _syncFailure?.Message;

    /// <summary>Gets a value indicating whether the last write failed and its data is still buffered.</summary>
    public bool HasWriteError => _writeError is not null;

    /// <summary>Gets a value indicating whether an fsync has failed, so written data may not be on disk.</summary>
    /// <remarks>
    /// Only a new base file recovers from this state. The kernel drops the pages that it failed to write, and the next fsync reports
    /// success.
    /// </remarks>
    public bool HasSyncError => _syncFailure is not null;

    /// <summary>Starts appending to the specified file. The existing contents of the file are assumed to be on disk.</summary>
    public void Open(IAppendFile file)
    {
        if (_file is null)
        {
            Volatile.Write(ref _synced, _written = Appended);
        }

        _file = file;
        _database = NoDatabase;
        _timestamp = 0;
        _syncedLength = file.Length;
        _syncedAt = time.GetTimestamp();
    }

    /// <summary>Switches to a new incremental file and fsyncs the previous file.</summary>
    /// <remarks>
    /// The fsync runs in the background unless the policy is <c>always</c>. With that policy, the previous file may contain writes that are
    /// about to be acknowledged, and a later <see cref="Flush"/> would not fsync it.
    /// </remarks>
    /// <param name="open">Opens the new file. Called after all buffered data has been written.</param>
    /// <returns><see langword="false"/> if the buffered data could not be written, in which case the file is not switched.</returns>
    /// <exception cref="AofException">An unrecoverable error occurred. See <see cref="Flush"/>.</exception>
    public bool TrySwitch(Func<IAppendFile> open)
    {
        if (!TryWrite(isForced: true))
        {
            return false;
        }

        if (settings.Sync == AofSync.Always)
        {
            SynchronizeNow();
        }

        var file = open();
        var (previous, written) = (_file!, _written);
        worker.Post(() =>
        {
            SyncFile(previous, written);
            previous.Dispose();
        });
        Open(file);
        return true;
    }

    /// <summary>
    /// Clears the fsync error of a previous file. Call this method once a new base file with the data of all previous files is on disk.
    /// </summary>
    public void ClearSyncError()
    {
        if (_syncFailure?.File != _file)
        {
            _syncFailure = null;
        }
    }

    /// <summary>
    /// Begins a batch of commands that must be replayed atomically. A batch of more than one command is wrapped in
    /// <c>MULTI</c>/<c>EXEC</c>.
    /// </summary>
    public void Begin(int database, int count)
    {
        WriteTimestamp();
        Select(database);
        _isTransaction = count > 1;
        if (_isTransaction)
        {
            Write("MULTI"u8);
        }
    }

    /// <summary>Appends a RESP-encoded command to the current batch.</summary>
    public void Append(int database, ReadOnlySpan<byte> request)
    {
        Select(database);
        _pending.WriteRaw(request);
    }

    /// <summary>Ends the current batch of commands.</summary>
    public void End()
    {
        Appended++;
        if (_isTransaction)
        {
            Write("EXEC"u8);
        }

        if (_pending.WrittenCount > ChunkBytes)
        {
            TryWrite(isForced: _pending.WrittenCount > MaxPendingBytes);
        }
    }

    /// <summary>Writes the buffered data and fsyncs it if the policy requires. Call this method before sending replies.</summary>
    /// <exception cref="AofException">
    /// An unrecoverable error occurred, such as a failed write or fsync under the <c>always</c> policy. The changes can be neither
    /// acknowledged nor rolled back.
    /// </exception>
    public void Flush()
    {
        if (_file is not null && TryWrite(isForced: false))
        {
            Synchronize();
        }
    }

    /// <summary>Writes the buffered data, fsyncs the file, and closes it.</summary>
    /// <exception cref="AofException">The write or the fsync failed.</exception>
    public void Close()
    {
        if (_file is null)
        {
            return;
        }

        var isWritten = TryWrite(isForced: true);
        var writeError = _writeError;
        var file = Detach();
        try
        {
            file.Flush();
        }
        catch (IOException exception)
        {
            throw new AofException($"Fail to fsync the AOF file: {exception.Message}", exception);
        }
        finally
        {
            worker.Post(file.Dispose);
        }

        if (!isWritten)
        {
            throw new AofException($"Error writing to the AOF file: {writeError}");
        }
    }

    /// <summary>Discards the buffered data and closes the file without an fsync. Used for a file that is not part of the AOF.</summary>
    public void Abandon()
    {
        if (_file is not null)
        {
            worker.Post(Detach().Dispose);
        }
    }

    /// <summary>
    /// Resets the appender and returns its current file. The caller must dispose the file on the worker thread, after any queued fsync.
    /// </summary>
    private IAppendFile Detach()
    {
        var file = _file!;
        _file = null;
        _pending.Clear();
        _writeError = null;
        _syncFailure = null;
        _postponedAt = null;
        return file;
    }

    private void Write(ReadOnlySpan<byte> command)
    {
        _pending.WriteArrayHeader(1);
        _pending.WriteBulkString(command);
    }

    private void Select(int database)
    {
        if (_database != database)
        {
            _database = database;
            _pending.WriteArrayHeader(2);
            _pending.WriteBulkString("SELECT"u8);
            _pending.WriteBulkInteger(database);
        }
    }

    private void WriteTimestamp()
    {
        if (settings.HasTimestamps && time.GetUtcNow().ToUnixTimeSeconds() is var now && now != _timestamp)
        {
            _timestamp = now;
            _pending.WriteRaw(AofTimestamp.FormatLine(now));
        }
    }

    private bool TryWrite(bool isForced)
    {
        if (_pending.WrittenCount == 0)
        {
            return true;
        }

        if (!isForced && CanPostpone())
        {
            return false;
        }

        if (_pending.IsOverflowed)
        {
            throw new AofException("Can't write to the AOF: a single batch of commands produced more than 2 GB of changes");
        }

        var start = time.GetTimestamp();
        try
        {
            _file!.Append(_pending.Written.Span);
        }
        catch (IOException exception)
        {
            OnWriteFailed(exception);
            return false;
        }

        if (time.GetElapsedTime(start) > SlowWriteThreshold)
        {
            _blockedAt = start;
        }

        _postponedAt = null;
        _written = Appended;
        _pending.Clear();
        if (_writeError is not null)
        {
            _writeError = null;
            _errorLoggedAt = null;
            log.AofWriteSolved();
        }

        return true;
    }

    /// <summary>Determines whether the write can be postponed until the background fsync completes.</summary>
    private bool CanPostpone()
    {
        if (settings.Sync != AofSync.EverySecond || !_isSyncing || _blockedAt is not { } blockedAt
            || time.GetElapsedTime(blockedAt) > SlowDiskPeriod)
        {
            return false;
        }

        _postponedAt ??= time.GetTimestamp();
        if (time.GetElapsedTime(_postponedAt.Value) < MaxPostponement)
        {
            return true;
        }

        DelayedSyncs++;
        log.AofSyncIsSlow();
        return false;
    }

    private void OnWriteFailed(IOException exception)
    {
        if (settings.Sync == AofSync.Always)
        {
            throw new AofException(
                $"Can't recover from AOF write error when the AOF fsync policy is 'always': {exception.Message}", exception);
        }

        _writeError = exception.Message;
        if (_errorLoggedAt is not { } loggedAt || time.GetElapsedTime(loggedAt) > ErrorLogInterval)
        {
            _errorLoggedAt = time.GetTimestamp();
            log.AofWriteFailed(exception.Message);
        }
    }

    private void Synchronize()
    {
        if (_syncedLength == _file!.Length || (settings.NoSyncOnRewrite && IsSnapshotting))
        {
            return;
        }

        switch (settings.Sync)
        {
            case AofSync.Always:
                SynchronizeNow();
                break;
            case AofSync.EverySecond when !_isSyncing && time.GetElapsedTime(_syncedAt) >= SyncInterval:
                SynchronizeInBackground();
                break;
        }
    }

    private void SynchronizeNow()
    {
        try
        {
            _file!.Flush();
        }
        catch (IOException exception)
        {
            throw new AofException(
                $"Can't persist AOF for fsync error when the AOF fsync policy is 'always': {exception.Message}", exception);
        }

        AdvanceSynced(_written);
        _syncedLength = _file.Length;
        _syncedAt = time.GetTimestamp();
    }

    private void SynchronizeInBackground()
    {
        var (file, written) = (_file!, _written);
        _syncedLength = file.Length;
        _syncedAt = time.GetTimestamp();
        _isSyncing = true;
        worker.Post(() =>
        {
            SyncFile(file, written);
            _isSyncing = false;
        });
    }

    /// <summary>Fsyncs a file and records the result. Runs on the worker thread.</summary>
    private void SyncFile(IAppendFile file, long written)
    {
        try
        {
            file.Flush();
        }
        catch (IOException exception)
        {
            _syncFailure = new SyncFailure(file, exception.Message);
            log.AofSyncFailed(exception.Message);
        }

        // After a failed fsync, this count is not exposed until a new base file contains the same data.
        AdvanceSynced(written);
    }

    /// <summary>
    /// Advances the count of fsynced commands. The count never decreases, because a background fsync can complete after a later fsync on
    /// the event loop thread.
    /// </summary>
    private void AdvanceSynced(long written)
    {
        for (var seen = Volatile.Read(ref _synced); seen < written;)
        {
            seen = Interlocked.CompareExchange(ref _synced, written, seen);
        }
    }

    private sealed record SyncFailure(IAppendFile File, string Message);
}
