namespace RaftNode.Telemetry.Metrics;

/// <summary>Defines the server metrics that the <c>/metrics</c> endpoint and the <c>RaftNode</c> meter export.</summary>
internal static class MetricTable
{
    private static readonly MetricUnit ClientUnit = MetricUnit.Count("client");
    private static readonly MetricUnit CommandUnit = MetricUnit.Count("command");
    private static readonly MetricUnit EntryUnit = MetricUnit.Count("entry");
    private static readonly MetricUnit SnapshotUnit = MetricUnit.Count("snapshot");
    private static readonly MetricUnit KeyUnit = MetricUnit.Count("key");

    public static IReadOnlyList<Metric> All { get; } =
    [
        Gauge("clients.connected", ClientUnit, "Number of connected clients.", metrics => metrics.Clients.Connected),
        Gauge("clients.blocked", ClientUnit, "Number of clients waiting in a blocking command.", metrics => metrics.Clients.Blocked),
        Gauge("clients.max", ClientUnit, "Maximum number of clients.", metrics => metrics.Clients.Max),
        Gauge(
            "pubsub.channels", MetricUnit.Count("channel"), "Number of channels with subscribers.", metrics => metrics.Clients.Channels),
        Gauge(
            "pubsub.patterns", MetricUnit.Count("pattern"), "Number of patterns with subscribers.",
            metrics => metrics.Clients.Patterns),
        Counter("connections", MetricUnit.Count("connection"), "Connections accepted.", metrics => metrics.Traffic.Connections),
        Counter(
            "connections.rejected", MetricUnit.Count("connection"), "Connections rejected.",
            metrics => metrics.Traffic.RejectedConnections),
        Counter("network.input", MetricUnit.Bytes, "Bytes received from clients.", metrics => metrics.Traffic.InputBytes),
        Counter("network.output", MetricUnit.Bytes, "Bytes sent to clients.", metrics => metrics.Traffic.OutputBytes),

        Counter("commands.processed", CommandUnit, "Commands processed.", metrics => metrics.Traffic.Commands),
        CommandCounter("commands", CommandUnit, "Number of calls, by command.", command => command.Calls),
        CommandCounter("commands.rejected", CommandUnit, "Commands rejected before execution.", command => command.Rejected),
        CommandCounter("commands.failed", CommandUnit, "Commands that returned an error.", command => command.Failed),
        CommandCounter("commands.time", MetricUnit.Seconds, "Total command execution time.", command => command.Seconds),
        new DurationMetric("command.duration", "Command execution latency.", Durations) { Label = "command" },
        new NumberMetric("errors", MetricKind.Counter, MetricUnit.Count("error"), "Error replies, by error prefix.", Errors)
        {
            Label = "code",
        },
        new DurationMetric("event_loop.duration", "Duration of event loop iterations.", metrics => [(null, metrics.LoopIterations)]),

        DatabaseGauge("db.keys", "Number of keys in a database.", database => database.Keys),
        DatabaseGauge("db.expiring_keys", "Number of keys with a TTL in a database.", database => database.ExpiringKeys),
        Counter("keys.expired", KeyUnit, "Keys deleted because their TTL expired.", metrics => metrics.Traffic.ExpiredKeys),
        Counter("keys.evicted", KeyUnit, "Keys evicted because of the maxmemory limit.", metrics => metrics.Traffic.EvictedKeys),
        Counter("keys.hits", KeyUnit, "Successful key lookups.", metrics => metrics.Traffic.Hits),
        Counter("keys.misses", KeyUnit, "Lookups of keys that don't exist.", metrics => metrics.Traffic.Misses),
        Gauge("memory.data", MetricUnit.Bytes, "Memory used by keys and values.", metrics => metrics.Memory.Data),
        Gauge(
            "memory.managed", MetricUnit.Bytes, "Managed memory, excluding keys and values.", metrics => metrics.Memory.Managed),
        Gauge("memory.peak", MetricUnit.Bytes, "Peak memory usage.", metrics => metrics.Memory.Peak),
        Gauge(
            "memory.limit", MetricUnit.Bytes, "Memory limit (maxmemory), or 0 if there is no limit.",
            metrics => metrics.Memory.Limit),

        Flag(
            "persistence.writable", "Whether writes are accepted. The value is 0 while writes can't be persisted.",
            metrics => metrics.WriteError is null),
        Flag("rdb.saving", "Whether an RDB save is in progress.", metrics => metrics.Saves.IsSaving),
        Flag("rdb.last_save.succeeded", "Whether the last RDB save succeeded.", metrics => metrics.Saves.HasSucceeded),
        Gauge(
            "rdb.last_save.timestamp", MetricUnit.Seconds, "Unix time of the last successful RDB save.",
            metrics => metrics.Saves.LastAt),
        Gauge(
            "rdb.last_save.duration", MetricUnit.Seconds, "Duration of the last background save, or -1 if there was none.",
            metrics => metrics.Saves.LastSeconds),
        Gauge("rdb.changes", MetricUnit.Count("change"), "Changes since the last RDB save.", metrics => metrics.Saves.Changes),
        Flag("aof.enabled", "Whether the AOF is enabled.", metrics => metrics.Aof.IsEnabled),
        Flag("aof.rewriting", "Whether an AOF rewrite is in progress.", metrics => metrics.Aof.IsRewriting),
        Flag(
            "aof.last_rewrite.succeeded", "Whether the last AOF rewrite succeeded.",
            metrics => metrics.Aof.IsLastRewriteOk),
        Flag(
            "aof.last_write.succeeded", "Whether the last AOF write succeeded.",
            metrics => metrics.Aof.IsLastWriteOk),
        Gauge("aof.size", MetricUnit.Bytes, "Current size of the AOF.", metrics => metrics.Aof.CurrentBytes),
        Gauge("aof.pending", MetricUnit.Bytes, "Bytes not yet written to the AOF.", metrics => metrics.Aof.PendingBytes),
        Counter(
            "aof.delayed_syncs", MetricUnit.Count("sync"), "Number of AOF writes delayed by a slow fsync.",
            metrics => metrics.Aof.DelayedSyncs),

        RaftMetric(
            "raft.is_leader", MetricKind.Gauge, MetricUnit.Flag, "Whether this node is the Raft leader.", group => group.IsLeader ? 1 : 0),
        RaftMetric(
            "raft.has_leader", MetricKind.Gauge, MetricUnit.Flag, "Whether this node knows the current leader.",
            group => group.HasLeader ? 1 : 0),
        RaftMetric("raft.term", MetricKind.Gauge, MetricUnit.Count("term"), "Current Raft term.", group => group.Term),
        RaftMetric(
            "raft.leader_changes", MetricKind.Counter, MetricUnit.Count("change"), "Number of times this node became the leader.",
            group => group.LeaderChanges),
        RaftMetric("raft.commit_index", MetricKind.Gauge, EntryUnit, "Index of the last committed entry.", group => group.CommitIndex),
        RaftMetric(
            "raft.applied_index", MetricKind.Gauge, EntryUnit, "Index of the last committed entry applied to the data.",
            group => group.AppliedIndex),
        RaftMetric(
            "raft.log.entries", MetricKind.Gauge, EntryUnit, "Number of entries in the Raft log.", group => group.LogEntries),
        RaftMetric("raft.log.size", MetricKind.Gauge, MetricUnit.Bytes, "Size of the Raft log.", group => group.LogBytes),
        RaftMetric(
            "raft.proposals.pending", MetricKind.Gauge, MetricUnit.Count("round"), "Reply batches waiting for a quorum.",
            group => group.PendingBatches),
        RaftMetric(
            "raft.proposals.failed", MetricKind.Counter, MetricUnit.Count("round"),
            "Reply batches discarded because leadership was lost before a quorum confirmed them.",
            group => group.CanceledBatches),
        new DurationMetric(
            "raft.agreement.duration", "Time that reply batches waited for a quorum.",
            metrics => metrics.Group is { } group ? [(null, group.QuorumWaits)] : []),
        RaftMetric(
            "raft.cache.waits", MetricKind.Counter, MetricUnit.Count("invalidation"),
            "Near cache invalidations that the leader waited for.",
            group => group.CacheWaits),
        RaftMetric(
            "raft.cache.waits.time", MetricKind.Counter, MetricUnit.Seconds, "Total time spent waiting for near caches.",
            group => group.CacheWaitTime.TotalSeconds),
        RaftMetric(
            "raft.cache.timeouts", MetricKind.Counter, MetricUnit.Count("lease"), "Near cache leases that expired during an invalidation.",
            group => group.CacheTimeouts),
        RaftMetric(
            "raft.syncs", MetricKind.Counter, MetricUnit.Count("sync"), "Number of Raft log fsyncs.", group => group.Syncs),
        RaftMetric(
            "raft.syncs.time", MetricKind.Counter, MetricUnit.Seconds, "Total time spent syncing the Raft log to disk.",
            group => group.SyncTime.TotalSeconds),
        RaftMetric(
            "raft.snapshots.created", MetricKind.Counter, SnapshotUnit, "Snapshots created by this node.",
            group => group.SnapshotsTaken),
        RaftMetric(
            "raft.snapshots.received", MetricKind.Counter, SnapshotUnit, "Snapshots received from a leader.",
            group => group.SnapshotsReceived),
        RaftMetric(
            "raft.snapshots.in_progress", MetricKind.Gauge, MetricUnit.Flag, "Whether a snapshot is in progress.",
            group => group.IsTakingSnapshot ? 1 : 0),
        PeerGauge("raft.peer.connected", MetricUnit.Flag, "Whether this node is connected to a peer.", peer => peer.IsConnected ? 1 : 0),
        PeerGauge("raft.peer.lag", EntryUnit, "Replication lag of a peer in entries (leader only).", peer => peer.Lag),
        PeerGauge(
            "raft.peer.round_trip", MetricUnit.Seconds, "Round-trip time of the last heartbeat that a peer acknowledged (leader only).",
            peer => peer.RoundTrip?.TotalSeconds),
        PeerGauge("raft.peer.waiting", MetricUnit.Bytes, "Bytes queued to be sent to a peer.", peer => peer.QueuedBytes),
        .. BackupMetrics.Definitions,
    ];

