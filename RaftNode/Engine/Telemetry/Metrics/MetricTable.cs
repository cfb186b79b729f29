namespace RaftNode.Telemetry.Metrics;

/// <summary>Defines the server metrics that the <c>/metrics</c> endpoint and the <c>RaftNode</c> meter export.</summary>
internal static class MetricTable
{
    private static readonly MetricUnit ClientUnit = MetricUnit.Of("client");
    private static readonly MetricUnit CommandUnit = MetricUnit.Of("command");
    private static readonly MetricUnit EntryUnit = MetricUnit.Of("entry");
    private static readonly MetricUnit SnapshotUnit = MetricUnit.Of("snapshot");
    private static readonly MetricUnit KeyUnit = MetricUnit.Of("key");

    public static IReadOnlyList<Metric> All { get; } =
    [
        Gauge("clients.connected", ClientUnit, "Number of connected clients.", metrics => metrics.Clients.Connected),
        Gauge("clients.blocked", ClientUnit, "Number of clients blocked on a key.", metrics => metrics.Clients.Blocked),
        Gauge("clients.max", ClientUnit, "Maximum number of clients.", metrics => metrics.Clients.Most),
        Gauge(
            "pubsub.channels", MetricUnit.Of("channel"), "Number of channels with subscribers.", metrics => metrics.Clients.Channels),
        Gauge(
            "pubsub.patterns", MetricUnit.Of("pattern"), "Number of patterns with subscribers.",
            metrics => metrics.Clients.Patterns),
        Counter("connections", MetricUnit.Of("connection"), "Connections accepted.", metrics => metrics.Traffic.Connections),
        Counter(
            "connections.rejected", MetricUnit.Of("connection"), "Connections rejected.",
            metrics => metrics.Traffic.RejectedConnections),
        Counter("network.input", MetricUnit.Bytes, "Bytes received from clients.", metrics => metrics.Traffic.InputBytes),
        Counter("network.output", MetricUnit.Bytes, "Bytes sent to clients.", metrics => metrics.Traffic.OutputBytes),

        Counter("commands.processed", CommandUnit, "Commands processed.", metrics => metrics.Traffic.Commands),
        OfCommands("commands", CommandUnit, "Number of calls, by command.", command => command.Calls),
        OfCommands("commands.rejected", CommandUnit, "Commands rejected before execution.", command => command.Rejected),
        OfCommands("commands.failed", CommandUnit, "Commands that returned an error.", command => command.Failed),
        OfCommands("commands.time", MetricUnit.Seconds, "Total command execution time.", command => command.Seconds),
        new DurationMetric("command.duration", "Command execution latency.", Durations) { Label = "command" },
        new NumberMetric("errors", MetricKind.Counter, MetricUnit.Of("error"), "Error replies, by error prefix.", Errors)
        {
            Label = "code",
        },
        new DurationMetric("event_loop.duration", "Duration of event loop iterations.", metrics => [(null, metrics.Rounds)]),

        OfDatabases("db.keys", "Number of keys in a database.", database => database.Keys),
        OfDatabases("db.expiring_keys", "Number of keys with a TTL in a database.", database => database.ExpiringKeys),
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

        Truth(
            "persistence.writable", "Whether writes are accepted. The value is 0 while writes can't be persisted.",
            metrics => metrics.WriteProblem is null),
        Truth("rdb.saving", "Whether an RDB save is in progress.", metrics => metrics.Saves.IsSaving),
        Truth("rdb.last_save.succeeded", "Whether the last RDB save succeeded.", metrics => metrics.Saves.HasSucceeded),
        Gauge(
            "rdb.last_save.timestamp", MetricUnit.Seconds, "Unix time of the last successful RDB save.",
            metrics => metrics.Saves.LastAt),
        Gauge(
            "rdb.last_save.duration", MetricUnit.Seconds, "Duration of the last RDB save, or -1 if there was none.",
            metrics => metrics.Saves.LastSeconds),
        Gauge("rdb.changes", MetricUnit.Of("change"), "Changes since the last RDB save.", metrics => metrics.Saves.Changes),
        Truth("aof.enabled", "Whether the AOF is enabled.", metrics => metrics.Log.IsEnabled),
        Truth("aof.rewriting", "Whether an AOF rewrite is in progress.", metrics => metrics.Log.IsRewriting),
        Truth(
            "aof.last_rewrite.succeeded", "Whether the last AOF rewrite succeeded.",
            metrics => metrics.Log.IsLastRewriteOk),
        Truth(
            "aof.last_write.succeeded", "Whether the last AOF write succeeded.",
            metrics => metrics.Log.IsLastWriteOk),
        Gauge("aof.size", MetricUnit.Bytes, "Current size of the AOF.", metrics => metrics.Log.CurrentBytes),
        Gauge("aof.pending", MetricUnit.Bytes, "Bytes not yet written to the AOF.", metrics => metrics.Log.PendingBytes),
        Counter(
            "aof.delayed_syncs", MetricUnit.Of("sync"), "Number of AOF writes delayed by a slow fsync.",
            metrics => metrics.Log.DelayedSyncs),

        OfGroup(
            "raft.is_leader", MetricKind.Gauge, MetricUnit.Truth, "Whether this node is the Raft leader.", group => group.IsLeader ? 1 : 0),
        OfGroup(
            "raft.has_leader", MetricKind.Gauge, MetricUnit.Truth, "Whether this node knows the current leader.",
            group => group.HasLeader ? 1 : 0),
        OfGroup("raft.term", MetricKind.Gauge, MetricUnit.Of("term"), "Current Raft term.", group => group.Term),
        OfGroup(
            "raft.leader_changes", MetricKind.Counter, MetricUnit.Of("change"), "Number of times this node became the leader.",
            group => group.LeaderChanges),
        OfGroup("raft.commit_index", MetricKind.Gauge, EntryUnit, "Index of the last committed entry.", group => group.CommitIndex),
        OfGroup(
            "raft.applied_index", MetricKind.Gauge, EntryUnit, "Index of the last committed entry applied to the data.",
            group => group.AppliedIndex),
        OfGroup(
            "raft.log.entries", MetricKind.Gauge, EntryUnit, "Number of entries in the Raft log.", group => group.LogEntries),
        OfGroup("raft.log.size", MetricKind.Gauge, MetricUnit.Bytes, "Size of the Raft log.", group => group.LogBytes),
        OfGroup(
            "raft.proposals.pending", MetricKind.Gauge, MetricUnit.Of("round"), "Reply batches waiting for a quorum.",
            group => group.HeldRounds),
        OfGroup(
            "raft.proposals.failed", MetricKind.Counter, MetricUnit.Of("round"),
            "Reply batches discarded because leadership was lost before a quorum confirmed them.",
            group => group.CancelledRounds),
        new DurationMetric(
            "raft.agreement.duration", "Time that reply batches waited for a quorum.",
            metrics => metrics.Group is { } group ? [(null, group.Agreements)] : []),
        OfGroup(
            "raft.cache.waits", MetricKind.Counter, MetricUnit.Of("invalidation"), "Near cache invalidations that the leader waited for.",
            group => group.CacheWaits),
        OfGroup(
            "raft.cache.waits.time", MetricKind.Counter, MetricUnit.Seconds, "Total time spent waiting for near caches.",
            group => group.CacheWaitTime.TotalSeconds),
        OfGroup(
            "raft.cache.timeouts", MetricKind.Counter, MetricUnit.Of("lease"), "Near cache leases that expired during an invalidation.",
            group => group.CacheTimeouts),
        OfGroup(
            "raft.syncs", MetricKind.Counter, MetricUnit.Of("sync"), "Number of Raft log fsyncs.", group => group.Syncs),
        OfGroup(
            "raft.syncs.time", MetricKind.Counter, MetricUnit.Seconds, "Total time spent syncing the Raft log to disk.",
            group => group.SyncTime.TotalSeconds),
        OfGroup(
            "raft.snapshots.created", MetricKind.Counter, SnapshotUnit, "Snapshots created by this node.",
            group => group.SnapshotsTaken),
        OfGroup(
            "raft.snapshots.received", MetricKind.Counter, SnapshotUnit, "Snapshots received from a leader.",
            group => group.SnapshotsReceived),
        OfGroup(
            "raft.snapshots.in_progress", MetricKind.Gauge, MetricUnit.Truth, "Whether a snapshot is in progress.",
            group => group.IsTakingSnapshot ? 1 : 0),
        OfPeers("raft.peer.connected", MetricUnit.Truth, "Whether this node is connected to a peer.", peer => peer.IsConnected ? 1 : 0),
        OfPeers("raft.peer.lag", EntryUnit, "Replication lag of a peer in entries (leader only).", peer => peer.Lag),
        OfPeers(
            "raft.peer.round_trip", MetricUnit.Seconds, "Round-trip time of the last heartbeat that a peer acknowledged (leader only).",
            peer => peer.RoundTrip?.TotalSeconds),
        OfPeers("raft.peer.waiting", MetricUnit.Bytes, "Bytes queued to be sent to a peer.", peer => peer.WaitingBytes),
        .. BackupMetrics.Rows,
    ];

