namespace RaftNode.Server.Features.Info;

/// <summary>
/// Provides the Redis INFO fields that this server doesn't track, mostly because it lacks the feature. Monitoring tools expect these
/// fields, so they are reported as 0.
/// </summary>
internal static class PlaceholderFields
{
    /// <summary>
    /// Gets the placeholder fields of INFO stats, such as those for client eviction, forks, defragmentation and I/O threads.
    /// </summary>
    public static IReadOnlyList<(string Name, object Value)> Statistics { get; } =
    [
        ("total_net_repl_input_bytes", 0),
        ("instantaneous_input_repl_kbps", "0.00"),
        ("evicted_clients", 0),
        ("latest_fork_usec", 0),
        ("total_forks", 0),
        ("migrate_cached_sockets", 0),
        ("slave_expires_tracked_keys", 0),
        ("active_defrag_hits", 0),
        ("active_defrag_misses", 0),
        ("active_defrag_key_hits", 0),
        ("active_defrag_key_misses", 0),
        ("total_active_defrag_time", 0),
        ("current_active_defrag_time", 0),
        ("unexpected_error_replies", 0),
        ("io_threaded_reads_processed", 0),
        ("io_threaded_writes_processed", 0),
    ];

    /// <summary>Gets the placeholder fields of INFO cpu for the CPU time of child processes.</summary>
    public static IReadOnlyList<(string Name, object Value)> Cpu { get; } =
    [
        ("used_cpu_sys_children", "0.000000"),
        ("used_cpu_user_children", "0.000000"),
    ];
}
