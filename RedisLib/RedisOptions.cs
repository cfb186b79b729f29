using RedisLib.Modes;
using static RedisLib.RedisConfigurationException;

namespace RedisLib;

/// <summary>Provides options for connecting to a Redis topology. Use <see cref="RedisSettings"/> to read them from configuration.</summary>
public sealed record RedisOptions
{
    /// <summary>Gets the topology mode.</summary>
    public required RedisMode Mode { get; init; }

    /// <summary>
    /// Gets the seed endpoints used to discover the topology: the sentinels in <see cref="RedisMode.Sentinel"/> mode, and the data nodes
    /// otherwise. The order doesn't matter, and unreachable endpoints are tolerated.
    /// </summary>
    public required IReadOnlyList<RedisEndpoint> Endpoints { get; init; }

    /// <summary>Gets the connection name used in logs and telemetry. If empty, the name of the mode is used.</summary>
    public string Name { get; init; } = "";

    /// <summary>Gets the name of the master that the sentinels monitor. Applies only to Sentinel mode.</summary>
    public string? ServiceName { get; init; }

    /// <summary>Gets the ACL user for the data nodes, or <see langword="null"/> to use the default user.</summary>
    public string? User { get; init; }

    /// <summary>Gets the password for the data nodes, or <see langword="null"/> if they don't require authentication.</summary>
    public string? Password { get; init; }

    /// <summary>
    /// Gets the ACL user for the sentinels, or <see langword="null"/> to use their default user. If neither this property nor
    /// <see cref="SentinelPassword"/> is set and the default user is rejected, <see cref="User"/> is tried next.
    /// </summary>
    public string? SentinelUser { get; init; }

    /// <summary>
    /// Gets the password for the sentinels, if it differs from <see cref="Password"/>. Use an empty string if the sentinels don't require
    /// authentication.
    /// </summary>
    public string? SentinelPassword { get; init; }

    /// <summary>Gets the TLS options for all connections, including those to sentinels, or <see langword="null"/> to disable TLS.</summary>
    public RedisTls? Tls { get; init; }

    /// <summary>Gets the client name shown by <c>CLIENT LIST</c>, or <see langword="null"/> to leave the name unset.</summary>
    public string? ClientName { get; init; }

    /// <summary>Gets the timeout for each attempt to connect to a node. The default is 1 second.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets the time to wait for a reply from a single node. The default is 500 milliseconds.</summary>
    /// <remarks>
    /// The default is short so that a read from an unresponsive node is quickly retried on another node. A large request or reply that is
    /// still being transferred may take up to <see cref="OperationTimeout"/>.
    /// </remarks>
    public TimeSpan CommandTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Gets the total timeout for an operation, including redirections, retries on other nodes, and waiting for a failover.
    /// </summary>
    /// <remarks>
    /// The default is 15 seconds, which covers a failover in every mode with the hosting package's settings, both locally and when
    /// published.
    /// </remarks>
    public TimeSpan OperationTimeout
    {
        get => ExplicitOperationTimeout ?? TimeSpan.FromSeconds(15);
        init => ExplicitOperationTimeout = value;
    }

    /// <summary>
    /// Gets the timeout that applies when no failover is expected, either because a master has already been unavailable for
    /// <see cref="OperationTimeout"/> or because all nodes reject the password.
    /// </summary>
    /// <remarks>
    /// The value is 1 second so that requests don't pile up. If <see cref="OperationTimeout"/> is set explicitly, that value is used
    /// instead.
    /// </remarks>
    public TimeSpan OutageTimeout => ExplicitOperationTimeout ?? TimeSpan.FromSeconds(1);

    /// <summary>Gets the explicitly configured <see cref="OperationTimeout"/>, or null if the default applies.</summary>
    internal TimeSpan? ExplicitOperationTimeout { get; init; }

    /// <summary>
    /// Gets a hint to append to connection errors when TLS or the TLS port was inferred rather than specified, or null otherwise.
    /// </summary>
    internal string? ImpliedTlsHint { get; init; }

    /// <summary>Gets the read preference. If <see langword="null"/>, it's <see cref="ReadPreference.Master"/>.</summary>
    public ReadPreference? ReadFrom { get; init; }

    /// <summary>
    /// Gets the number of replicas that must acknowledge a write (<c>WAIT</c>) before it completes. The default is 0, which doesn't wait.
    /// </summary>
    /// <remarks>
    /// <para>If too few replicas acknowledge a write, it fails with <see cref="RedisUnavailableException.MayHaveBeenApplied"/> set, because
    /// it ran on the master but could be lost in a failover. A write with an unknown outcome is never retried, even if it is
    /// idempotent.</para>
    /// <para>Writes use a second connection to each node, so waiting doesn't delay reads. The setting has no effect in
    /// <see cref="RedisMode.Raft"/> mode, in which a majority of nodes stores every write before it completes.</para>
    /// </remarks>
    public int WaitForReplicas { get; init; }

