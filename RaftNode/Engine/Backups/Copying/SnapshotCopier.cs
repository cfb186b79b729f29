using RaftNode.Backups.Layout;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Backups.Copying;

/// <summary>
/// Uploads the leader's latest snapshot in chunks. A snapshot is uploaded initially, periodically, and after a gap or corruption.
/// </summary>
internal sealed class SnapshotCopier(CopyContext context, LogCopier log, Integrity integrity) : IDisposable
{
    private readonly ObjectBuffer _buffer = new();

    /// <summary>
    /// The snapshot file being uploaded. The open stream stays readable after the file is deleted, so a slow upload never has to restart.
    /// </summary>
    private Stream? _file;
    private SnapshotPiece? _next;
    private long _damagedIndex;
    private bool _isTaking;

    public Job Job { get; } = new(context.Failed);

    public void Step(long now)
    {
        if (!Job.TryFinish(now) || _isTaking)
        {
            return;
        }

        if (_next is { } piece && _file is { } file)
        {
            Job.Begin(() => CopyAsync(file, piece));
        }
        else if (log is { IsFresh: true, Catalog: { LastRun: { Time: > 0 } run, Base: var latest } }
            && (latest is null || latest.Index < integrity.SnapshotIndex || run.Time - latest.Time >= context.Settings.SnapshotInterval)
            && !integrity.IsPausing && log.FillableHole is null)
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
            context.Node.Snapshots.Request(problem =>
            {
                _isTaking = false;
                if (problem is not null)
                {
                    Job.Fail($"Failed to take a snapshot for the backup: {problem}", now);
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
                    var pieces = (file.Length + BackupObject.FullBytes - 1) / BackupObject.FullBytes;
                    _next = new SnapshotPiece(new BackupSnapshot(position.Index, time, term, pieces), Number: 1);
                }
                else if (position == context.Node.Core.Snapshot.Position)
                {
                    _damagedIndex = position.Index;
                    Job.Fail($"This node's snapshot at index {position.Index} is corrupt. Taking a new snapshot", now);
                }
            });
        });
    }

    private async Task<Action> CopyAsync(Stream file, SnapshotPiece piece)
    {
        file.Position = (piece.Number - 1) * BackupObject.FullBytes;
        var content = _buffer.Reset();
        content.SetLength(Math.Min(BackupObject.FullBytes, file.Length - file.Position));
        await file.ReadExactlyAsync(content.GetBuffer().AsMemory(0, (int)content.Length));
        await context.Archive.WriteAsync(piece.NameIn(context.Group), content);
        return () =>
        {
            (_next, Job.Problem) = (piece with { Number = piece.Number + 1 }, null);
            if (piece.Number == piece.Snapshot.Pieces)
            {
                context.Logger.SnapshotBackedUp(piece.Snapshot.Index, file.Length);
                Dispose();
                log.Refresh();
                log.Hasten();
            }
        };
    }
}
