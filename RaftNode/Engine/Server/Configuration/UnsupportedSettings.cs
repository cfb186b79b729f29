namespace RaftNode.Server.Configuration;

/// <summary>
/// Lists the known settings of Redis (2.2 and later) and Valkey that this server doesn't support. Most are ignored with a log message, but
/// those that can't be ignored safely prevent startup. <see cref="UnknownSettings"/> handles all other names.
/// </summary>
internal static class UnsupportedSettings
{
    private const string BackupReason = "there is no BACKUP command";
    private const string DamageReason = "a damaged log stops the start, and only an incomplete end is cut off";
    private const string ForkReason = "snapshots are always taken without a fork";
    private const string SetsReason = "small sets are held as numbers or as a table";
    private const string MemoryReason = "all data is in memory";
    private const string ModulesReason = "there are no modules, and their commands are unknown";
    private const string ProcessorsReason = "threads run on any processor";
    private const string ReplicationReason = "replication has no such choice here";

    /// <summary>The name prefixes of the ignored settings, each with the reason why it is ignored.</summary>
    private static readonly (string Prefix, string Reason)[] Ignored =
    [
        ("active-defrag", "memory is the C library's to arrange"),
        ("active-expire-effort", "keys that expired are removed while it costs little"),
        ("activedefrag", "memory is the C library's to arrange"),
        ("activerehashing", "tables grow and shrink by one bucket at a time"),
        ("always-show-logo", "there is no logo"),
        ("aof-disable-auto-gc", "files that are of no use any more are removed"),
        ("aof-load-broken", DamageReason),
        ("aof-load-corrupt-tail-max-size", DamageReason),
        ("aof-rewrite-cpulist", ProcessorsReason),
        ("aof-rewrite-incremental-fsync", "files are synchronized as they are written"),
        ("aof_rewrite_cpulist", ProcessorsReason),
        ("array-", "there are no arrays"),
        ("availability-zone", "the server reports no zone"),
        ("backup-sealed-ttl", BackupReason),
        ("backupdirname", BackupReason),
        ("bf-", ModulesReason),
        ("bgsave-cpulist", ProcessorsReason),
        ("bgsave-default-method", ForkReason),
        ("bgsave_cpulist", ProcessorsReason),
        ("bind-source-addr", "the system picks the address of outgoing connections"),
        ("bio-cpulist", ProcessorsReason),
        ("bio_cpulist", ProcessorsReason),
        ("cf-", ModulesReason),
        ("cluster-", "there is no cluster"),
        ("commandlog-", "SLOWLOG has the slow commands, and nothing notes the large ones"),
        ("crash-", "the runtime reports crashes"),
        ("daemonize", "the server stays in the foreground, for a supervisor to keep"),
        ("debug-context", "the runtime reports crashes"),
        ("disable-thp", "the system's setting stays"),
        ("dual-channel-replication-enabled", ReplicationReason),
        ("dynamic-hz", "the clock ticks ten times a second"),
        ("enable-debug-assert", "checks are always on"),
        ("enable-module-command", "there are no modules"),
        ("events-per-io-thread", "one thread serves all clients"),
        ("extended-redis-compatibility", "the server calls itself Redis anyway"),
        ("forkless-", ForkReason),
        ("glueoutputbuf", "replies are sent together anyway"),
        ("gopher-enabled", "there is no Gopher"),
        ("hash-max-template-entries", "hashes share no fields"),
        ("hash-min-template-entries", "hashes share no fields"),
        ("hash-rdb-load-", "hashes share no fields"),
        ("hash-seed", "the order of SCAN differs from server to server"),
        ("hide-user-data-from-log", "the log names a key only where something is wrong with it"),
        ("hotkeys-", "there is no HOTKEYS command"),
        ("hz", "the clock ticks ten times a second"),
        ("ignore-warnings", "warnings are logged"),
        ("import-mode", "expired keys are removed"),
        ("io-threads", "one thread serves all clients"),
        ("jemalloc-bg-thread", "memory is the C library's"),
        ("key-load-delay", "files are loaded as fast as they can be"),
        ("key-memory-histograms", "INFO has no histograms of keys"),
        ("lazyexpire-", "keys that expired are removed while it costs little"),
        ("lazyfree-", "big values are always freed in the background"),
        ("list-compress-depth", "lists are not compressed"),
        ("list-max-ziplist-entries", "list-max-listpack-size limits the nodes of lists"),
        ("list-max-ziplist-value", "list-max-listpack-size limits the nodes of lists"),
        ("loading-process-events-interval-bytes", "clients are served once the data is there"),
        ("loadmodule", ModulesReason),
        ("locale-collate", "SORT ALPHA compares bytes"),
        ("log-format", "the log is JSON"),
        ("log-timestamp-format", "the log is JSON"),
        ("lookahead", "requests are read one by one"),
        ("lua-enable-deprecated-api", "scripts have what Redis documents"),
        ("lua-enable-insecure-api", "scripts have what Redis documents"),
        ("lua-replicate-commands", "logs always have the changes of a script, and never the script"),
        ("max-new-", "all waiting connections are accepted together"),
        ("maxmemory-", "only keys make room when memory is short: clients have limits of their own"),
        ("min-io-threads-", "one thread serves all clients"),
        ("min-string-size-avoid-copy-", "one thread serves all clients"),
        ("mptcp", "connections have one path"),
        ("oom-score-adj", "the system's setting stays"),
        ("pidfile", "the supervisor knows the process"),
        ("prefetch-batch-max-size", "one thread serves all clients"),
        ("priority-", "all clients are served alike"),
        ("proc-title-template", "the process keeps its name"),
        ("propagation-error-behavior", "a command of the master that fails stops the link"),
        ("rdb-del-sync-files", "replication leaves no files behind"),
        ("rdb-key-save-delay", "files are written as fast as they can be"),
        ("rdb-save-incremental-fsync", "files are synchronized as they are written"),
        ("rdb-version-check", "a file of a later version is read if all its types are known"),
        ("rdma-", "there is no RDMA"),
        ("really-use-vm", MemoryReason),
        ("repl-", ReplicationReason),
        ("replica-", ReplicationReason),
        ("sanitize-dump-payload", "what RESTORE is given is always checked"),
        ("search-", ModulesReason),
        ("server-cpulist", ProcessorsReason),
        ("server_cpulist", ProcessorsReason),
        ("set-max-listpack-entries", SetsReason),
        ("set-max-listpack-value", SetsReason),
        ("set-proc-title", "the process keeps its name"),
        ("shutdown-", "a signal saves and ends the server"),
        ("slave-", ReplicationReason),
        ("slot-migration-", "there is no cluster"),
        ("slowlog-entry-max-", "SLOWLOG shortens arguments as Redis 7.0 does"),
        ("socket-mark-id", "sockets are not marked"),
        ("supervised", "the server stays in the foreground, for a supervisor to keep"),
        ("syslog-", "the log goes to a file or the standard output"),
        ("tls-", "this server has no such setting of TLS"),
        ("ts-", ModulesReason),
        ("unixsocketgroup", "the socket has the group of the process"),
        ("use-exit-on-panic", "the runtime reports crashes"),
        ("vm-", MemoryReason),
        ("vset-", "there are no vector sets"),
        ("watchdog-period", "the runtime reports crashes"),
    ];

