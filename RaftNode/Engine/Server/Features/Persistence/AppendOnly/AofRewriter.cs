using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Files;
using RaftNode.Persistence.Snapshots;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Persistence.AppendOnly;

/// <summary>Rewrites the AOF by writing a new base file, which keeps the AOF from growing indefinitely.</summary>
/// <remarks>
/// Writes made after the rewrite starts go to a new incremental file. Until the new base file is complete, the AOF consists of the previous
/// files plus that incremental file.
/// </remarks>
internal sealed class AofRewriter(
    AofAppender appender, SnapshotTaker snapshots, BaseFiles bases, FileWorker worker, RewriteLimit limit, TimeProvider time, ILogger log)
{
    private long _begunAt;
    private volatile IReadOnlyList<AofFile>? _removed;

    /// <summary>Gets whether an AOF rewrite is in progress.</summary>
    public bool IsRunning { get; private set; }

    public long Count { get; private set; }

    /// <summary>Gets whether the last rewrite succeeded. The value is true if there hasn't been a rewrite yet.</summary>
    public bool IsLastOk { get; private set; } = true;

    /// <summary>Gets the duration of the last rewrite, or null if there hasn't been one.</summary>
    public TimeSpan? LastTime { get; private set; }

    /// <summary>Gets the elapsed time of the current rewrite, or null if no rewrite is in progress.</summary>
    public TimeSpan? CurrentTime => IsRunning ? time.GetElapsedTime(_begunAt) : null;

    /// <summary>Starts an AOF rewrite. The caller must ensure that no other snapshot is in progress.</summary>
    /// <param name="folder">The AOF directory.</param>
    /// <param name="increment">Specifies which incremental file receives the writes made during the rewrite.</param>
    /// <param name="ended">The callback that receives the result of the rewrite.</param>
    /// <returns><see langword="false"/> if the rewrite couldn't be started. The AOF is unchanged in that case.</returns>
    public bool TryBegin(AofFolder folder, NextIncrement increment, Action<RewriteResult> ended)
    {
        try
        {
            Resume(folder, increment);
        }
        catch (IOException problem)
        {
            Failed(problem.Message);
            return false;
        }

        IsRunning = true;
        Count++;
        _begunAt = time.GetTimestamp();
        var file = bases.Next(folder.Manifest);
        log.AofRewriteBegun(file.Name);
        snapshots.Begin(() => bases.Open(folder, file), bases.Facts, result => ended(End(folder, file, increment, result)));
        return true;
    }

    /// <summary>
    /// Removes deleted history files from the manifest. Files are unlisted only after they are deleted, so a crash leaves no orphaned
    /// files.
    /// </summary>
    public void ForgetRemoved(AofFolder folder)
    {
        if (Interlocked.Exchange(ref _removed, null) is { } removed)
        {
            try
            {
                folder.Replace(folder.Manifest.Without(removed));
            }
            catch (IOException problem)
            {
                log.AofNotRemoved(problem.Message);
            }
        }
    }

    private void Resume(AofFolder folder, NextIncrement increment)
    {
        if (increment == NextIncrement.First)
        {
            appender.Open(folder.CreateTemporaryIncrement());
        }
        else if (increment == NextIncrement.Another && !appender.TrySwitch(folder.AddIncrement))
        {
            throw new IOException(appender.Problem);
        }
    }

    private RewriteResult End(AofFolder folder, AofFile file, NextIncrement increment, SnapshotResult result)
    {
        LastTime = CurrentTime;
        IsRunning = false;
        if (result.IsAborted)
        {
            folder.Remove(file);
            return RewriteResult.Aborted;
        }

        try
        {
            if (result.Problem is { } problem)
            {
                throw problem;
            }

            folder.AdoptBase(file, increment);
        }
        catch (IOException problem)
        {
            folder.Remove(file);
            Failed(problem.Message);
            return RewriteResult.Failed;
        }

        Adopted(folder);
        log.AofRewritten(file.Name, LastTime!.Value.TotalSeconds);
        return RewriteResult.Done;
    }

    /// <summary>
    /// Deletes the old AOF files after a new base file has taken effect. If the manifest may not have reached the disk, the old files are
    /// kept and the rewrite counts as a failure for backoff.
    /// </summary>
    private void Adopted(AofFolder folder)
    {
        IsLastOk = true;
        if (folder.Problem is not null)
        {
            limit.Failed();
            return;
        }

        limit.Reset();
        appender.ForgetLostSync();
        var history = folder.Manifest.History;
        worker.Post(() =>
        {
            foreach (var superfluous in history)
            {
                folder.Remove(superfluous);
            }

            _removed = history;
        });
    }

    private void Failed(string problem)
    {
        IsLastOk = false;
        limit.Failed();
        log.AofRewriteFailed(problem);
    }
}

/// <summary>The result of an AOF rewrite.</summary>
internal enum RewriteResult
{
    Done,
    Failed,
    Aborted,
}
