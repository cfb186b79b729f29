using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Files;
using RaftNode.Telemetry.Logging;
using RedisLib.Resp;

namespace RaftNode.Persistence.Aof;

/// <summary>
/// Appends changes to the last increment of the log. A round of the event loop is one write, before its replies are sent. Syncs follow the
/// policy, and one sync serves all clients of the round.
/// </summary>
/// <remarks>
/// With <c>everysec</c> another thread syncs. On some systems a sync blocks writes to the same file. Redis assumes so, and keeps
/// acknowledged changes in memory meanwhile. Here that begins only after a write was in fact blocked. Until then a killed process has
/// written all that it has acknowledged.
/// </remarks>
internal sealed class AofAppender(AofSettings settings, FileWorker worker, TimeProvider time, ILogger log)
{
    private const int NoDatabase = -1;

    /// <summary>
    /// A round that changes more is written in parts of about this: they stay in the processor's cache, and their buffer is kept.
    /// </summary>
    private const int PartBytes = 512 * 1024;

    /// <summary>The most bytes that wait for a disk that holds writes up: more would take as much memory again as the data.</summary>
    private const int MaxPendingBytes = 64 * 1024 * 1024;

    private static readonly TimeSpan SyncInterval = TimeSpan.FromSeconds(1);

    /// <summary>The longest time that a write is postponed before it blocks all clients.</summary>
    private static readonly TimeSpan MaxPostponement = TimeSpan.FromSeconds(2);

    /// <summary>A write that takes longer was held up by the disk. Into the memory of the system it takes microseconds.</summary>
    private static readonly TimeSpan LongWrite = TimeSpan.FromMilliseconds(100);

    /// <summary>The time for which further writes are expected to block.</summary>
    private static readonly TimeSpan Caution = TimeSpan.FromMinutes(1);

    /// <summary>A disk that is full fails each round anew.</summary>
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
    private long? _heldUpAt;
    private long? _errorLoggedAt;
    private string? _writeProblem;
    private volatile SyncProblem? _syncProblem;
    private volatile bool _isSyncing;

    /// <summary>Whether a file is open for appending.</summary>
    public bool IsOpen => _file is not null;

    /// <summary>The length of the increment, in bytes.</summary>
    public long Length => _file?.Length ?? 0;

    /// <summary>The number of bytes that wait to be written.</summary>
    public int PendingBytes => _pending.WrittenCount;

    /// <summary>The number of commands and transactions appended so far, across all files.</summary>
    public long Appended { get; private set; }

    /// <summary>The part of <see cref="Appended"/> that is on disk, or null if a sync has failed.</summary>
    public long? Synced => Volatile.Read(ref _synced) is var synced && !HasLostSync ? synced : null;

    /// <summary>Whether a sync is running.</summary>
    public bool IsSyncing => _isSyncing;

    /// <summary>
    /// The number of times that a write has waited for the disk as long as it may, and was done while the disk was still busy with the
    /// file.
    /// </summary>
    public long DelayedSyncs { get; private set; }

    /// <summary>Whether a snapshot is being written to the same disk.</summary>
    public bool IsSnapshotting { get; set; }

    /// <summary>Why writes are refused, in the system's words, or null.</summary>
    public string? Problem => _writeProblem ?? _syncProblem?.Message;

    /// <summary>Whether the bytes of a failed write are still pending.</summary>
    public bool IsStuck => _writeProblem is not null;

    /// <summary>
    /// Whether written data may never have reached the disk. Only a new base repairs that: the system drops pages that it could not write,
    /// and the next sync reports success.
    /// </summary>
    public bool HasLostSync => _syncProblem is not null;

    /// <summary>Appends to a file from now on. All that is in it counts as being on the disk.</summary>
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

