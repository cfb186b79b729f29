using RedisLib.Modes;
using static RedisLib.RedisConfigurationException;

namespace RedisLib;

/// <summary>The options of a connection to a topology. <see cref="RedisSettings"/> reads them from an application's settings.</summary>
public sealed record RedisOptions
{
    /// <summary>The mode of the topology.</summary>
    public required RedisMode Mode { get; init; }

    /// <summary>
    /// The nodes to start from, in any order: data nodes, or in <see cref="RedisMode.Sentinel"/> the sentinels. One that is dead does no
    /// harm.
    /// </summary>
    public required IReadOnlyList<RedisEndpoint> Endpoints { get; init; }

    /// <summary>The name in logs and telemetry; the mode's name when it is empty.</summary>
    public string Name { get; init; } = "";

    /// <summary>Sentinel: the name under which the sentinels watch the master.</summary>
    public string? ServiceName { get; init; }

    /// <summary>The ACL user of the data nodes, or null for the default user.</summary>
    public string? User { get; init; }

    /// <summary>The password of the data nodes, or null when they ask for none.</summary>
    public string? Password { get; init; }

    /// <summary>The ACL user of the sentinels, or null for their default user, and for <see cref="User"/> if that is refused.</summary>
    public string? SentinelUser { get; init; }

    /// <summary>The password of the sentinels when it is another than <see cref="Password"/>; empty when they ask for none.</summary>
    public string? SentinelPassword { get; init; }

    /// <summary>The encryption of all connections, to sentinels too; null for none.</summary>
    public RedisTls? Tls { get; init; }

    /// <summary>The name that CLIENT LIST shows, or null for none.</summary>
    public string? ClientName { get; init; }

    /// <summary>The time that connecting to one node may take, each time.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The time that one node may take to answer. It is short, so that a read that meets a stopped node soon goes to another one.
    /// A long value or reply whose bytes keep moving may take until <see cref="OperationTimeout"/>.
    /// </summary>
    public TimeSpan CommandTimeout { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The time that a call may take in all: redirections, other nodes and waiting for a failover included. The default of 15 s outlasts
    /// the failover of every mode with the times of the hosting package, published or not.
    /// </summary>
    public TimeSpan OperationTimeout
    {
        get => GivenOperationTimeout ?? TimeSpan.FromSeconds(15);
        init => GivenOperationTimeout = value;
    }

    /// <summary>
    /// The time that a call waits when no failover is to be expected: a master has been missing for <see cref="OperationTimeout"/> already,
    /// or all nodes refuse the password. It is 1 s, so that requests do not pile up.
    /// An <see cref="OperationTimeout"/> that is set holds here too.
    /// </summary>
    public TimeSpan OutageTimeout => GivenOperationTimeout ?? TimeSpan.FromSeconds(1);

    /// <summary>The <see cref="OperationTimeout"/> that was set, or null.</summary>
    internal TimeSpan? GivenOperationTimeout { get; init; }

    /// <summary>A sentence for errors where the connection string only implies TLS or its port; otherwise null.</summary>
    internal string? ImpliedTlsAdvice { get; init; }

    /// <summary>The place of reads; null for the mode's own: a replica, and in <see cref="RedisMode.Raft"/> the leader.</summary>
    public ReadPreference? ReadFrom { get; init; }

    /// <summary>
    /// The limits of the near cache, or null for none. With one, reads that miss it go to the master, whatever <see cref="ReadFrom"/> says.
    /// </summary>
    public NearCacheOptions? NearCache { get; init; }

    /// <summary>
    /// The other side of a migration, or null. The connection moves there when a switch retires these servers, and back again, without a
    /// failed call. It keeps this <see cref="Name"/> and <see cref="NearCache"/>. The users of both sides must be allowed to run INFO.
    /// </summary>
    public RedisOptions? MigrationTarget { get; init; }

    /// <summary>The clock of time-outs and intervals.</summary>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>Refuses invalid options.</summary>
    /// <exception cref="RedisConfigurationException">A value is missing or out of range; the message says what to write.</exception>
    internal RedisOptions Validated()
    {
        var mode = TopologyModes.Get(Mode);
        ThrowUnless(Endpoints is { Count: > 0 }, "Redis:ConnectionString", mode.MissingEndpoints);
        foreach (var endpoint in Endpoints!)
        {
            ThrowUnless(endpoint.Problem is null, "Redis:ConnectionString", $"the endpoint '{endpoint}' {endpoint.Problem}");
        }

        mode.Validate(this);
        ThrowUnless(
            User is null || Password is not null, "Redis:Password", "a user without a password cannot log in: write the password too.");
        ThrowUnless(
            SentinelUser is null || (SentinelPassword ?? Password) is { Length: > 0 },
            "Redis:SentinelPassword",
            "a user without a password cannot log in: write the password too.");
        Tls?.Validate();
        ThrowUnless(
            NearCache is null or { MaxEntries: >= 0, MaxBytes: >= 0 }, "Redis:NearCache", "a limit is negative: write 0 to turn it off.");
        RequirePositive(ConnectTimeout, "Redis:ConnectTimeout");
        RequirePositive(CommandTimeout, "Redis:CommandTimeout");
        RequirePositive(OperationTimeout, "Redis:OperationTimeout");
        ThrowUnless(MigrationTarget is null || mode.MigrationObstacle is null, "Redis:MigrationTarget", mode.MigrationObstacle!);
        return this with
        {
            Name = Name.Length > 0 ? Name : mode.Name,
            Endpoints = [.. Endpoints.Distinct()],
            ReadFrom = ReadFrom ?? mode.DefaultReadFrom,
            MigrationTarget = MigrationTarget?.ValidatedForMigration("Redis:MigrationTarget"),
        };
    }

    /// <summary>Refuses invalid options, and those of a mode that cannot be a side of a migration.</summary>
    internal RedisOptions ValidatedForMigration(string setting) => TopologyModes.Get(Mode).MigrationObstacle is { } obstacle
        ? throw new RedisConfigurationException(setting, obstacle)
        : Validated();

    /// <summary>The name, the mode and the endpoints; never a password.</summary>
    public override string ToString() => $"{Name} ({Mode}: {string.Join(", ", Endpoints)})";

    internal static void RequirePositive(TimeSpan value, string setting) => RequireTimeout(value.TotalMilliseconds, $"{value}", setting);

    /// <summary>Rejects a timeout that is out of range. <paramref name="text"/> is the value as it was written.</summary>
    internal static void RequireTimeout(double milliseconds, string text, string setting) => ThrowUnless(
        milliseconds is > 0 and < TimeSpan.MillisecondsPerDay,
        setting,
        $"'{text}' is not a time-out: write a time above zero and under a day, such as 00:00:00.500 or 500 (milliseconds).");
}
