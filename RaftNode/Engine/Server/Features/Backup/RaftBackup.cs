using RaftNode.Backups;
using RaftNode.Backups.Copying;
using RaftNode.Backups.Layout;
using RaftNode.Backups.Stores;
using RaftNode.Telemetry.Logging;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features.Backup;

/// <summary>Runs the backup while this node is the leader, and reports the backup's status.</summary>
internal sealed class RaftBackup(ServerContext server, BackupSettings settings, CloudStoreFactory? cloudStores) : IDisposable
{
    /// <summary>
    /// The interval between steps while objects are being transferred, in milliseconds. One object per server tick would limit throughput
    /// to 40 MB/s.
    /// </summary>
    private const long BusyInterval = 10;

    /// <summary>The interval at which a persistent error is logged again, in milliseconds.</summary>
    private const long LogInterval = 60_000;

    /// <summary>The time, in milliseconds, after which a new leader is assumed to have taken over the backup.</summary>
    private const long TakeoverTime = 60_000;

    /// <summary>
    /// The maximum time that shutdown waits for the backup store. This is half of the 10 seconds that Docker waits by default before
    /// killing a container.
    /// </summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The backup state of this node's latest term as leader, kept until a successor has taken over. When the whole group shuts down, the
    /// leader steps down without a successor and must still finish the backup.
    /// </summary>
    private BackupTerm? _lastTerm;
    private long _withoutSuccessorAt;
    private BackupArchive? _archive;
    private Task? _authentication;
    private long _failures;
    private long? _warnedAt;

    public bool IsEnabled => settings.Location is not null;

    /// <summary>Gets the backup state for the current term, or null if this node isn't the leader.</summary>
    public BackupTerm? Term { get; private set; }

    public Alarm Alarm => field ??= new Alarm(Step);

    public Action? Stepped { get; set; }

    private long Now => server.State.Now;

    /// <summary>
    /// Creates the backup store client and checks its credentials, so that a follower reports errors before it becomes the leader.
    /// </summary>
    public void Open()
    {
        var archive = _archive = new BackupArchive(settings.Location!, StoreVariables.FromEnvironment, cloudStores);
        _authentication = Task.Run(archive.AuthenticateAsync);
    }

    /// <summary>Creates or disposes <see cref="Term"/> when this node gains or loses leadership.</summary>
    public void UpdateTerm()
    {
        var (node, group) = (server.Services.Raft.Lifecycle.Node, server.Services.Raft.Lifecycle.Identity);
        var leadership = node?.Leadership is { IsCurrent: true } current ? current : null;
        if (leadership != Term?.Leadership)
        {
            Term?.Dispose();
            _warnedAt = null;
            Term = leadership is null
                ? null
                : new BackupTerm(
                    new BackupContext(settings, _archive!, group.Cluster, node!, leadership, server.Log, () => _failures++), Now);
        }

        _withoutSuccessorAt = Term is not null || node?.Core.Leader == 0 ? Now : _withoutSuccessorAt;
        _lastTerm = Term ?? (_lastTerm?.Node == node && Now - _withoutSuccessorAt < TakeoverTime ? _lastTerm : null);
    }

    public void Step()
    {
        if (_authentication is { Exception.InnerException: { } error })
        {
            _authentication = null;
            server.Log.BackupLacksCredentials(error.Message);
        }

        UpdateTerm();
        Term?.Step(Now);
        Alarm.DueAt = Term is { IsBusy: true } ? Now + BusyInterval : null;
        Log(Term?.Error);
        Stepped?.Invoke();
    }

    public BackupMetrics? Metrics() =>
        Term is { } term ? new BackupMetrics(term.Error is not null, term.GetLag(Now) / 1000.0, _failures, term.Catalog?.Gaps ?? 0) : null;

    public IEnumerable<(string Name, object Value)> Lines() => Term is not { } term
        ? [("backup_status", IsEnabled ? "standby" : "off"), ("backup_location", $"{settings.Location}")]
        :
        [
            ("backup_status", term.Error is not null
                ? "failing"
                : term is { Catalog.Base: null } or { LatestRestorableTime: null } ? "starting" : "ok"),
            ("backup_location", $"{settings.Location}"),
            ("backup_until", term.LatestRestorableTime is { } reach ? IsoTimestamp.Format(reach) : ""),
            ("backup_lag_ms", term.GetLag(Now)),
            ("backup_index", term.Catalog?.LastIndex ?? 0),
            ("backup_windows", string.Join(',', term.Catalog?.Windows ?? [])),
            ("backup_gaps", term.Catalog?.Gaps ?? 0),
            ("backup_damaged_objects", term.Catalog?.Damaged.Count ?? 0),
            ("backup_failures", _failures),
            ("backup_problem", term.Error ?? ""),
        ];

    public void Dispose()
    {
        if (server.IsStopped)
        {
            CopyRemaining();
        }

        Term?.Dispose();
        _archive?.Dispose();
    }

    private void CopyRemaining()
    {
        UpdateTerm();
        var start = server.Time.GetTimestamp();
        if (_lastTerm is { } term && !term.TryCopyRemaining(Now, () => ShutdownTimeout - server.Time.GetElapsedTime(start)))
        {
            server.Log.BackupLeftBehind(term.Error ?? "The backup store is slow, or the backup requires a snapshot first");
        }
    }

    private void Log(string? error)
    {
        if (error is null && _warnedAt is not null)
        {
            _warnedAt = null;
            server.Log.BackupRecovered();
        }
        else if (error is not null && (_warnedAt is null || Now - _warnedAt >= LogInterval))
        {
            _warnedAt = Now;
            server.Log.BackupFails(error);
        }
    }
}
