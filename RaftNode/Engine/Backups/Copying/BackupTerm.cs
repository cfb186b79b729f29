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

    /// <summary>Gets the latest point in time that can be restored, or null if there is none or it isn't known yet.</summary>
    public long? Reach => Catalog?.Windows is [.., var last] ? last.Until : null;

    public bool IsBusy => _log.IsBusy || _snapshots.Job.IsRunning || _verifier.Job.IsRunning;

    /// <summary>
    /// Gets the error that is blocking the backup until the next retry, or null. Calling <see cref="Want"/> clears the error by retrying
    /// immediately.
    /// </summary>
    public string? Obstacle => new[] { _log.Job, _snapshots.Job }.FirstOrDefault(job => job.IsPausing)?.Problem ?? _integrity.Obstacle;

    public string? Problem => _log.Job.Problem ?? _snapshots.Job.Problem ?? _integrity.Problem
        ?? (_isLate ? $"The store is slow or unresponsive: the log upload is more than {Tolerance / 1000} s overdue" : null)
        ?? _verifier.Job.Problem ?? _retention.Job.Problem;

    /// <summary>
    /// Returns the number of milliseconds since the latest restorable time (<see cref="Reach"/>), or since the start of the term if that
    /// time is unknown.
    /// </summary>
    public long LagAt(long now) => now - (Reach ?? _start);

    /// <summary>Requests that the backup catch up to the specified time as soon as possible, skipping any pending retry delays.</summary>
    public void Want(long moment)
    {
        _wanted = moment;
        _log.Refresh();
        _log.Job.RetryAtOnce();
        _snapshots.Job.RetryAtOnce();
        _verifier.Job.RetryAtOnce();
        _integrity.RetryAtOnce();
    }

    /// <summary>Determines whether the backup extends to the specified time, based on an up-to-date listing.</summary>
    public bool Reaches(long moment) => _log.IsFresh && Reach >= moment;

    /// <summary>
    /// Determines whether the backup has been verified since the specified time, or the wait for verification has timed out.
    /// </summary>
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
