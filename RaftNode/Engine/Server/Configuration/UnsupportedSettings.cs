namespace RaftNode.Server.Configuration;

/// <summary>
/// Lists the known settings of Redis (2.2 and later) and Valkey that this server doesn't support. Most are ignored with a log message, but
/// those that can't be ignored safely prevent startup. <see cref="UnknownSettings"/> handles all other names.
/// </summary>
internal static class UnsupportedSettings
{
    private const string BackupReason = "the BACKUP command is not supported";
    private const string CorruptionReason = "a corrupt append-only file prevents startup, and only an incomplete tail is truncated";
    private const string ForkReason = "snapshots are always taken without forking";
    private const string SetsReason = "small sets use the intset or hashtable encoding";
    private const string MemoryReason = "all data is kept in memory";
    private const string ModulesReason = "modules and their commands are not supported";
    private const string AffinityReason = "CPU affinity is not supported";
    private const string ReplicationReason = "this replication option is not supported";

    /// <summary>The name prefixes of the ignored settings, each with the reason why it is ignored.</summary>
    private static readonly (string Prefix, string Reason)[] Ignored =
    [
        ("active-defrag", "active defragmentation is not supported"),
        ("active-expire-effort", "key expiration is not configurable"),
        ("activedefrag", "active defragmentation is not supported"),
        ("activerehashing", "hash tables are resized incrementally, one bucket at a time"),
        ("always-show-logo", "the server does not print a logo"),
        ("aof-disable-auto-gc", "obsolete AOF files are always deleted"),
        ("aof-load-broken", CorruptionReason),
        ("aof-load-corrupt-tail-max-size", CorruptionReason),
        ("aof-rewrite-cpulist", AffinityReason),
        ("aof-rewrite-incremental-fsync", "files are always fsynced incrementally"),
        ("aof_rewrite_cpulist", AffinityReason),
        ("array-", "the array data type is not supported"),
        ("availability-zone", "the server does not report an availability zone"),
        ("backup-sealed-ttl", BackupReason),
        ("backupdirname", BackupReason),
        ("bf-", ModulesReason),
        ("bgsave-cpulist", AffinityReason),
        ("bgsave-default-method", ForkReason),
        ("bgsave_cpulist", AffinityReason),
        ("bind-source-addr", "the operating system chooses the source address of outgoing connections"),
        ("bio-cpulist", AffinityReason),
        ("bio_cpulist", AffinityReason),
        ("cf-", ModulesReason),
        ("cluster-", "Redis Cluster mode is not supported"),
        ("commandlog-", "SLOWLOG records slow commands, but large requests and replies are not logged"),
        ("crash-", "crashes are reported by the .NET runtime"),
        ("daemonize", "the server always runs in the foreground"),
        ("debug-context", "crashes are reported by the .NET runtime"),
        ("disable-thp", "the server does not change this operating system setting"),
        ("dual-channel-replication-enabled", ReplicationReason),
        ("dynamic-hz", "background tasks always run ten times per second"),
        ("enable-debug-assert", "assertions are always enabled"),
        ("enable-module-command", "modules are not supported"),
        ("events-per-io-thread", "a single thread serves all clients"),
        ("extended-redis-compatibility", "the server always identifies itself as Redis"),
        ("forkless-", ForkReason),
        ("glueoutputbuf", "replies are always sent in batches"),
        ("gopher-enabled", "the Gopher protocol is not supported"),
        ("hash-max-template-entries", "hash templates are not supported"),
        ("hash-min-template-entries", "hash templates are not supported"),
        ("hash-rdb-load-", "hash templates are not supported"),
        ("hash-seed", "the hash seed is not configurable, so the SCAN order differs between servers"),
        ("hide-user-data-from-log", "key names are logged only in errors about those keys"),
        ("hotkeys-", "the HOTKEYS command is not supported"),
        ("hz", "background tasks always run ten times per second"),
        ("ignore-warnings", "warnings are always logged"),
        ("import-mode", "import mode is not supported, so expired keys are still removed"),
        ("io-threads", "a single thread serves all clients"),
        ("jemalloc-bg-thread", "the server uses the C library's allocator"),
        ("key-load-delay", "files are always loaded without delay"),
        ("key-memory-histograms", "INFO does not report key memory histograms"),
        ("lazyexpire-", "key expiration is not configurable"),
        ("lazyfree-", "large values are always freed in the background"),
        ("list-compress-depth", "list compression is not supported"),
        ("list-max-ziplist-entries", "the size of list nodes is controlled by list-max-listpack-size"),
        ("list-max-ziplist-value", "the size of list nodes is controlled by list-max-listpack-size"),
        ("loading-process-events-interval-bytes", "clients are served only after the data is loaded"),
        ("loadmodule", ModulesReason),
        ("locale-collate", "SORT ALPHA always uses byte order"),
        ("log-format", "the log is always written as JSON"),
        ("log-timestamp-format", "the log is always written as JSON"),
        ("lookahead", "requests are parsed one at a time"),
        ("lua-enable-deprecated-api", "scripts can use only the documented Redis Lua API"),
        ("lua-enable-insecure-api", "scripts can use only the documented Redis Lua API"),
        ("lua-replicate-commands", "scripts are always replicated by their effects"),
        ("max-new-", "the number of connections accepted per cycle is not configurable"),
        ("maxmemory-", "only keys are evicted when memory is low, and clients have separate buffer limits"),
        ("min-io-threads-", "a single thread serves all clients"),
        ("min-string-size-avoid-copy-", "a single thread serves all clients"),
        ("mptcp", "Multipath TCP is not supported"),
        ("oom-score-adj", "the server does not change this operating system setting"),
        ("pidfile", "the server does not write a PID file"),
        ("prefetch-batch-max-size", "a single thread serves all clients"),
        ("priority-", "all clients have the same priority"),
        ("proc-title-template", "the server does not change its process title"),
        ("propagation-error-behavior", "replication stops if a command from the master fails"),
        ("rdb-del-sync-files", "replication does not leave RDB files on disk"),
        ("rdb-key-save-delay", "files are always written without delay"),
        ("rdb-save-incremental-fsync", "files are always fsynced incrementally"),
        ("rdb-version-check", "an RDB file from a newer version is loaded if all its data types are supported"),
        ("rdma-", "RDMA is not supported"),
        ("really-use-vm", MemoryReason),
        ("repl-", ReplicationReason),
        ("replica-", ReplicationReason),
        ("sanitize-dump-payload", "RESTORE payloads are always validated"),
        ("search-", ModulesReason),
        ("server-cpulist", AffinityReason),
        ("server_cpulist", AffinityReason),
        ("set-max-listpack-entries", SetsReason),
        ("set-max-listpack-value", SetsReason),
        ("set-proc-title", "the server does not change its process title"),
        ("shutdown-", "the shutdown behavior for signals is not configurable"),
        ("slave-", ReplicationReason),
        ("slot-migration-", "Redis Cluster mode is not supported"),
        ("slowlog-entry-max-", "SLOWLOG always truncates arguments as Redis 7.0 does"),
        ("socket-mark-id", "socket marks are not supported"),
        ("supervised", "the server always runs in the foreground"),
        ("syslog-", "logs are written only to a file or to standard output"),
        ("tls-", "this TLS setting is not supported"),
        ("ts-", ModulesReason),
        ("unixsocketgroup", "the Unix socket always belongs to the group of the server process"),
        ("use-exit-on-panic", "crashes are reported by the .NET runtime"),
        ("vm-", MemoryReason),
        ("vset-", "vector sets are not supported"),
        ("watchdog-period", "crashes are reported by the .NET runtime"),
    ];