    /// <summary>
    /// Switches to another file. The previous one is synced in the background, except with <c>always</c>: its part of this round is
    /// acknowledged with the rest, and no later <see cref="Flush"/> would sync it.
    /// </summary>
    /// <param name="open">Returns the file. It is called once no bytes are pending.</param>
    /// <returns>False, with nothing changed, if the pending bytes cannot be written.</returns>
    /// <exception cref="AofException">As <see cref="Flush"/>.</exception>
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
            Bring(previous, written);
            previous.Dispose();
        });
        Open(file);
        return true;
    }

    /// <summary>Clears a lost sync, once a new base with all data of the earlier files is on the disk.</summary>
    public void ForgetLostSync()
    {
        if (_syncProblem?.File != _file)
        {
            _syncProblem = null;
        }
    }

    /// <summary>Begins requests that belong together: all of them are loaded again, or none.</summary>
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

    /// <summary>Appends one request of those that belong together, in RESP.</summary>
    public void Append(int database, ReadOnlySpan<byte> request)
    {
        Select(database);
        _pending.WriteRaw(request);
    }

    /// <summary>Ends the requests that belong together.</summary>
    public void End()
    {
        Appended++;
        if (_isTransaction)
        {
            Write("EXEC"u8);
        }

        if (_pending.WrittenCount > PartBytes)
        {
            TryWrite(isForced: _pending.WrittenCount > MaxPendingBytes);
        }
    }

    /// <summary>Writes the pending bytes, and syncs if that is due. Replies may be sent afterwards.</summary>
    /// <exception cref="AofException">The policy allows no failure: the round can be neither acknowledged nor undone.</exception>
    public void Flush()
    {
        if (_file is not null && TryWrite(isForced: false))
        {
            Synchronize();
        }
    }

    /// <summary>Writes the pending bytes, syncs and closes the file.</summary>
    /// <exception cref="AofException">The write or the sync failed.</exception>
    public void Close()
    {
        if (_file is null)
        {
            return;
        }

        var isWritten = TryWrite(isForced: true);
        var writeProblem = _writeProblem;
        var file = Leave();
        try
        {
            file.Flush();
        }
        catch (IOException problem)
        {
            throw new AofException($"Fail to fsync the AOF file: {problem.Message}", problem);
        }
        finally
        {
            worker.Post(file.Dispose);
        }

        if (!isWritten)
        {
            throw new AofException($"Error writing to the AOF file: {writeProblem}");
        }
    }

    /// <summary>Drops the pending bytes and closes a file that is no part of the log.</summary>
    public void Abandon()
    {
        if (_file is not null)
        {
            worker.Post(Leave().Dispose);
        }
    }

    /// <summary>Hands the file to the worker, which disposes of it after any queued sync.</summary>
    private IAppendFile Leave()
    {
        var file = _file!;
        _file = null;
        _pending.Clear();
        _writeProblem = null;
        _syncProblem = null;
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
            _pending.WriteRaw(AofTimestamp.LineOf(now));
        }
    }

    private bool TryWrite(bool isForced)
    {
        if (_pending.WrittenCount == 0)
        {
            return true;
        }

        if (!isForced && MayPostpone())
        {
            return false;
        }

        if (_pending.IsOverflowed)
        {
            throw new AofException("A round of commands has changed more than 2 GB, which the AOF cannot take");
        }

        var start = time.GetTimestamp();
        try
        {
            _file!.Append(_pending.Written.Span);
        }
        catch (IOException problem)
        {
            WriteFailed(problem);
            return false;
        }

        if (time.GetElapsedTime(start) > LongWrite)
        {
            _heldUpAt = start;
        }

        _postponedAt = null;
        _written = Appended;
        _pending.Clear();
        if (_writeProblem is not null)
        {
            _writeProblem = null;
            _errorLoggedAt = null;
            log.AofWriteSolved();
        }

        return true;
    }

    /// <summary>Whether the pending bytes may wait for the running sync.</summary>
    private bool MayPostpone()
    {
        if (settings.Sync != AofSync.EverySecond || !_isSyncing || _heldUpAt is not { } heldUpAt || time.GetElapsedTime(heldUpAt) > Caution)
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

    private void WriteFailed(IOException problem)
    {
        if (settings.Sync == AofSync.Always)
        {
            throw new AofException($"Can't recover from AOF write error when the AOF fsync policy is 'always': {problem.Message}", problem);
        }

        _writeProblem = problem.Message;
        if (_errorLoggedAt is not { } loggedAt || time.GetElapsedTime(loggedAt) > ErrorLogInterval)
        {
            _errorLoggedAt = time.GetTimestamp();
            log.AofWriteFailed(problem.Message);
        }
    }

    private void Synchronize()
    {
        if (_syncedLength == _file!.Length || (settings.HasNoSyncOnRewrite && IsSnapshotting))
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
        catch (IOException problem)
        {
            throw new AofException($"Can't persist AOF for fsync error when the AOF fsync policy is 'always': {problem.Message}", problem);
        }

        NoteSynced(_written);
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
            Bring(file, written);
            _isSyncing = false;
        });
    }

    /// <summary>On the thread of the worker.</summary>
    private void Bring(IAppendFile file, long written)
    {
        try
        {
            file.Flush();
        }
        catch (IOException problem)
        {
            _syncProblem = new SyncProblem(file, problem.Message);
            log.AofSyncFailed(problem.Message);
        }

        // After a failure, this count becomes visible only once a new base has the same data.
        NoteSynced(written);
    }

    /// <summary>Raises the synced count. A background sync can finish after a later one on the event loop's thread.</summary>
    private void NoteSynced(long written)
    {
        for (var seen = Volatile.Read(ref _synced); seen < written;)
        {
            seen = Interlocked.CompareExchange(ref _synced, written, seen);
        }
    }

    private sealed record SyncProblem(IAppendFile File, string Message);
}
