namespace RedisLib.Administration.Migration;

/// <summary>
/// Provides options for a <see cref="RedisMigration"/>. The source and target can each be a single server, a master with replicas, or a
/// Raft group.
/// </summary>
public sealed record MigrationOptions
{
    /// <summary>
    /// Gets the connection options for the source, which currently accepts writes. List all of its servers. The target uses the same user
    /// and password to replicate from the source.
    /// </summary>
    public required RedisOptions Source { get; init; }

    /// <summary>Gets the connection options for the target, which accepts writes after the switchover. List all of its servers.</summary>
    public required RedisOptions Target { get; init; }

    /// <summary>
    /// Gets a function that maps a source endpoint to the address that the target uses to reach it. By default, the endpoint is unchanged.
    /// </summary>
    public Func<RedisEndpoint, RedisEndpoint> AddressForTarget { get; init; } = endpoint => endpoint;

    /// <summary>
    /// Gets the maximum time that writes are paused before a switchover attempt is abandoned. The default is 400 milliseconds.
    /// </summary>
    /// <remarks>
    /// The default is below <see cref="RedisOptions.CommandTimeout"/>, because a paused write that times out has an unknown outcome.
    /// </remarks>
    public TimeSpan MaxPause { get; init; } = TimeSpan.FromMilliseconds(400);

    /// <summary>
    /// Gets the maximum time that the target can be disconnected from the source. Time spent copying data is not counted.
    /// </summary>
    /// <remarks>
    /// The default is 30 seconds, which covers leader elections and the 5 seconds that Redis waits before a full resynchronization.
    /// </remarks>
    public TimeSpan LinkTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Gets the maximum number of full resynchronizations allowed while waiting for the target to catch up. If the limit is exceeded, the
    /// migration is canceled and an exception reports the cause. The default is 5.
    /// </summary>
    public int MaxFullSyncs { get; init; } = 5;

    /// <summary>
    /// Gets the provider that receives progress updates while the target catches up. Progress is reported once per second and whenever the
    /// phase changes.
    /// </summary>
    public IProgress<MigrationProgress>? Progress { get; init; }
}
