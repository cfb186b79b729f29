using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Files;
using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Persistence.Snapshots;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features.Persistence.AppendOnly;

/// <summary>
/// Manages the server's append-only file (AOF): loads it at startup, appends all writes to it and rewrites it when it grows too large.
/// </summary>
internal sealed class AppendOnlyLog : IDisposable
{
    private readonly FileWorker _worker = new();
    private readonly AofSettings _settings;
    private readonly SnapshotSettings _snapshotSettings;
    private readonly Saver _saver;
    private readonly AofReplay _replay;
    private readonly AofBaseWriter _bases;
    private readonly SnapshotRunner _snapshots;
    private readonly Propagation _propagation;
    private readonly StoreState _store;
    private readonly ILogger _log;
    private readonly AofAppender _appender;
    private readonly AofEffectConsumer _consumer;
    private readonly AofRewriter _rewriter;
    private readonly RewriteBackoff _backoff;
    private AofDirectory? _directory;
    private State _state;
    private bool _isRewriteScheduled;
    private bool _wasNotLoaded;
    private long _changesAtStart;
    private long _closedBytes;
    private long _baseBytes;

    public AppendOnlyLog(
        ServerConfiguration configuration,
        AofReplay replay,
        AofBaseWriter bases,
        Saver saver,
        SnapshotRunner snapshots,
        Propagation propagation,
        StoreState store,
        TimeProvider time,
        ILogger log)
    {
        _settings = configuration.Aof;
        _snapshotSettings = configuration.Snapshots;
        _saver = saver;
        _replay = replay;
        _bases = bases;
        _snapshots = snapshots;
        _propagation = propagation;
        _store = store;
        _log = log;
        _appender = new AofAppender(_settings, _worker, time, log);
        _consumer = new AofEffectConsumer(_appender);
        _backoff = new RewriteBackoff(time);
        _rewriter = new AofRewriter(_appender, snapshots, bases, _worker, _backoff, time, log);
    }

    private enum State
    {
        Off,

        /// <summary>The AOF is enabled but isn't usable until its initial base file is complete.</summary>
        Initializing,

        On,
    }

    /// <summary>Gets the operating system error that causes writes to be rejected, or null if there is no error.</summary>
    public string? Error => _state == State.Off ? null : _appender.Error ?? _directory?.Error;

    /// <summary>Gets whether an AOF exists on disk, regardless of whether it is enabled.</summary>
    public bool Exists => NewDirectory().HasLog;

    public bool IsRewriting => _rewriter.IsRunning;

    /// <summary>
    /// Gets whether the initial AOF is still being created, so a server that shut down now would have no AOF to load. Returns false after a
    /// failed attempt until the next one starts, because the failure may be permanent.
    /// </summary>
    public bool IsInitializing => _state == State.Initializing && (_rewriter.IsRunning || _backoff.Failures == 0);

    /// <summary>Gets whether a rewrite must wait because another snapshot is in progress.</summary>
    public bool MustWaitToRewrite => _snapshots.IsRunning;

    public AofStatus Status => new()
    {
        IsEnabled = _state != State.Off,
        Appended = _appender.Appended,
        Synced = _state == State.On && _directory?.Error is null ? _appender.Synced : null,
        IsRewriting = _rewriter.IsRunning,
        IsRewriteScheduled = _isRewriteScheduled,
        LastRewriteSeconds = (long?)_rewriter.LastDuration?.TotalSeconds ?? -1,
        CurrentRewriteSeconds = (long?)_rewriter.CurrentDuration?.TotalSeconds ?? -1,
        IsLastRewriteOk = _rewriter.IsLastOk,
        Rewrites = _rewriter.Count,
        RewriteFailures = _backoff.Failures,
        IsLastWriteOk = Error is null,
        CurrentBytes = CurrentBytes,
        BaseBytes = _baseBytes,
        PendingBytes = _appender.PendingBytes,
        IsSyncing = _appender.IsSyncing,
        DelayedSyncs = _appender.DelayedSyncs,
    };

    private long CurrentBytes => _closedBytes + _appender.Length;

    private AofDirectory CurrentDirectory =>
        _directory ?? throw new InvalidOperationException("The AOF directory has not been opened. This is a bug in the server.");

    /// <summary>
    /// Loads the AOF and starts appending to it. If no AOF exists, one is created from the existing RDB snapshot, if any.
    /// </summary>
    /// <exception cref="AofException">The AOF is corrupt.</exception>
    /// <exception cref="RaftNode.Persistence.Rdb.RdbException">The snapshot is corrupt.</exception>
    /// <exception cref="IOException">The AOF or the snapshot can't be read, or the AOF can't be written.</exception>
    public void Start()
    {
        if (File.Exists(Path.Combine(_snapshotSettings.DirectoryPath, _snapshotSettings.FileName)) && NewDirectory().IsOutdated)
        {
            SetAside();
        }

        OpenDirectory(migrates: true);
        _replay.Load(CurrentDirectory);
        if (CurrentDirectory.Manifest.IsEmpty)
        {
            if (_saver.Load())
            {
                _log.AofBeginsWithSnapshot(_snapshotSettings.FileName);
            }

            var file = _bases.Next(CurrentDirectory.Manifest);
            _bases.Write(CurrentDirectory, file);
            CurrentDirectory.AdoptBase(file, NextIncrement.None);
        }

        _baseBytes = CurrentDirectory.BaseLength;
        var increment = CurrentDirectory.OpenLastIncrement();
        _closedBytes = CurrentDirectory.Length - increment.Length;
        _appender.Open(increment);
        _propagation.Subscribe(_consumer);
        _state = State.On;
    }

