namespace RedisLib.Administration.Migration;

/// <summary>The two sides of a <see cref="RedisMigration"/>. Each is a single server, a master with replicas, or a Raft group.</summary>
public sealed record MigrationOptions
{
    /// <summary>The side that takes the writes now, with all its servers. The target signs in with this user and password too.</summary>
    public required RedisOptions Source { get; init; }

    /// <summary>The side that is to take the writes, with all its servers.</summary>
    public required RedisOptions Target { get; init; }

    /// <summary>Translates an address of the source into the one by which the target reaches it. By default they are the same.</summary>
    public Func<RedisEndpoint, RedisEndpoint> AddressForTarget { get; init; } = endpoint => endpoint;

    /// <summary>
    /// The time for which writes wait before a switch is given up. The default of 400 ms is below
    /// <see cref="RedisOptions.CommandTimeout"/>, after which a waiting write has an unknown outcome.
    /// </summary>
    public TimeSpan MaxPause { get; init; } = TimeSpan.FromMilliseconds(400);

    /// <summary>
    /// The time for which the target may be without a link to the source. The default of 30 s outlasts elections and the five seconds
    /// by which Redis delays a copy. The time of the copy itself does not count.
    /// </summary>
    public TimeSpan LinkTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The number of full synchronizations that one wait for the target may take. If yet another one starts, the migration is canceled and
    /// fails with the cause. The default is 5.
    /// </summary>
    public int MaxFullSyncs { get; init; } = 5;

    /// <summary>Receives the progress while the target catches up: at each change of phase, and once a second.</summary>
    public IProgress<MigrationProgress>? Progress { get; init; }
}
