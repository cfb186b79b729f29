using RaftNode.Backups.Layout;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Backups.Copying;

/// <summary>
/// Uploads the leader's latest snapshot in chunks. A snapshot is uploaded initially, periodically, and after a gap or corruption.
/// </summary>
internal sealed class SnapshotCopier(BackupContext context, LogCopier log, IntegrityTracker integrity) : IDisposable
{
    private readonly ObjectBuffer _buffer = new();

    /// <summary>
    /// The snapshot file being uploaded. The open stream stays readable after the file is deleted, so a slow upload never has to restart.
    /// </summary>
    private Stream? _file;
    private BackupChunk? _next;
    private long _damagedIndex;
    private bool _isTaking;

    public BackupJob Job { get; } = new(context.Failed);

    public void Step(long now)
    {
        if (!Job.TryFinish(now) || _isTaking)
        {
            return;
        }

        if (_next is { } chunk && _file is { } file)
        {
            Job.Begin(() => CopyAsync(file, chunk));
        }
        else if (log is { IsFresh: true, Catalog: { LastRun: { Time: > 0 } run, Base: var latest } }
            && (latest is null || latest.Index < integrity.SnapshotIndex || run.Time - latest.Time >= context.Settings.SnapshotInterval)
            && !integrity.IsPaused && log.FillableHole is null)
        {
            Choose(run, latest, now);
        }
    }

    public void Dispose()
    {
        _file?.Dispose();
        (_file, _next) = (null, null);
    }

    private void Choose(LogRange run, BackupSnapshot? latest, long now)
    {
        var index = context.Node.Core.Snapshot.Position.Index;

        // Replace a corrupt snapshot with one at a later index, which has different object names. A store may not allow objects to be
        // overwritten.
        if (index <= Math.Max(latest?.Index ?? 0, Math.Max(_damagedIndex, integrity.SnapshotIndex)) || index + 1 < run.First)
        {
            _isTaking = true;
            context.Node.Snapshots.Request(error =>
            {
                _isTaking = false;
                if (error is not null)
                {
                    Job.Fail($"Failed to take a snapshot for the backup: {error}", now);
                }
            });
        }
        else if (run.Continues(index))
        {
            Open(run.Time, now);
        }
    }

    private void Open(long time, long now)
    {
        var (store, position, term) = (context.Node.Snapshots.Store, context.Node.Core.Snapshot.Position, context.Node.Core.Term);
        Job.Begin(() =>
        {
            var file = store.IsIntact(position) ? store.OpenRead(position) : null;
            return Task.FromResult(() =>
            {
                _file = file;
                if (file is not null)
                {
                    var chunks = (file.Length + BackupObject.TargetBytes - 1) / BackupObject.TargetBytes;
                    _next = new BackupChunk(new BackupSnapshot(position.Index, time, term, chunks), Number: 1);
                }
                else if (position == context.Node.Core.Snapshot.Position)
                {
                    _damagedIndex = position.Index;
                    Job.Fail($"This node's snapshot at index {position.Index} is corrupt. Taking a new snapshot", now);
                }
            });
        });
    }

    private async Task<Action> CopyAsync(Stream file, BackupChunk chunk)
    {
        file.Position = (chunk.Number - 1) * BackupObject.TargetBytes;
        var content = _buffer.Reset();
        content.SetLength(Math.Min(BackupObject.TargetBytes, file.Length - file.Position));
        await file.ReadExactlyAsync(content.GetBuffer().AsMemory(0, (int)content.Length));
        await context.Archive.WriteAsync(chunk.GetName(context.Group), content);
        return () =>
        {
            (_next, Job.Error) = (chunk with { Number = chunk.Number + 1 }, null);
            if (chunk.Number == chunk.Snapshot.ChunkCount)
            {
                context.Logger.SnapshotBackedUp(chunk.Snapshot.Index, file.Length);
                Dispose();
                log.Refresh();
                log.Expedite();
            }
        };
    }
}
