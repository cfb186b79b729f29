using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Features.Persistence.AppendOnly;
using RaftNode.Server.Features.Persistence.Snapshots;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features.Persistence;

/// <summary>Provides the Persistence section of INFO. The copy-on-write fields are always 0 because this server doesn't fork.</summary>
internal sealed class PersistenceSection(Saver saver, SaveProgress progress, AppendOnlyLog log, Func<bool> isLoading)
{
    public InfoSection Section => new("Persistence", () => [.. GetRdbFields(saver.Status), .. GetAofFields(log.Status)]);

    private static string FormatStatus(bool isOk) => isOk ? "ok" : "err";

    private IEnumerable<(string Name, object Value)> GetRdbFields(SaveStatus status) =>
    [
        ("loading", isLoading() ? 1 : 0),
        ("async_loading", 0),
        ("current_cow_peak", 0),
        ("current_cow_size", 0),
        ("current_cow_size_age", 0),
        ("current_fork_perc", "0.00"),
        ("current_save_keys_processed", progress.Written),
        ("current_save_keys_total", progress.Total),
        ("rdb_changes_since_last_save", status.Changes),
        ("rdb_bgsave_in_progress", status.CurrentSeconds >= 0 ? 1 : 0),
        ("rdb_last_save_time", status.LastSaveAt),
        ("rdb_last_bgsave_status", FormatStatus(status.HasSucceeded)),
        ("rdb_last_bgsave_time_sec", status.LastSeconds),
        ("rdb_current_bgsave_time_sec", status.CurrentSeconds),
        ("rdb_saves", status.Count),
        ("rdb_last_cow_size", 0),
        ("rdb_last_load_keys_expired", status.ExpiredKeys),
        ("rdb_last_load_keys_loaded", status.LoadedKeys),
    ];

    private static IEnumerable<(string Name, object Value)> GetAofFields(AofStatus status)
    {
        IEnumerable<(string Name, object Value)> common =
        [
            ("aof_enabled", status.IsEnabled ? 1 : 0),
            ("aof_rewrite_in_progress", status.IsRewriting ? 1 : 0),
            ("aof_rewrite_scheduled", status.IsRewriteScheduled ? 1 : 0),
            ("aof_last_rewrite_time_sec", status.LastRewriteSeconds),
            ("aof_current_rewrite_time_sec", status.CurrentRewriteSeconds),
            ("aof_last_bgrewrite_status", FormatStatus(status.IsLastRewriteOk)),
            ("aof_rewrites", status.Rewrites),
            ("aof_rewrites_consecutive_failures", status.RewriteFailures),
            ("aof_last_write_status", FormatStatus(status.IsLastWriteOk)),
            ("aof_last_cow_size", 0),
            ("module_fork_in_progress", 0),
            ("module_fork_last_cow_size", 0),
        ];
        return !status.IsEnabled
            ? common
            :
            [
                .. common,
                ("aof_current_size", status.CurrentBytes),
                ("aof_base_size", status.BaseBytes),
                ("aof_pending_rewrite", 0),
                ("aof_buffer_length", status.PendingBytes),
                ("aof_pending_bio_fsync", status.IsSyncing ? 1 : 0),
                ("aof_delayed_fsync", status.DelayedSyncs),
            ];
    }
}
