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
    private readonly BaseFiles _bases;
    private readonly SnapshotTaker _snapshots;
    private readonly Propagation _propagation;
    private readonly StoreState _store;
    private readonly ILogger _log;
    private readonly AofAppender _appender;
    private readonly AofFollower _follower;
    private readonly AofRewriter _rewriter;
    private readonly RewriteLimit _limit;
    private AofFolder? _folder;
    private State _state;
    private bool _isRewriteScheduled;
    private bool _isUnread;
    private long _changesAtStart;
    private long _closedBytes;
    private long _baseBytes;

    public AppendOnlyLog(
        ServerConfiguration configuration,
        AofReplay replay,
        BaseFiles bases,
        Saver saver,
        SnapshotTaker snapshots,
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
        _follower = new AofFollower(_appender);
        _limit = new RewriteLimit(time);
        _rewriter = new AofRewriter(_appender, snapshots, bases, _worker, _limit, time, log);
    }

    private enum State
    {
        Off,

        /// <summary>The AOF is enabled but isn't usable until its initial base file is complete.</summary>
        Beginning,

        On,
    }

    /// <summary>Gets the operating system error that causes writes to be rejected, or null if there is no error.</summary>
    public string? Problem => _state == State.Off ? null : _appender.Problem ?? _folder?.Problem;

    /// <summary>Gets whether an AOF exists on disk, regardless of whether it is enabled.</summary>
    public bool IsThere => NewFolder().HasLog;

    public bool IsRewriting => _rewriter.IsRunning;

    /// <summary>
    /// Gets whether the initial AOF is still being created, so a server that shut down now would have no AOF to load. Returns false after a
    /// failed attempt until the next one starts, because the failure may be permanent.
    /// </summary>
    public bool IsBeginning => _state == State.Beginning && (_rewriter.IsRunning || _limit.Failures == 0);

    /// <summary>Gets whether a rewrite must wait because another snapshot is in progress.</summary>
    public bool MustWaitToRewrite => _snapshots.IsRunning;

    public AofStatus Status => new()
    {
        IsEnabled = _state != State.Off,
        Appended = _appender.Appended,
        Synced = _state == State.On && _folder?.Problem is null ? _appender.Synced : null,
        IsRewriting = _rewriter.IsRunning,
        IsRewriteScheduled = _isRewriteScheduled,
        LastRewriteSeconds = (long?)_rewriter.LastTime?.TotalSeconds ?? -1,
        CurrentRewriteSeconds = (long?)_rewriter.CurrentTime?.TotalSeconds ?? -1,
        IsLastRewriteOk = _rewriter.IsLastOk,
        Rewrites = _rewriter.Count,
        RewriteFailures = _limit.Failures,
        IsLastWriteOk = Problem is null,
        CurrentBytes = CurrentBytes,
        BaseBytes = _baseBytes,
        PendingBytes = _appender.PendingBytes,
        IsSyncing = _appender.IsSyncing,
        DelayedSyncs = _appender.DelayedSyncs,
    };

    private long CurrentBytes => _closedBytes + _appender.Length;

    private AofFolder Folder =>
        _folder ?? throw new InvalidOperationException("The AOF directory has not been opened. This is a bug in the server.");

    /// <summary>
    /// Loads the AOF and starts appending to it. If no AOF exists, one is created from the existing RDB snapshot, if any.
    /// </summary>
    /// <exception cref="AofException">The AOF is corrupt.</exception>
    /// <exception cref="RaftNode.Persistence.Rdb.RdbException">The snapshot is corrupt.</exception>
    /// <exception cref="IOException">The AOF or the snapshot can't be read, or the AOF can't be written.</exception>
    public void Start()
    {
        if (File.Exists(Path.Combine(_snapshotSettings.Folder, _snapshotSettings.FileName)) && NewFolder().IsOutdated)
        {
            SetAside();
        }

        OpenFolder(migrates: true);
        _replay.Load(Folder);
        if (Folder.Manifest.IsEmpty)
        {
            if (_saver.Load())
            {
                _log.AofBeginsWithSnapshot(_snapshotSettings.FileName);
            }

            var file = _bases.Next(Folder.Manifest);
            _bases.Write(Folder, file);
            Folder.AdoptBase(file, NextIncrement.None);
        }

        _baseBytes = Folder.BaseLength;
        var increment = Folder.OpenLastIncrement();
        _closedBytes = Folder.Length - increment.Length;
        _appender.Open(increment);
        _propagation.Follow(_follower);
        _state = State.On;
    }

    /// <summary>
    /// Handles startup with the AOF disabled. An existing AOF is loaded only if there is no RDB file and save points are configured.
    /// </summary>
    /// <remarks>Without save points, no snapshot would ever supersede the AOF, and deleted keys would reappear on every restart.</remarks>
    /// <param name="hasSnapshot">Whether an RDB snapshot was loaded.</param>
    /// <exception cref="AofException">The AOF is corrupt.</exception>
    /// <exception cref="IOException">The AOF can't be read.</exception>
    public void StartWithout(bool hasSnapshot)
    {
        if (!IsThere)
        {
            return;
        }

        if (hasSnapshot || _snapshotSettings.Rules.All.Count == 0)
        {
            _isUnread = !NewFolder().IsOutdated;
            _changesAtStart = _store.Changes;
            if (_isUnread)
            {
                _log.AofNotLoaded(
                    _settings.FolderName, hasSnapshot ? $"{_snapshotSettings.FileName} exists" : "snapshots are also disabled");
            }
        }
        else
        {
            _log.AofLoadedWithoutSnapshot(_settings.FolderName, _snapshotSettings.FileName);
            OpenFolder(migrates: true);
            _replay.Load(Folder);
        }
    }

    /// <summary>
    /// Marks a disabled AOF as outdated after a snapshot is saved, so that it isn't loaded instead of the newer snapshot.
    /// </summary>
    /// <remarks>
    /// An AOF that was never loaded isn't marked if the dataset is unchanged since startup, because it may contain more data than the
    /// snapshot.
    /// </remarks>
    public void SnapshotSaved()
    {
        if (_state != State.Off || _rewriter.IsRunning || (_isUnread && _store.Changes == _changesAtStart))
        {
            return;
        }

        try
        {
            if (NewFolder() is { HasLog: true, IsOutdated: false } folder)
            {
                folder.NoteOutdated();
            }
        }
        catch (IOException problem)
        {
            _log.AofOutdatedNotNoted(problem.Message);
        }
    }

    /// <summary>Enables the AOF at run time and schedules a rewrite to create its initial base file.</summary>
    /// <exception cref="AofException">The existing AOF is corrupt.</exception>
    /// <exception cref="IOException">The AOF directory can't be read or written.</exception>
    private void TurnOn()
    {
        if (_state != State.Off)
        {
            return;
        }

        try
        {
            OpenFolder(migrates: false);
        }
        catch (Exception problem) when (problem is AofException or IOException)
        {
            _log.AofNotTurnedOn(problem.Message);
            throw;
        }

        _state = State.Beginning;
        ScheduleRewrite();
    }

    /// <summary>Disables the AOF at run time. The existing files remain on disk.</summary>
    private void TurnOff()
    {
        if (_rewriter.IsRunning)
        {
            _snapshots.Abort();
        }

        if (_state == State.Beginning)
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
    public void BeginAnew()
    {
        if (_state != State.Off)
        {
            TurnOff();
            _state = State.Beginning;
            ScheduleRewrite();
            TryRewrite();
        }
    }

    /// <summary>Schedules an AOF rewrite to start as soon as possible.</summary>
    public void ScheduleRewrite()
    {
        _isRewriteScheduled = true;
        _limit.Reset();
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
            State.Beginning => NextIncrement.First,
            _ => NextIncrement.Another,
        };
        if ((_folder is null && !TryOpenFolder()) || !_rewriter.TryBegin(Folder, increment, result => Rewritten(increment, result)))
        {
            return false;
        }

        _isRewriteScheduled = false;
        _closedBytes = increment == NextIncrement.Another ? Folder.Length - _appender.Length : 0;
        if (increment == NextIncrement.First)
        {
            _propagation.Follow(_follower);
        }

        return true;
    }

    /// <summary>Writes the changes from this event loop iteration to the AOF before their replies are sent.</summary>
    /// <exception cref="AofException">The write failed, and the <c>appendfsync</c> policy doesn't tolerate failures.</exception>
    public void BeforeReplies()
    {
        _appender.Flush();
        _store.HasUntoldChanges = _appender.IsStuck;
    }

    /// <summary>Starts an AOF rewrite if one is due. Must be called between commands.</summary>
    public void Tick()
    {
        _appender.IsSnapshotting = _snapshots.IsRunning;
        if (_folder is not null)
        {
            _rewriter.ForgetRemoved(_folder);
        }

        if (!_snapshots.IsRunning && !_limit.IsReached && (_isRewriteScheduled || HasGrown || HasLostSync))
        {
            TryRewrite();
        }
    }

    /// <summary>Writes all pending data, fsyncs it and closes the AOF.</summary>
    /// <exception cref="AofException">The write or the fsync failed.</exception>
    public void Stop()
    {
        _propagation.Unfollow(_follower);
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
        catch (AofException problem)
        {
            _log.AofNotClosed(problem.Message);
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
        if (_state == State.Beginning || IsRewriting)
        {
            return false;
        }

        if (_state == State.Off)
        {
            return TryReloadWithout(clear);
        }

        _state = State.Off;
        Stop();
        clear();
        Start();
        return true;
    }

    /// <summary>Reloads the data from an AOF that BGREWRITEAOF created while <c>appendonly</c> was off.</summary>
    private bool TryReloadWithout(Action clear)
    {
        if (_folder is null || _isUnread || !_folder.HasLog)
        {
            return false;
        }

        clear();
        _replay.Load(_folder);
        return true;
    }

    /// <summary>Enables or disables the AOF at run time.</summary>
    /// <inheritdoc cref="TurnOn" path="/exception"/>
    public void Turn(bool isOn)
    {
        if (isOn)
        {
            TurnOn();
        }
        else if (_state != State.Off)
        {
            TurnOff();
        }
    }

    /// <summary>
    /// Gets whether data may not have reached the disk because an fsync failed. Only a rewrite can recover from this state.
    /// </summary>
    private bool HasLostSync => _appender.HasLostSync || (_state != State.Off && _folder?.Problem is not null);

    private bool HasGrown =>
        _state == State.On && _settings.RewritePercentage > 0 && CurrentBytes > _settings.RewriteMinBytes
        && (CurrentBytes * 100 / Math.Max(1, _baseBytes)) - 100 >= _settings.RewritePercentage;

    private bool TryOpenFolder()
    {
        try
        {
            OpenFolder(migrates: false);
            return true;
        }
        catch (Exception problem) when (problem is AofException or IOException)
        {
            _limit.Failed();
            _log.AofRewriteFailed(problem.Message);
            return false;
        }
    }

    private void OpenFolder(bool migrates)
    {
        if (_isUnread)
        {
            // Move the existing AOF aside. Its data was never loaded, and the new AOF would delete it.
            SetAside();
        }

        var folder = NewFolder();
        folder.Open(migrates);
        _folder = folder;
    }

    private AofFolder NewFolder() => new(_snapshotSettings.Folder, _settings, _log, FolderSync.Flush);

    private void SetAside()
    {
        NewFolder().SetAside();
        _folder = null;
        _isUnread = false;
    }

    private void Rewritten(NextIncrement increment, RewriteResult result)
    {
        if (result == RewriteResult.Done)
        {
            _state = increment == NextIncrement.None ? _state : State.On;
            _closedBytes = Folder.BaseLength;
            _baseBytes = CurrentBytes;
        }
        else if (increment == NextIncrement.First && _state == State.Beginning)
        {
            Abandon();
            _isRewriteScheduled = true;
        }
    }

    /// <summary>Discards the commands that were appended since the initial rewrite started, because no base file exists for them.</summary>
    private void Abandon()
    {
        _propagation.Unfollow(_follower);
        _appender.Abandon();
        Folder.RemoveTemporaryIncrement();
    }
}