    /// <summary>
    /// Gets the time that replicas have to acknowledge a write when <see cref="WaitForReplicas"/> is set. The default is 500 milliseconds.
    /// </summary>
    /// <remarks>
    /// The value must be less than <see cref="OperationTimeout"/>, and it is added to <see cref="CommandTimeout"/> for writes. A write can
    /// take twice this long to fail, because it may first have to wait for the writes ahead of it.
    /// </remarks>
    public TimeSpan WaitForReplicasTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Gets the near cache options, or <see langword="null"/> for no near cache. When the near cache is enabled, cache misses are read from
    /// the master regardless of <see cref="ReadFrom"/>.
    /// </summary>
    public NearCacheOptions? NearCache { get; init; }

    /// <summary>Gets the connection options for the target of a migration, or <see langword="null"/> if there is no migration.</summary>
    /// <remarks>
    /// When a switchover retires the current servers, the connection moves to the target without failing any calls, and it can move back
    /// the same way. It keeps its <see cref="Name"/> and <see cref="NearCache"/> settings. The ACL users on both sides need permission to
    /// run <c>INFO</c>.
    /// </remarks>
    public RedisOptions? MigrationTarget { get; init; }

    /// <summary>Gets the time provider used for timeouts and intervals.</summary>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>Validates the options and returns a copy with defaults applied.</summary>
    /// <exception cref="RedisConfigurationException">A value is missing or out of range.</exception>
    internal RedisOptions Validated()
    {
        var mode = TopologyModes.Get(Mode);
        ThrowUnless(Endpoints is { Count: > 0 }, "Redis:ConnectionString", mode.MissingEndpointsError);
        foreach (var endpoint in Endpoints!)
        {
            ThrowUnless(
                endpoint.ValidationError is null, "Redis:ConnectionString", $"The endpoint '{endpoint}' {endpoint.ValidationError}");
        }

        mode.Validate(this);
        ThrowUnless(
            User is null || Password is not null, "Redis:Password", "A password is required when a user is specified.");
        ThrowUnless(
            SentinelUser is null || (SentinelPassword ?? Password) is { Length: > 0 },
            "Redis:SentinelPassword",
            "A password is required when a user is specified.");
        Tls?.Validate();
        ThrowUnless(
            NearCache is null or { MaxEntries: >= 0, MaxBytes: >= 0 },
            "Redis:NearCache",
            "The limits must not be negative. Use 0 to disable the near cache.");
        RequirePositive(ConnectTimeout, "Redis:ConnectTimeout");
        RequirePositive(CommandTimeout, "Redis:CommandTimeout");
        RequirePositive(OperationTimeout, "Redis:OperationTimeout");
        RequirePositive(WaitForReplicasTimeout, "Redis:WaitForReplicasTimeout");
        ThrowUnless(WaitForReplicas >= 0, "Redis:WaitForReplicas", "The number of replicas must not be negative. Use 0 to not wait.");
        ThrowUnless(
            WaitForReplicas == 0 || WaitForReplicasTimeout < OperationTimeout,
            "Redis:WaitForReplicasTimeout",
            $"The timeout ({WaitForReplicasTimeout.TotalMilliseconds:F0} ms) must be less than OperationTimeout "
            + $"({OperationTimeout.TotalMilliseconds:F0} ms), which limits the whole write.");
        ThrowUnless(MigrationTarget is null || mode.MigrationError is null, "Redis:MigrationTarget", mode.MigrationError!);
        return this with
        {
            Name = Name.Length > 0 ? Name : mode.Name,
            Endpoints = [.. Endpoints.Distinct()],
            ReadFrom = ReadFrom ?? ReadPreference.Master,
            MigrationTarget = MigrationTarget?.ValidatedForMigration("Redis:MigrationTarget"),
        };
    }

    /// <summary>Validates the options and also checks that the mode supports migration.</summary>
    internal RedisOptions ValidatedForMigration(string setting) => TopologyModes.Get(Mode).MigrationError is { } error
        ? throw new RedisConfigurationException(setting, error)
        : Validated();

    /// <summary>Returns the name, mode, and endpoints. Passwords are not included.</summary>
    public override string ToString() => $"{Name} ({Mode}: {string.Join(", ", Endpoints)})";

    internal static void RequirePositive(TimeSpan value, string setting) => RequireTimeout(value.TotalMilliseconds, $"{value}", setting);

    /// <summary>
    /// Throws if a timeout is out of range. The error message quotes <paramref name="text"/>, the value as it was configured.
    /// </summary>
    internal static void RequireTimeout(double milliseconds, string text, string setting) => ThrowUnless(
        milliseconds is > 0 and < TimeSpan.MillisecondsPerDay,
        setting,
        $"'{text}' is not a valid timeout. It must be greater than zero and less than one day, such as 00:00:00.500 or 500 (ms).");
}