    private static NumberMetric OfGroup(string name, MetricKind kind, MetricUnit unit, string help, Func<GroupMetrics, double> read) =>
        new(name, kind, unit, help, metrics => metrics.Group is { } group ? [(null, read(group))] : []);

    private static NumberMetric OfPeers(string name, MetricUnit unit, string help, Func<PeerMetrics, double?> read) =>
        new(name, MetricKind.Gauge, unit, help, metrics =>
            from peer in metrics.Group?.Peers ?? []
            let value = read(peer)
            where value is not null
            select ((string?)$"{peer.Id}", value.Value)) { Label = "member" };

    private static NumberMetric Gauge(string name, MetricUnit unit, string help, Func<ServerMetrics, double> read) =>
        new(name, MetricKind.Gauge, unit, help, metrics => [(null, read(metrics))]);

    private static NumberMetric Truth(string name, string help, Func<ServerMetrics, bool> read) =>
        Gauge(name, MetricUnit.Truth, help, metrics => read(metrics) ? 1 : 0);

    private static NumberMetric Counter(string name, MetricUnit unit, string help, Func<ServerMetrics, double> read) =>
        new(name, MetricKind.Counter, unit, help, metrics => [(null, read(metrics))]);

    private static NumberMetric OfCommands(string name, MetricUnit unit, string help, Func<CommandMetrics, double> read) =>
        new(
            name, MetricKind.Counter, unit, help,
            metrics => metrics.Commands.Select(command => ((string?)command.Name, read(command)))) { Label = "command" };

    private static NumberMetric OfDatabases(string name, string help, Func<DatabaseMetrics, double> read) =>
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
