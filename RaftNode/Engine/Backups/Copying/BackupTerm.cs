using RaftNode.Backups.Layout;
using RaftNode.Raft.Host;

namespace RaftNode.Backups.Copying;

/// <summary>The backup during one leader's term. A deposed leader's last calls do no harm, since they carry committed data.</summary>
internal sealed class BackupTerm : IDisposable
{
    /// <summary>A log this many milliseconds overdue counts as a problem, though no call has failed.</summary>
    private const long Tolerance = 30_000;

    /// <summary>The longest time that RAFT.BACKUP waits for verification, in milliseconds. A large backup takes much longer.</summary>
    private const long VerificationWait = 5000;

    private readonly CopyContext _context;
    private readonly Integrity _integrity;
    private readonly LogCopier _log;
    private readonly SnapshotCopier _snapshots;
    private readonly Retention _retention;
    private readonly Verifier _verifier;
    private readonly long _start;
    private long _wanted;
    private bool _isLate;

    public BackupTerm(CopyContext context, long now)
    {
        (_context, _start, _integrity) = (context, now, new Integrity(context));
        _log = new LogCopier(context, _integrity);
        (_snapshots, _retention) = (new SnapshotCopier(context, _log, _integrity), new Retention(context, _log, _integrity));
        _verifier = new Verifier(context, _log, _integrity, _retention);
    }

    public LeaderTerm Lead => _context.Lead;

    public GroupNode Node => _context.Node;

    public Catalog? Catalog => _log.Catalog;

    /// <summary>The latest moment that can be restored; null if none is known.</summary>
    public long? Reach => Catalog?.Windows is [.., var last] ? last.Until : null;

    public bool IsBusy => _log.IsBusy || _snapshots.Job.IsRunning || _verifier.Job.IsRunning;

    /// <summary>The failure of a copy since the last <see cref="Want"/>, until it is tried again.</summary>
    public string? Obstacle => new[] { _log.Job, _snapshots.Job }.FirstOrDefault(job => job.IsPausing)?.Problem ?? _integrity.Obstacle;

    public string? Problem => _log.Job.Problem ?? _snapshots.Job.Problem ?? _integrity.Problem
        ?? (_isLate ? $"The store is slow or unresponsive: the log is over {Tolerance / 1000} s overdue" : null)
        ?? _verifier.Job.Problem ?? _retention.Job.Problem;

    /// <summary>Returns the milliseconds since <see cref="Reach"/>, or since the term began if that is unknown.</summary>
    public long LagAt(long now) => now - (Reach ?? _start);

    /// <summary>Works without pauses until the backup reaches a moment.</summary>
    public void Want(long moment)
    {
        _wanted = moment;
        _log.Refresh();
        _log.Job.RetryAtOnce();
        _snapshots.Job.RetryAtOnce();
        _verifier.Job.RetryAtOnce();
        _integrity.RetryAtOnce();
    }

    /// <summary>Whether a moment can be restored, as far as is known.</summary>
    public bool Reaches(long moment) => _log.IsFresh && Reach >= moment;

    /// <summary>Whether the backup has been verified since a moment, or the wait for that has timed out.</summary>
    public bool IsVerifiedSince(long moment) => _verifier.VerifiedAt >= moment || _integrity.Now - moment >= VerificationWait;

    public void Step(long now)
    {
        var copied = Catalog?.LastRun?.Time ?? 0;
        if (copied <= _wanted && now > _wanted && !_log.IsBusy)
        {
            _log.Hasten();
        }

        _integrity.Now = now;
        _log.Step(now);
        _snapshots.Step(now);
        _verifier.Step(now);
        _isLate = now - Math.Max(_start, copied) - Tolerance > _context.Settings.Interval;
    }

    /// <inheritdoc cref="LogCopier.TryCopyRest"/>
    public bool TryCopyRest(long now, Func<TimeSpan> timeLeft) => _log.TryCopyRest(now, timeLeft);

    public void Dispose()
    {
        _snapshots.Dispose();
        _verifier.Stop();
    }
}