    private static NumberMetric RaftMetric(string name, MetricKind kind, MetricUnit unit, string help, Func<RaftMetrics, double> read) =>
        new(name, kind, unit, help, metrics => metrics.Group is { } group ? [(null, read(group))] : []);

    private static NumberMetric PeerGauge(string name, MetricUnit unit, string help, Func<PeerMetrics, double?> read) =>
        new(name, MetricKind.Gauge, unit, help, metrics =>
            from peer in metrics.Group?.Peers ?? []
            let value = read(peer)
            where value is not null
            select ((string?)$"{peer.Id}", value.Value)) { Label = "member" };

    private static NumberMetric Gauge(string name, MetricUnit unit, string help, Func<ServerMetrics, double> read) =>
        new(name, MetricKind.Gauge, unit, help, metrics => [(null, read(metrics))]);

    private static NumberMetric Flag(string name, string help, Func<ServerMetrics, bool> read) =>
        Gauge(name, MetricUnit.Flag, help, metrics => read(metrics) ? 1 : 0);

    private static NumberMetric Counter(string name, MetricUnit unit, string help, Func<ServerMetrics, double> read) =>
        new(name, MetricKind.Counter, unit, help, metrics => [(null, read(metrics))]);

    private static NumberMetric CommandCounter(string name, MetricUnit unit, string help, Func<CommandMetrics, double> read) =>
        new(
            name, MetricKind.Counter, unit, help,
            metrics => metrics.Commands.Select(command => ((string?)command.Name, read(command)))) { Label = "command" };

    private static NumberMetric DatabaseGauge(string name, string help, Func<DatabaseMetrics, double> read) =>
        new(
            name, MetricKind.Gauge, KeyUnit, help,
            metrics => metrics.Databases.Select(database => ((string?)$"{database.Number}", read(database)))) { Label = "db" };

    private static IEnumerable<(string? Label, DurationMetrics Durations)> Durations(ServerMetrics metrics) =>
        from command in metrics.Commands
        where command.Durations is not null
        select ((string?)command.Name, command.Durations);

    private static IEnumerable<(string? Label, double Value)> Errors(ServerMetrics metrics) =>
        metrics.Errors.Select(error => ((string?)error.Code, (double)error.Count));
}
