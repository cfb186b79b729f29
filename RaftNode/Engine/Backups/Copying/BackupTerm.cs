using RaftNode.Backups.Layout;
using RaftNode.Raft.Host;

namespace RaftNode.Backups.Copying;

/// <summary>
/// Runs the backup for one leader term. Uploads that complete after the leader is deposed are harmless, because they contain only committed
/// data.
/// </summary>
internal sealed class BackupTerm : IDisposable
{
    /// <summary>
    /// How long a log upload can be overdue before the backup is reported as failing, in milliseconds. This applies even if no request has
    /// failed.
    /// </summary>
    private const long Tolerance = 30_000;

    /// <summary>
    /// The maximum time that RAFT.BACKUP waits for verification, in milliseconds. Verifying a large backup takes much longer.
    /// </summary>
    private const long VerificationWait = 5000;

    private readonly BackupContext _context;
    private readonly IntegrityTracker _integrity;
    private readonly LogCopier _log;
    private readonly SnapshotCopier _snapshots;
    private readonly RetentionPolicy _retention;
    private readonly BackupVerifier _verifier;
    private readonly long _start;
    private long _targetTime;
    private bool _isLate;

    public BackupTerm(BackupContext context, long now)
    {
        (_context, _start, _integrity) = (context, now, new IntegrityTracker(context));
        _log = new LogCopier(context, _integrity);
        (_snapshots, _retention) = (new SnapshotCopier(context, _log, _integrity), new RetentionPolicy(context, _log, _integrity));
        _verifier = new BackupVerifier(context, _log, _integrity, _retention);
    }

    public LeaderTerm Leadership => _context.Leadership;

    public RaftHost Node => _context.Node;

    public BackupCatalog? Catalog => _log.Catalog;

    /// <summary>Gets the latest point in time that can be restored, or null if there is none or it isn't known yet.</summary>
    public long? LatestRestorableTime => Catalog?.Windows is [.., var last] ? last.Until : null;

    public bool IsBusy => _log.IsBusy || _snapshots.Job.IsRunning || _verifier.Job.IsRunning;

    /// <summary>
    /// Gets the error that is blocking the backup until the next retry, or null. Calling <see cref="CatchUpTo"/> clears the error by
    /// retrying immediately.
    /// </summary>
    public string? BlockingError =>
        new[] { _log.Job, _snapshots.Job }.FirstOrDefault(job => job.IsBackingOff)?.Error ?? _integrity.BlockingError;

    public string? Error => _log.Job.Error ?? _snapshots.Job.Error ?? _integrity.Error
        ?? (_isLate ? $"The store is slow or unresponsive: the log upload is more than {Tolerance / 1000} s overdue" : null)
        ?? _verifier.Job.Error ?? _retention.Job.Error;

    /// <summary>
    /// Returns the number of milliseconds since the latest restorable time (<see cref="LatestRestorableTime"/>), or since the start of the
    /// term if that time is unknown.
    /// </summary>
    public long GetLag(long now) => now - (LatestRestorableTime ?? _start);

    /// <summary>Requests that the backup catch up to the specified time as soon as possible, skipping any pending retry delays.</summary>
    public void CatchUpTo(long timestamp)
    {
        _targetTime = timestamp;
        _log.Refresh();
        _log.Job.RetryNow();
        _snapshots.Job.RetryNow();
        _verifier.Job.RetryNow();
        _integrity.RetryNow();
    }

    /// <summary>Determines whether the backup extends to the specified time, based on an up-to-date listing.</summary>
    public bool Covers(long timestamp) => _log.IsFresh && LatestRestorableTime >= timestamp;

    /// <summary>
    /// Determines whether the backup has been verified since the specified time, or the wait for verification has timed out.
    /// </summary>
    public bool IsVerifiedSince(long timestamp) => _verifier.VerifiedAt >= timestamp || _integrity.Now - timestamp >= VerificationWait;

    public void Step(long now)
    {
        var copied = Catalog?.LastRun?.Time ?? 0;
        if (copied <= _targetTime && now > _targetTime && !_log.IsBusy)
        {
            _log.Expedite();
        }

        _integrity.Now = now;
        _log.Step(now);
        _snapshots.Step(now);
        _verifier.Step(now);
        _isLate = now - Math.Max(_start, copied) - Tolerance > _context.Settings.Interval;
    }

    /// <inheritdoc cref="LogCopier.TryCopyRemaining"/>
    public bool TryCopyRemaining(long now, Func<TimeSpan> timeLeft) => _log.TryCopyRemaining(now, timeLeft);

    public void Dispose()
    {
        _snapshots.Dispose();
        _verifier.Stop();
    }
}
