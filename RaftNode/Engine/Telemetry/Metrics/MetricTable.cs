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
        Gauge("clients.connected", ClientUnit, "Clients that are connected.", metrics => metrics.Clients.Connected),
        Gauge("clients.blocked", ClientUnit, "Clients that wait for a key.", metrics => metrics.Clients.Blocked),
        Gauge("clients.max", ClientUnit, "How many clients there may be.", metrics => metrics.Clients.Most),
        Gauge(
            "pubsub.channels", MetricUnit.Of("channel"), "Channels that have subscribers.", metrics => metrics.Clients.Channels),
        Gauge(
            "pubsub.patterns", MetricUnit.Of("pattern"), "Patterns of channels that have subscribers.",
            metrics => metrics.Clients.Patterns),
        Counter("connections", MetricUnit.Of("connection"), "Connections that were made.", metrics => metrics.Traffic.Connections),
        Counter(
            "connections.rejected", MetricUnit.Of("connection"), "Connections that were refused.",
            metrics => metrics.Traffic.RejectedConnections),
        Counter("network.input", MetricUnit.Bytes, "Bytes received from clients.", metrics => metrics.Traffic.InputBytes),
        Counter("network.output", MetricUnit.Bytes, "Bytes sent to clients.", metrics => metrics.Traffic.OutputBytes),

        Counter("commands.processed", CommandUnit, "Commands that were executed.", metrics => metrics.Traffic.Commands),
        OfCommands("commands", CommandUnit, "Commands that were executed, by command.", command => command.Calls),
        OfCommands("commands.rejected", CommandUnit, "Commands that were refused before they ran.", command => command.Rejected),
        OfCommands("commands.failed", CommandUnit, "Commands that answered an error.", command => command.Failed),
        OfCommands("commands.time", MetricUnit.Seconds, "How long commands ran.", command => command.Seconds),
        new DurationMetric("command.duration", "How long each command took.", Durations) { Label = "command" },
        new NumberMetric("errors", MetricKind.Counter, MetricUnit.Of("error"), "Errors that were answered, by their first word.", Errors)
        {
            Label = "code",
        },
        new DurationMetric("event_loop.duration", "How long each round of the event loop took.", metrics => [(null, metrics.Rounds)]),

        OfDatabases("db.keys", "Keys of a database.", database => database.Keys),
        OfDatabases("db.expiring_keys", "Keys of a database that have a time to live.", database => database.ExpiringKeys),
        Counter("keys.expired", KeyUnit, "Keys that were removed when their time was over.", metrics => metrics.Traffic.ExpiredKeys),
        Counter("keys.evicted", KeyUnit, "Keys that were removed to make room for others.", metrics => metrics.Traffic.EvictedKeys),
        Counter("keys.hits", KeyUnit, "Keys that were to be read and are there.", metrics => metrics.Traffic.Hits),
        Counter("keys.misses", KeyUnit, "Keys that were to be read and are not.", metrics => metrics.Traffic.Misses),
        Gauge("memory.data", MetricUnit.Bytes, "Memory of keys and values.", metrics => metrics.Memory.Data),
        Gauge(
            "memory.managed", MetricUnit.Bytes, "Memory of everything else, which the runtime manages.", metrics => metrics.Memory.Managed),
        Gauge("memory.peak", MetricUnit.Bytes, "The most memory that was in use.", metrics => metrics.Memory.Peak),
        Gauge(
            "memory.limit", MetricUnit.Bytes, "How much memory may be in use (maxmemory); 0 for no limit.",
            metrics => metrics.Memory.Limit),

        Truth(
            "persistence.writable", "Whether writes are accepted: 0 while what is written could not be kept.",
            metrics => metrics.WriteProblem is null),
        Truth("rdb.saving", "Whether a snapshot is being saved.", metrics => metrics.Saves.IsSaving),
        Truth("rdb.last_save.succeeded", "Whether the last snapshot was saved.", metrics => metrics.Saves.HasSucceeded),
        Gauge(
            "rdb.last_save.timestamp", MetricUnit.Seconds, "When the last snapshot was saved, in Unix time.",
            metrics => metrics.Saves.LastAt),
        Gauge(
            "rdb.last_save.duration", MetricUnit.Seconds, "How long the last snapshot took; -1 when there was none.",
            metrics => metrics.Saves.LastSeconds),
        Gauge("rdb.changes", MetricUnit.Of("change"), "Changes that the last snapshot does not have.", metrics => metrics.Saves.Changes),
        Truth("aof.enabled", "Whether there is an append-only log.", metrics => metrics.Log.IsEnabled),
        Truth("aof.rewriting", "Whether the append-only log is being rewritten.", metrics => metrics.Log.IsRewriting),
        Truth(
            "aof.last_rewrite.succeeded", "Whether the append-only log was rewritten when that was tried last.",
            metrics => metrics.Log.IsLastRewriteOk),
        Truth(
            "aof.last_write.succeeded", "Whether the append-only log was written when that was tried last.",
            metrics => metrics.Log.IsLastWriteOk),
        Gauge("aof.size", MetricUnit.Bytes, "How long the append-only log is.", metrics => metrics.Log.CurrentBytes),
        Gauge("aof.pending", MetricUnit.Bytes, "Bytes not yet written to the append-only log.", metrics => metrics.Log.PendingBytes),
        Counter(
            "aof.delayed_syncs", MetricUnit.Of("sync"), "How often the append-only log had to wait for the disk.",
            metrics => metrics.Log.DelayedSyncs),

        OfGroup(
            "raft.is_leader", MetricKind.Gauge, MetricUnit.Truth, "Whether this member leads its group.", group => group.IsLeader ? 1 : 0),
        OfGroup(
            "raft.has_leader", MetricKind.Gauge, MetricUnit.Truth, "Whether this member knows the leader.",
            group => group.HasLeader ? 1 : 0),
        OfGroup("raft.term", MetricKind.Gauge, MetricUnit.Of("term"), "The term of the group.", group => group.Term),
        OfGroup(
            "raft.leader_changes", MetricKind.Counter, MetricUnit.Of("change"), "How often this member became the leader.",
            group => group.LeaderChanges),
        OfGroup("raft.commit_index", MetricKind.Gauge, EntryUnit, "Up to which entry the group has agreed.", group => group.CommitIndex),
        OfGroup(
            "raft.applied_index", MetricKind.Gauge, EntryUnit, "Up to which entry that is agreed upon the data goes.",
            group => group.AppliedIndex),
        OfGroup(
            "raft.log.entries", MetricKind.Gauge, EntryUnit, "Entries of the log that no snapshot stands for.", group => group.LogEntries),
        OfGroup("raft.log.size", MetricKind.Gauge, MetricUnit.Bytes, "How long the log is.", group => group.LogBytes),
        OfGroup(
            "raft.proposals.pending", MetricKind.Gauge, MetricUnit.Of("round"), "Rounds of replies that wait until the group has agreed.",
            group => group.HeldRounds),
        OfGroup(
            "raft.proposals.failed", MetricKind.Counter, MetricUnit.Of("round"),
            "Rounds of replies that were thrown away, since the lead was lost before the group had agreed.",
            group => group.CancelledRounds),
        new DurationMetric(
            "raft.agreement.duration", "How long each round of replies waited until the group had agreed.",
            metrics => metrics.Group is { } group ? [(null, group.Agreements)] : []),
        OfGroup(
            "raft.cache.waits", MetricKind.Counter, MetricUnit.Of("invalidation"), "Invalidations of near caches that were waited for.",
            group => group.CacheWaits),
        OfGroup(
            "raft.cache.waits.time", MetricKind.Counter, MetricUnit.Seconds, "How long the group waited for near caches.",
            group => group.CacheWaitTime.TotalSeconds),
        OfGroup(
            "raft.cache.timeouts", MetricKind.Counter, MetricUnit.Of("lease"), "Leases of near caches that were waited for to their end.",
            group => group.CacheTimeouts),
        OfGroup(
            "raft.syncs", MetricKind.Counter, MetricUnit.Of("sync"), "How often the log was brought to the disk.", group => group.Syncs),
        OfGroup(
            "raft.syncs.time", MetricKind.Counter, MetricUnit.Seconds, "How long the disk was waited for.",
            group => group.SyncTime.TotalSeconds),
        OfGroup(
            "raft.snapshots.created", MetricKind.Counter, SnapshotUnit, "Snapshots that this member has taken.",
            group => group.SnapshotsTaken),
        OfGroup(
            "raft.snapshots.received", MetricKind.Counter, SnapshotUnit, "Snapshots that this member was sent.",
            group => group.SnapshotsReceived),
        OfGroup(
            "raft.snapshots.in_progress", MetricKind.Gauge, MetricUnit.Truth, "Whether a snapshot is being taken.",
            group => group.IsTakingSnapshot ? 1 : 0),
        OfPeers("raft.peer.connected", MetricUnit.Truth, "Whether messages can be sent to a member.", peer => peer.IsConnected ? 1 : 0),
        OfPeers("raft.peer.lag", EntryUnit, "How many entries a member is behind, as the leader knows.", peer => peer.Lag),
        OfPeers(
            "raft.peer.round_trip", MetricUnit.Seconds, "How long a member took to answer the leader's latest heartbeat.",
            peer => peer.RoundTrip?.TotalSeconds),
        OfPeers("raft.peer.waiting", MetricUnit.Bytes, "Bytes that wait to be sent to a member.", peer => peer.WaitingBytes),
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