    /// <summary>
    /// Handles startup with the AOF disabled. An existing AOF is loaded only if there is no RDB file and save points are configured.
    /// </summary>
    /// <remarks>Without save points, no snapshot would ever supersede the AOF, and deleted keys would reappear on every restart.</remarks>
    /// <param name="hasSnapshot">Whether an RDB snapshot was loaded.</param>
    /// <exception cref="AofException">The AOF is corrupt.</exception>
    /// <exception cref="IOException">The AOF can't be read.</exception>
    public void StartDisabled(bool hasSnapshot)
    {
        if (!Exists)
        {
            return;
        }

        if (hasSnapshot || _snapshotSettings.Rules.All.Count == 0)
        {
            _wasNotLoaded = !NewDirectory().IsOutdated;
            _changesAtStart = _store.Changes;
            if (_wasNotLoaded)
            {
                _log.AofNotLoaded(
                    _settings.DirectoryName, hasSnapshot ? $"{_snapshotSettings.FileName} exists" : "snapshots are also disabled");
            }
        }
        else
        {
            _log.AofLoadedWithoutSnapshot(_settings.DirectoryName, _snapshotSettings.FileName);
            OpenDirectory(migrates: true);
            _replay.Load(CurrentDirectory);
        }
    }

    /// <summary>
    /// Marks a disabled AOF as outdated after a snapshot is saved, so that it isn't loaded instead of the newer snapshot.
    /// </summary>
    /// <remarks>
    /// An AOF that was never loaded isn't marked if the dataset is unchanged since startup, because it may contain more data than the
    /// snapshot.
    /// </remarks>
    public void OnSnapshotSaved()
    {
        if (_state != State.Off || _rewriter.IsRunning || (_wasNotLoaded && _store.Changes == _changesAtStart))
        {
            return;
        }

        try
        {
            if (NewDirectory() is { HasLog: true, IsOutdated: false } directory)
            {
                directory.MarkOutdated();
            }
        }
        catch (IOException exception)
        {
            _log.AofOutdatedNotNoted(exception.Message);
        }
    }

    /// <summary>Enables the AOF at run time and schedules a rewrite to create its initial base file.</summary>
    /// <exception cref="AofException">The existing AOF is corrupt.</exception>
    /// <exception cref="IOException">The AOF directory can't be read or written.</exception>
    private void Enable()
    {
        if (_state != State.Off)
        {
            return;
        }

        try
        {
            OpenDirectory(migrates: false);
        }
        catch (Exception exception) when (exception is AofException or IOException)
        {
            _log.AofNotTurnedOn(exception.Message);
            throw;
        }

        _state = State.Initializing;
        ScheduleRewrite();
    }

    /// <summary>Disables the AOF at run time. The existing files remain on disk.</summary>
    private void Disable()
    {
        if (_rewriter.IsRunning)
        {
            _snapshots.Abort();
        }

        if (_state == State.Initializing)
        {
            Abandon();
        }

        TryStop();
        _state = State.Off;
        _isRewriteScheduled = false;
    }

    /// <summary>
    /// Restarts the AOF after the dataset has been replaced. The old files receive no more writes but remain in effect until the new base
    /// file is complete.
    /// </summary>
    public void Restart()
    {
        if (_state != State.Off)
        {
            Disable();
            _state = State.Initializing;
            ScheduleRewrite();
            TryRewrite();
        }
    }

    /// <summary>Schedules an AOF rewrite to start as soon as possible.</summary>
    public void ScheduleRewrite()
    {
        _isRewriteScheduled = true;
        _backoff.Reset();
    }

    /// <summary>
    /// Starts an AOF rewrite, which also creates the AOF if none exists. The caller must ensure that no other snapshot is in progress.
    /// </summary>
    /// <returns><see langword="false"/> if the rewrite couldn't be started. The AOF is unchanged in that case.</returns>
    public bool TryRewrite()
    {
        var increment = _state switch
        {
            State.Off => NextIncrement.None,
            State.Initializing => NextIncrement.First,
            _ => NextIncrement.Additional,
        };
        if ((_directory is null && !TryOpenDirectory())
            || !_rewriter.TryStart(CurrentDirectory, increment, result => OnRewriteCompleted(increment, result)))
        {
            return false;
        }

        _isRewriteScheduled = false;
        _closedBytes = increment == NextIncrement.Additional ? CurrentDirectory.Length - _appender.Length : 0;
        if (increment == NextIncrement.First)
        {
            _propagation.Subscribe(_consumer);
        }

        return true;
    }

