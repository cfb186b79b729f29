using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Files;
using RaftNode.Persistence.Snapshots;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Persistence.AppendOnly;

/// <summary>Rewrites the AOF by writing a new base file, which keeps the AOF from growing indefinitely.</summary>
/// <remarks>
/// If the AOF is already active, writes made during the rewrite go to a new incremental file. Until the new base file is complete, the AOF
/// consists of the previous files plus that incremental file. See <see cref="NextIncrement"/> for the other cases.
/// </remarks>
internal sealed class AofRewriter(
    AofAppender appender, SnapshotRunner snapshots, AofBaseWriter bases, FileWorker worker, RewriteBackoff limit, TimeProvider time,
    ILogger log)
{
    private long _startedAt;
    private volatile IReadOnlyList<AofFile>? _removed;

    /// <summary>Gets whether an AOF rewrite is in progress.</summary>
    public bool IsRunning { get; private set; }

    public long Count { get; private set; }

    /// <summary>Gets whether the last rewrite succeeded. The value is true if there hasn't been a rewrite yet.</summary>
    public bool IsLastOk { get; private set; } = true;

    /// <summary>Gets the duration of the last rewrite, or null if there hasn't been one.</summary>
    public TimeSpan? LastDuration { get; private set; }

    /// <summary>Gets the elapsed time of the current rewrite, or null if no rewrite is in progress.</summary>
    public TimeSpan? CurrentDuration => IsRunning ? time.GetElapsedTime(_startedAt) : null;

    /// <summary>Starts an AOF rewrite. The caller must ensure that no other snapshot is in progress.</summary>
    /// <param name="directory">The AOF directory.</param>
    /// <param name="increment">Specifies which incremental file receives the writes made during the rewrite.</param>
    /// <param name="onCompleted">The callback that receives the result of the rewrite.</param>
    /// <returns><see langword="false"/> if the rewrite couldn't be started. The AOF is unchanged in that case.</returns>
    public bool TryStart(AofDirectory directory, NextIncrement increment, Action<RewriteResult> onCompleted)
    {
        try
        {
            OpenIncrement(directory, increment);
        }
        catch (IOException error)
        {
            RecordFailure(error.Message);
            return false;
        }

        IsRunning = true;
        Count++;
        _startedAt = time.GetTimestamp();
        var file = bases.Next(directory.Manifest);
        log.AofRewriteBegun(file.Name);
        snapshots.Begin(
            () => bases.Open(directory, file), bases.AuxiliaryFields, result => onCompleted(Complete(directory, file, increment, result)));
        return true;
    }

    /// <summary>
    /// Removes deleted history files from the manifest. Files are unlisted only after they are deleted, so a crash leaves no orphaned
    /// files.
    /// </summary>
    public void PruneManifest(AofDirectory directory)
    {
        if (Interlocked.Exchange(ref _removed, null) is { } removed)
        {
            try
            {
                directory.Replace(directory.Manifest.Without(removed));
            }
            catch (IOException error)
            {
                log.AofNotRemoved(error.Message);
            }
        }
    }

    private void OpenIncrement(AofDirectory directory, NextIncrement increment)
    {
        if (increment == NextIncrement.First)
        {
            appender.Open(directory.CreateTemporaryIncrement());
        }
        else if (increment == NextIncrement.Additional && !appender.TrySwitch(directory.AddIncrement))
        {
            throw new IOException(appender.Error);
        }
    }

    private RewriteResult Complete(AofDirectory directory, AofFile file, NextIncrement increment, SnapshotResult result)
    {
        LastDuration = CurrentDuration;
        IsRunning = false;
        if (result.IsAborted)
        {
            directory.Remove(file);
            return RewriteResult.Aborted;
        }

        try
        {
            if (result.Error is { } error)
            {
                throw error;
            }

            directory.AdoptBase(file, increment);
        }
        catch (IOException error)
        {
            directory.Remove(file);
            RecordFailure(error.Message);
            return RewriteResult.Failed;
        }

        OnBaseAdopted(directory);
        log.AofRewritten(file.Name, LastDuration!.Value.TotalSeconds);
        return RewriteResult.Done;
    }

    /// <summary>
    /// Deletes the old AOF files after a new base file has taken effect. If the manifest may not have reached the disk, the old files are
    /// kept and the rewrite counts as a failure for backoff.
    /// </summary>
    private void OnBaseAdopted(AofDirectory directory)
    {
        IsLastOk = true;
        if (directory.Error is not null)
        {
            limit.RecordFailure();
            return;
        }

        limit.Reset();
        appender.ClearSyncError();
        var history = directory.Manifest.History;
        worker.Post(() =>
        {
            foreach (var obsolete in history)
            {
                directory.Remove(obsolete);
            }

            _removed = history;
        });
    }

    private void RecordFailure(string error)
    {
        IsLastOk = false;
        limit.RecordFailure();
        log.AofRewriteFailed(error);
    }
}

/// <summary>The result of an AOF rewrite.</summary>
internal enum RewriteResult
{
    Done,
    Failed,
    Aborted,
}