    /// <summary>The settings that prevent startup, each with the values that disable it and the reason why it can't be ignored.</summary>
    private static readonly (string Name, string[] Harmless, string Reason)[] Refused =
    [
        ("cluster-enabled", ["no"], "there is no cluster, and cluster clients would fail"),
        ("preload-file", [""], "data is loaded from dir alone: copy the file there as dump.rdb, or the log as appendonlydir"),
        ("rdma-port", ["0"], "there is no RDMA, and clients could not connect"),
    ];

    public static IEnumerable<string> RefusedNames => Refused.Select(setting => setting.Name);

    /// <summary>Returns whether a setting is listed by its exact name rather than matched by a prefix.</summary>
    public static bool IsListed(string name) =>
        RefusedNames.Concat(Ignored.Select(setting => setting.Prefix)).Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Returns a key that identifies what a redis.conf line configures. A later line with the same key overrides an earlier one.
    /// </summary>
    public static string SubjectOf(string line)
    {
        // Lines for different users or different commands don't override each other.
        var name = ConfigurationLine.FirstWord(line);
        return name.Equals("user", StringComparison.OrdinalIgnoreCase) || name.Equals("rename-command", StringComparison.OrdinalIgnoreCase)
            ? $"{name} {ConfigurationLine.FirstWord(line.Trim()[name.Length..])}"
            : FormerNames.Today(name);
    }

    /// <summary>Returns the reason for ignoring an unsupported Redis setting, or null if the setting isn't a known one.</summary>
    /// <exception cref="SettingException">The setting can't be ignored safely with this value.</exception>
    public static string? ReasonToIgnore(string name, IReadOnlyList<string> words)
    {
        var value = string.Join(' ', words);
        return RefusedAs(name) is { Name: not null } refused && !refused.Harmless.Contains(value, StringComparer.OrdinalIgnoreCase)
            ? throw new SettingException($"{refused.Reason}. Leave it out to start without it")
            : ReasonWithout(name);
    }

    /// <summary>Returns the reason why a Redis setting isn't supported, or null if the setting isn't a known one.</summary>
    public static string? ReasonWithout(string name) =>
        RefusedAs(name).Reason
            ?? Array.Find(Ignored, setting => name.StartsWith(setting.Prefix, StringComparison.OrdinalIgnoreCase)).Reason;

    private static (string Name, string[] Harmless, string Reason) RefusedAs(string name) =>
        Array.Find(Refused, setting => setting.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
}
