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

/// <summary>The server's append-only log. It is loaded at the start, receives all changes, and is rewritten when it gets long.</summary>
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

        /// <summary>There is no log until a first base is complete.</summary>
        Beginning,

        On,
    }

    /// <summary>Why writes are refused, in the system's words, or null.</summary>
    public string? Problem => _state == State.Off ? null : _appender.Problem ?? _folder?.Problem;

    /// <summary>Whether the folder has a log, appended to or not.</summary>
    public bool IsThere => NewFolder().HasLog;

    public bool IsRewriting => _rewriter.IsRunning;

    /// <summary>
    /// Whether a log is about to be there and is not yet: a server that ended now would find none. One whose first base has failed does not
    /// count, since it may fail for ever.
    /// </summary>
    public bool IsBeginning => _state == State.Beginning && (_rewriter.IsRunning || _limit.Failures == 0);

    /// <summary>Whether something else is being written that a rewrite would have to wait for.</summary>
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
        _folder ?? throw new InvalidOperationException("The folder of the log was not opened: this is a defect of the server.");

    /// <summary>Loads the log, and appends to it from now on. One that is not there yet begins with the snapshot of before.</summary>
    /// <exception cref="AofException">The log is damaged.</exception>
    /// <exception cref="RaftNode.Persistence.Rdb.RdbException">The snapshot is damaged.</exception>
    /// <exception cref="IOException">The log or the snapshot cannot be read, or the log cannot be written.</exception>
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
    /// Starts without a log. An existing log is loaded only if there is no snapshot and snapshots are on. Without snapshots nothing would
    /// ever replace that log, and deleted keys would return with each start.
    /// </summary>
    /// <param name="hasSnapshot">Whether one was loaded.</param>
    /// <exception cref="AofException">The log is damaged.</exception>
    /// <exception cref="IOException">The log cannot be read.</exception>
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
                    _settings.FolderName, hasSnapshot ? $"{_snapshotSettings.FileName} is there" : "no snapshots are taken either");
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
    /// Notes that all data is in a snapshot. An inactive log is older from now on, and must never be loaded instead. A log that was not
    /// loaded, though, may have more data than a snapshot without changes.
    /// </summary>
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

    /// <summary>Begins a log while the server runs: all data is written to a base first, as soon as that can be.</summary>
    /// <exception cref="AofException">The log that is there already is damaged.</exception>
    /// <exception cref="IOException">The log's folder cannot be read or written.</exception>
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

    /// <summary>Ends the log while the server runs; it stays where it is.</summary>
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

    /// <summary>Begins the log anew for other data. The old files get no more requests, and count until the new base is whole.</summary>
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

    /// <summary>Has the log rewritten as soon as that can be.</summary>
    public void ScheduleRewrite()
    {
        _isRewriteScheduled = true;
        _limit.Reset();
    }

    /// <summary>Begins to rewrite the log, or to write one where there is none. Nothing else is being written.</summary>
    /// <returns>False when it cannot begin; the log is as it was.</returns>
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

    /// <summary>Writes the changes of this round before their replies are sent.</summary>
    /// <exception cref="AofException">The write failed, and the policy allows no failure.</exception>
    public void BeforeReplies()
    {
        _appender.Flush();
        _store.HasUntoldChanges = _appender.IsStuck;
    }

    /// <summary>Rewrites the log when it is time to; to be called between commands.</summary>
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

    /// <summary>Writes all, brings it to the disk and ends.</summary>
    /// <exception cref="AofException">The write or the sync failed.</exception>
    public void Stop()
    {
        _propagation.Unfollow(_follower);
        _appender.Close();
    }

    /// <summary>Works as <see cref="Stop"/> does, for cases where its failure must not end the server or hide another error.</summary>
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

    /// <summary>Empties the databases and loads the log into them.</summary>
    /// <param name="clear">Empties the databases.</param>
    /// <returns>False when there is no log, or none that is at rest.</returns>
    /// <exception cref="AofException">The log is damaged. Logging is off afterwards, and the data is incomplete.</exception>
    /// <exception cref="IOException">The log cannot be read. Logging is off afterwards, and the data is incomplete.</exception>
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

    /// <summary>Loads a log that BGREWRITEAOF has written though none is kept.</summary>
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

    /// <summary>Turns the log on or off while the server runs.</summary>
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

    /// <summary>Whether data may never have reached the disk, which only a rewrite repairs.</summary>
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
            // The new log would remove this one, whose data was never loaded.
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

    /// <summary>Drops the requests that were appended since a first base was begun: they belong to none.</summary>
    private void Abandon()
    {
        _propagation.Unfollow(_follower);
        _appender.Abandon();
        Folder.RemoveTemporaryIncrement();
    }
}