    /// <summary>The settings that prevent startup, each with the values that disable it and the reason why it can't be ignored.</summary>
    private static readonly (string Name, string[] Harmless, string Reason)[] Rejected =
    [
        ("cluster-enabled", ["no"], "Redis Cluster mode is not supported, so cluster clients would fail"),
        ("preload-file", [""], "data is loaded only from 'dir'. Copy the RDB file there as dump.rdb, or the AOF as appendonlydir"),
        ("rdma-port", ["0"], "RDMA is not supported, so clients could not connect"),
    ];

    public static IEnumerable<string> RejectedNames => Rejected.Select(setting => setting.Name);

    /// <summary>Returns whether a setting is listed by its exact name rather than matched by a prefix.</summary>
    public static bool IsListed(string name) =>
        RejectedNames.Concat(Ignored.Select(setting => setting.Prefix)).Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Returns a key that identifies what a redis.conf line configures. A later line with the same key overrides an earlier one.
    /// </summary>
    public static string GetOverrideKey(string line)
    {
        // Lines for different users or different commands don't override each other.
        var name = ConfigurationLine.FirstWord(line);
        return name.Equals("user", StringComparison.OrdinalIgnoreCase) || name.Equals("rename-command", StringComparison.OrdinalIgnoreCase)
            ? $"{name} {ConfigurationLine.FirstWord(line.Trim()[name.Length..])}"
            : SettingAliases.Resolve(name);
    }

    /// <summary>Returns the reason for ignoring an unsupported Redis setting, or null if the setting isn't a known one.</summary>
    /// <exception cref="SettingException">The setting can't be ignored safely with this value.</exception>
    public static string? GetIgnoreReason(string name, IReadOnlyList<string> words)
    {
        var value = string.Join(' ', words);
        return FindRejected(name) is { Name: not null } rejected && !rejected.Harmless.Contains(value, StringComparer.OrdinalIgnoreCase)
            ? throw new SettingException($"{rejected.Reason}. Remove the setting to start the server")
            : GetUnsupportedReason(name);
    }

    /// <summary>Returns the reason why a Redis setting isn't supported, or null if the setting isn't a known one.</summary>
    public static string? GetUnsupportedReason(string name) =>
        FindRejected(name).Reason
            ?? Array.Find(Ignored, setting => name.StartsWith(setting.Prefix, StringComparison.OrdinalIgnoreCase)).Reason;

    private static (string Name, string[] Harmless, string Reason) FindRejected(string name) =>
        Array.Find(Rejected, setting => setting.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
}
