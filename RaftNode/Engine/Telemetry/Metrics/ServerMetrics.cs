namespace RaftNode.Telemetry.Metrics;

/// <summary>An immutable snapshot of a server's metrics. It is created on the event loop and can be read from any thread.</summary>
internal sealed record ServerMetrics
{
    /// <summary>Gets the persistence error that is causing writes to be rejected, or null if there is none.</summary>
    public required string? WriteError { get; init; }

    public required ClientMetrics Clients { get; init; }

    public required MemoryMetrics Memory { get; init; }

    public required TrafficMetrics Traffic { get; init; }

    public required SaveMetrics Saves { get; init; }

    public required AofStatus Aof { get; init; }

    /// <summary>Gets the metrics for database 0 and for every other database that contains keys.</summary>
    public required IReadOnlyList<DatabaseMetrics> Databases { get; init; }

    /// <summary>Gets the metrics for each command that has been called since startup or the last CONFIG RESETSTAT.</summary>
    public required IReadOnlyList<CommandMetrics> Commands { get; init; }

    /// <summary>Gets the number of error replies for each error prefix.</summary>
    public required IReadOnlyList<(string Code, long Count)> Errors { get; init; }

    /// <summary>Gets the Raft metrics, or null if the server isn't a node of a Raft group.</summary>
    public required RaftMetrics? Group { get; init; }

    /// <summary>Gets the backup metrics, or null unless the server is the leader of a Raft group with backups enabled.</summary>
    public BackupMetrics? Backup { get; init; }

    /// <summary>Gets a histogram of event loop iteration durations, excluding idle time.</summary>
    public required DurationMetrics LoopIterations { get; init; }
}

/// <summary>Holds the client connection and pub/sub metrics.</summary>
/// <param name="Connected">The number of connected clients.</param>
/// <param name="Blocked">The number of clients that are waiting in a blocking command, such as BLPOP or WAIT.</param>
/// <param name="Max">The maximum number of clients.</param>
/// <param name="Channels">The number of channels that have subscribers.</param>
/// <param name="Patterns">The number of patterns that have subscribers.</param>
internal sealed record ClientMetrics(int Connected, int Blocked, long Max, int Channels, int Patterns);

/// <summary>Holds the memory usage metrics, in bytes.</summary>
/// <param name="Data">The memory used by keys and values.</param>
/// <param name="Managed">The managed memory used by everything else.</param>
/// <param name="Peak">The peak total memory usage.</param>
/// <param name="Limit">The limit on total memory usage (<c>maxmemory</c>), or 0 if there is no limit.</param>
internal sealed record MemoryMetrics(long Data, long Managed, long Peak, long Limit);

/// <summary>Holds the traffic counters since startup or the last CONFIG RESETSTAT.</summary>
internal sealed record TrafficMetrics
{
    public required long Connections { get; init; }

    public required long RejectedConnections { get; init; }

    public required long Commands { get; init; }

    public required long InputBytes { get; init; }

    public required long OutputBytes { get; init; }

    public required long ExpiredKeys { get; init; }

    public required long EvictedKeys { get; init; }

    /// <summary>Gets the number of key lookups that found the key.</summary>
    public required long Hits { get; init; }

    /// <summary>Gets the number of key lookups that didn't find the key.</summary>
    public required long Misses { get; init; }
}

/// <summary>Holds the RDB snapshot metrics.</summary>
/// <param name="IsSaving">Whether a background save is in progress.</param>
/// <param name="HasSucceeded">Whether the last save succeeded.</param>
/// <param name="LastAt">The time of the last successful save, or of startup if there was none, in Unix seconds.</param>
/// <param name="LastSeconds">The duration of the last background save in seconds, or -1 if there was none.</param>
/// <param name="Changes">The number of changes since the last save.</param>
internal sealed record SaveMetrics(bool IsSaving, bool HasSucceeded, long LastAt, long LastSeconds, long Changes);

/// <summary>Holds the metrics for one database.</summary>
/// <param name="Number">The database number.</param>
/// <param name="Keys">The number of keys.</param>
/// <param name="ExpiringKeys">The number of keys that have a TTL.</param>
internal sealed record DatabaseMetrics(int Number, long Keys, long ExpiringKeys);

/// <summary>Holds the metrics for one command or subcommand.</summary>
/// <param name="Name">The command name, as shown in INFO commandstats.</param>
/// <param name="Calls">The number of calls.</param>
/// <param name="Seconds">The total execution time of all calls, in seconds.</param>
/// <param name="Rejected">The number of calls that were rejected before execution.</param>
/// <param name="Failed">The number of calls that returned an error.</param>
/// <param name="Durations">The latency histogram, or null if no latency has been recorded (see <c>latency-tracking</c>).</param>
internal sealed record CommandMetrics(string Name, long Calls, double Seconds, long Rejected, long Failed, DurationMetrics? Durations);
