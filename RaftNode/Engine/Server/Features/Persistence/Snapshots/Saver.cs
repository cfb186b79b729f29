using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Configuration;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Persistence.Snapshots;

/// <summary>Saves the dataset to the RDB file on request and when a configured save point is reached.</summary>
internal sealed class Saver(SnapshotRunner runner, DatabaseFile file, SnapshotSettings settings, StoreState state, ILogger log)
{
    /// <summary>
    /// The delay before a failed background save is retried, in milliseconds. Causes such as a full disk are unlikely to clear immediately.
    /// </summary>
    private const long RetryMilliseconds = 5000;

    private readonly SaveStatus _status = new() { LastSaveAt = state.Now / 1000 };
    private long _changesSaved;
    private long _changesAtStart;
    private long _triedAt;
    private long? _startedAt;

    /// <summary>Gets or sets the callback that is invoked after each successful save.</summary>
    public Action Saved { get; set; } = static () => { };

    /// <summary>
    /// Gets whether a background RDB save is in progress. Snapshots taken for other purposes, such as an AOF rewrite, don't count.
    /// </summary>
    public bool IsSaving => _startedAt is not null;

    /// <summary>Gets the error with which writes are rejected after a failed save, or null if writes are allowed.</summary>
    public string? WriteError => _status.HasSucceeded || !settings.StopsWritesOnError || settings.Rules.All.Count == 0
        ? null
        : "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. "
        + "Commands that may modify the data set are disabled, "
        + "because this instance is configured to report errors during writes if RDB snapshotting fails "
        + "(stop-writes-on-bgsave-error option). Please check the Redis logs for details about the RDB error.";

    public SaveStatus Status
    {
        get
        {
            _status.Changes = state.Changes - _changesSaved;
            _status.CurrentSeconds = _startedAt is { } startedAt ? (state.Now - startedAt) / 1000 : -1;
            return _status;
        }
    }

    /// <summary>Loads the RDB file. Returns false if the file doesn't exist.</summary>
    /// <param name="replaces">Whether keys in the file may overwrite existing keys.</param>
    /// <exception cref="RaftNode.Persistence.Rdb.RdbException">The file is corrupt.</exception>
    /// <exception cref="IOException">The file can't be read.</exception>
    public bool Load(bool replaces = false)
    {
        if (file.Load(replaces) is not { } loaded)
        {
            return false;
        }

        _status.LoadedKeys = loaded.LoadedKeys;
        _status.ExpiredKeys = loaded.ExpiredKeys;
        return true;
    }

    /// <summary>Saves the dataset synchronously. If the save fails, logs the error and returns false.</summary>
    public bool TrySave()
    {
        _status.Count++;
        try
        {
            file.Save();
        }
        catch (IOException error)
        {
            log.SaveFailed(error.Message);
            return false;
        }

        log.Saved();
        RecordSuccess(state.Changes);
        return true;
    }

    /// <summary>Starts a background save. The caller must ensure that no other snapshot is in progress.</summary>
    public void StartBackgroundSave()
    {
        _status.IsScheduled = false;
        _status.Count++;
        _startedAt = _triedAt = state.Now;
        _changesAtStart = state.Changes;
        log.BackgroundSaveStarted();
        runner.Begin(file.OpenInBackground, file.GetAuxiliaryFields(isAofBase: false), OnSaveCompleted);
    }

    /// <summary>Cancels the background save, if one is in progress, and waits for its cleanup to finish.</summary>
    public void Stop()
    {
        if (IsSaving)
        {
            runner.Stop();
        }
    }

    /// <summary>
    /// Handles a flush of all databases by aborting any background save and, if save points are configured, saving an empty snapshot.
    /// </summary>
    /// <param name="changes">The number of changes that the flush counts as. The new snapshot includes them.</param>
    public void OnDataCleared(long changes)
    {
        if (IsSaving)
        {
            runner.Abort();
        }

        if (settings.Rules.All.Count > 0 && TrySave())
        {
            _changesSaved += changes;
        }
    }

    /// <summary>Starts a background save if a save point has been reached or a save is scheduled.</summary>
    public void Tick()
    {
        if (runner.IsRunning || (!_status.HasSucceeded && state.Now - _triedAt <= RetryMilliseconds))
        {
            return;
        }

        var changes = state.Changes - _changesSaved;
        foreach (var rule in settings.Rules.All)
        {
            if (changes >= rule.Changes && (state.Now / 1000) - _status.LastSaveAt > rule.Seconds)
            {
                log.RuleMet(rule.Changes, rule.Seconds);
                StartBackgroundSave();
                return;
            }
        }

        if (_status.IsScheduled)
        {
            StartBackgroundSave();
        }
    }

    private void OnSaveCompleted(SnapshotResult result)
    {
        _status.LastSeconds = (state.Now - _triedAt) / 1000;
        _startedAt = null;
        if (result.IsSuccess)
        {
            log.BackgroundSaveSucceeded();
            RecordSuccess(_changesAtStart);
        }
        else if (result.Error is { } error)
        {
            log.BackgroundSaveFailed(error.Message);
            _status.HasSucceeded = false;
        }
        else
        {
            log.BackgroundSaveAborted();
        }
    }

    private void RecordSuccess(long changes)
    {
        _changesSaved = changes;
        _status.LastSaveAt = state.Now / 1000;
        _status.HasSucceeded = true;
        Saved();
    }
}