    /// <summary>Writes the changes from this event loop iteration to the AOF before their replies are sent.</summary>
    /// <exception cref="AofException">The write failed, and the <c>appendfsync</c> policy doesn't tolerate failures.</exception>
    public void BeforeReplies()
    {
        _appender.Flush();
        _store.HasUnloggedChanges = _appender.HasWriteError;
    }

    /// <summary>Starts an AOF rewrite if one is due. Must be called between commands.</summary>
    public void Tick()
    {
        _appender.IsSnapshotting = _snapshots.IsRunning;
        if (_directory is not null)
        {
            _rewriter.PruneManifest(_directory);
        }

        if (!_snapshots.IsRunning && !_backoff.IsActive && (_isRewriteScheduled || HasGrown || HasLostSync))
        {
            TryRewrite();
        }
    }

    /// <summary>Writes all pending data, fsyncs it and closes the AOF.</summary>
    /// <exception cref="AofException">The write or the fsync failed.</exception>
    public void Stop()
    {
        _propagation.Unsubscribe(_consumer);
        _appender.Close();
    }

    /// <summary>
    /// Calls <see cref="Stop"/> but logs failures instead of throwing. Use this method when a failure must not stop the server or hide
    /// another error.
    /// </summary>
    public void TryStop()
    {
        try
        {
            Stop();
        }
        catch (AofException exception)
        {
            _log.AofNotClosed(exception.Message);
        }
    }

    public void Dispose() => _worker.Dispose();

    /// <summary>Clears the databases and reloads them from the AOF.</summary>
    /// <param name="clear">The callback that clears the databases.</param>
    /// <returns><see langword="false"/> if there is no AOF to load, or if it is being created or rewritten.</returns>
    /// <exception cref="AofException">The AOF is corrupt. The AOF is then disabled and the dataset is incomplete.</exception>
    /// <exception cref="IOException">The AOF can't be read. The AOF is then disabled and the dataset is incomplete.</exception>
    public bool TryReload(Action clear)
    {
        if (_state == State.Initializing || IsRewriting)
        {
            return false;
        }

        if (_state == State.Off)
        {
            return TryReloadDisabled(clear);
        }

        _state = State.Off;
        Stop();
        clear();
        Start();
        return true;
    }

    /// <summary>Reloads the data from an AOF that BGREWRITEAOF created while <c>appendonly</c> was off.</summary>
    private bool TryReloadDisabled(Action clear)
    {
        if (_directory is null || _wasNotLoaded || !_directory.HasLog)
        {
            return false;
        }

        clear();
        _replay.Load(_directory);
        return true;
    }

    /// <summary>Enables or disables the AOF at run time.</summary>
    /// <inheritdoc cref="Enable" path="/exception"/>
    public void SetEnabled(bool isOn)
    {
        if (isOn)
        {
            Enable();
        }
        else if (_state != State.Off)
        {
            Disable();
        }
    }

    /// <summary>
    /// Gets whether data may not have reached the disk because an fsync failed. Only a rewrite can recover from this state.
    /// </summary>
    private bool HasLostSync => _appender.HasSyncError || (_state != State.Off && _directory?.Error is not null);

    private bool HasGrown =>
        _state == State.On && _settings.RewritePercentage > 0 && CurrentBytes > _settings.RewriteMinBytes
        && (CurrentBytes * 100 / Math.Max(1, _baseBytes)) - 100 >= _settings.RewritePercentage;

    private bool TryOpenDirectory()
    {
        try
        {
            OpenDirectory(migrates: false);
            return true;
        }
        catch (Exception exception) when (exception is AofException or IOException)
        {
            _backoff.RecordFailure();
            _log.AofRewriteFailed(exception.Message);
            return false;
        }
    }

    private void OpenDirectory(bool migrates)
    {
        if (_wasNotLoaded)
        {
            // Move the existing AOF aside. Its data was never loaded, and the new AOF would delete it.
            SetAside();
        }

        var directory = NewDirectory();
        directory.Open(migrates);
        _directory = directory;
    }

    private AofDirectory NewDirectory() => new(_snapshotSettings.DirectoryPath, _settings, _log, DirectorySync.Flush);

    private void SetAside()
    {
        NewDirectory().Archive();
        _directory = null;
        _wasNotLoaded = false;
    }

    private void OnRewriteCompleted(NextIncrement increment, RewriteResult result)
    {
        if (result == RewriteResult.Done)
        {
            _state = increment == NextIncrement.None ? _state : State.On;
            _closedBytes = CurrentDirectory.BaseLength;
            _baseBytes = CurrentBytes;
        }
        else if (increment == NextIncrement.First && _state == State.Initializing)
        {
            Abandon();
            _isRewriteScheduled = true;
        }
    }

    /// <summary>Discards the commands that were appended since the initial rewrite started, because no base file exists for them.</summary>
    private void Abandon()
    {
        _propagation.Unsubscribe(_consumer);
        _appender.Abandon();
        CurrentDirectory.RemoveTemporaryIncrement();
    }
}
