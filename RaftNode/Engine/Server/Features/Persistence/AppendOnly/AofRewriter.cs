using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Files;
using RaftNode.Persistence.Snapshots;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Persistence.AppendOnly;

/// <summary>
/// Writes a new base, so that the log does not grow for ever. The log goes on in another increment from the moment whose data the base
/// has; until the base is complete, the files of before and that increment are the log.
/// </summary>
internal sealed class AofRewriter(
    AofAppender appender, SnapshotTaker snapshots, BaseFiles bases, FileWorker worker, RewriteLimit limit, TimeProvider time, ILogger log)
{
    private long _begunAt;
    private volatile IReadOnlyList<AofFile>? _removed;

    /// <summary>Whether a base is being written.</summary>
    public bool IsRunning { get; private set; }

    public long Count { get; private set; }

    /// <summary>Whether the last one did not fail.</summary>
    public bool IsLastOk { get; private set; } = true;

    /// <summary>The time that the last rewrite took; null when there was none.</summary>
    public TimeSpan? LastTime { get; private set; }

    /// <summary>The time that the present rewrite has taken so far; null when there is none.</summary>
    public TimeSpan? CurrentTime => IsRunning ? time.GetElapsedTime(_begunAt) : null;

    /// <summary>Begins one. No other snapshot is being taken.</summary>
    /// <param name="folder">The folder of the log.</param>
    /// <param name="increment">The place at which the log goes on.</param>
    /// <param name="ended">Called with the outcome.</param>
    /// <returns>False, and all is as it was, when it cannot begin.</returns>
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

    /// <summary>Drops old files from the manifest only after their removal, so a crash leaves no orphans.</summary>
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
    /// The base is in effect. While that may not be on the disk, the old files stay, and the next attempt may have to wait.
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

/// <summary>The outcome of a rewrite.</summary>
internal enum RewriteResult
{
    Done,
    Failed,
    Aborted,
}
