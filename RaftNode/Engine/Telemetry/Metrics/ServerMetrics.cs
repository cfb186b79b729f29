namespace RaftNode.Telemetry.Metrics;

/// <summary>The metrics of a server at one moment. The thread that executes commands makes them, and any thread may read them.</summary>
internal sealed record ServerMetrics
{
    /// <summary>Why writes are refused, or null.</summary>
    public required string? WriteProblem { get; init; }

    public required ClientMetrics Clients { get; init; }

    public required MemoryMetrics Memory { get; init; }

    public required TrafficMetrics Traffic { get; init; }

    public required SaveMetrics Saves { get; init; }

    public required AofStatus Log { get; init; }

    /// <summary>The databases that have keys, and the first one.</summary>
    public required IReadOnlyList<DatabaseMetrics> Databases { get; init; }

    /// <summary>The commands that were asked for since the start or CONFIG RESETSTAT.</summary>
    public required IReadOnlyList<CommandMetrics> Commands { get; init; }

    /// <summary>The number of times that each error was answered, by its first word.</summary>
    public required IReadOnlyList<(string Code, long Count)> Errors { get; init; }

    /// <summary>The metrics of the server as a member of a Raft group; null for a single server.</summary>
    public required GroupMetrics? Group { get; init; }

    /// <summary>Null unless the server leads a group that has a backup.</summary>
    public BackupMetrics? Backup { get; init; }

    /// <summary>The durations of the event loop's rounds, without the waits.</summary>
    public required DurationMetrics Rounds { get; init; }
}

/// <summary>The clients that are connected.</summary>
/// <param name="Connected">The number of clients that are connected.</param>
/// <param name="Blocked">The number of these clients that wait for a key.</param>
/// <param name="Most">The most clients that there may be.</param>
/// <param name="Channels">The channels that have subscribers.</param>
/// <param name="Patterns">The patterns of channels.</param>
internal sealed record ClientMetrics(int Connected, int Blocked, long Most, int Channels, int Patterns);

/// <summary>Memory, in bytes.</summary>
/// <param name="Data">The memory of keys and values.</param>
/// <param name="Managed">The memory of everything else.</param>
/// <param name="Peak">The most that both took together.</param>
/// <param name="Limit">The limit for both (<c>maxmemory</c>); 0 for none.</param>
internal sealed record MemoryMetrics(long Data, long Managed, long Peak, long Limit);

/// <summary>Traffic since the start or CONFIG RESETSTAT.</summary>
internal sealed record TrafficMetrics
{
    public required long Connections { get; init; }

    public required long RejectedConnections { get; init; }

    public required long Commands { get; init; }

    public required long InputBytes { get; init; }

    public required long OutputBytes { get; init; }

    public required long ExpiredKeys { get; init; }

    public required long EvictedKeys { get; init; }

    /// <summary>Keys that were to be read and are there.</summary>
    public required long Hits { get; init; }

    /// <summary>Keys that were to be read and are not.</summary>
    public required long Misses { get; init; }
}

/// <summary>The state of saving to a file.</summary>
/// <param name="IsSaving">Whether a save is under way in the background.</param>
/// <param name="HasSucceeded">Whether the last one did.</param>
/// <param name="LastAt">The time at which the last one that succeeded ended, or the server started; in seconds of Unix time.</param>
/// <param name="LastSeconds">The time that the last one took, in seconds; -1 when there was none.</param>
/// <param name="Changes">The number of changes that the last one does not have.</param>
internal sealed record SaveMetrics(bool IsSaving, bool HasSucceeded, long LastAt, long LastSeconds, long Changes);

/// <summary>A database.</summary>
/// <param name="Number">The number by which SELECT knows it.</param>
/// <param name="Keys">The number of keys.</param>
/// <param name="ExpiringKeys">The number of keys that have a time to live.</param>
internal sealed record DatabaseMetrics(int Number, long Keys, long ExpiringKeys);

/// <summary>A command, or a subcommand.</summary>
/// <param name="Name">The name in INFO commandstats.</param>
/// <param name="Calls">The number of calls.</param>
/// <param name="Seconds">The time that all calls took together.</param>
/// <param name="Rejected">The number of calls that were refused before they ran.</param>
/// <param name="Failed">The number of calls that answered an error.</param>
/// <param name="Durations">The times that the calls took; null while <c>latency-tracking</c> is off.</param>
internal sealed record CommandMetrics(string Name, long Calls, double Seconds, long Rejected, long Failed, DurationMetrics? Durations);
