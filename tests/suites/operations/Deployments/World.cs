namespace Operations.Deployments;

/// <summary>The number of replicas per primary, and the number of shards, which only a cluster uses.</summary>
internal sealed record Size(int Replicas, int Shards = 3);

/// <summary>Describes a topology under test.</summary>
/// <param name="Place">Where the topology runs: <c>published</c> or <c>local</c>.</param>
/// <param name="Topology">The type of topology.</param>
/// <param name="Server">The server and its major version.</param>
/// <param name="Settings">The name of a set of Redis settings.</param>
internal sealed record World(string Place, string Topology, string Server, string Settings)
{
    /// <summary>The settings of the benchmark, which has the product's default timeouts and intercepts no commands.</summary>
    public const string Measured = "measured";

    public static IEnumerable<World> All { get; } =
    [
        .. from place in new[] { "published", "local" }
           from topology in new[] { "master-replica", "sentinel", "cluster" }
           from variant in new[] { "redis7/default", "redis8/default", "valkey9/default", "redis8/no-aof", "redis8/no-max-lag" }
           where !variant.EndsWith("no-max-lag", StringComparison.Ordinal) || topology != "cluster"
           select Parse($"{place}/{topology}/{variant}"),
        Parse("published/sentinel/redis8/ipv6"),
        Parse("published/cluster/redis8/ipv6"),
        Parse("published/raft/raftnode/default"),
    ];

    public bool IsLocal => Place == "local";

    public bool IsCluster => Topology == "cluster";

    public bool IsRaft => Topology == "raft";

    public bool HasSentinels => Topology == "sentinel";

    public bool HasAutomaticFailover => Topology != "master-replica";

    public bool HasAof => Settings != "no-aof";

    public bool IsIPv6 => Settings == "ipv6";

    public bool IsMeasured => Settings == Measured;

    /// <summary>Gets the failure detection time of Sentinel and Cluster. A shorter one would cause failovers on a busy machine.</summary>
    public int DetectionMilliseconds => IsMeasured ? 5000 : 2000;

    public int FailoverTimeoutMilliseconds => IsMeasured ? 30_000 : 6000;

    public Size DefaultSize => new(IsCluster ? 1 : 2);

    /// <summary>Gets the directory that contains <c>redis-server</c> and <c>redis-cli</c>, or null if they aren't installed.</summary>
    public string? ServerDirectory => Server switch
    {
        "redis8" => Path.GetDirectoryName(Environment.GetEnvironmentVariable("CURRENT_REDIS_SERVER")),
        "valkey9" => Path.GetDirectoryName(Environment.GetEnvironmentVariable("CURRENT_VALKEY_SERVER")),
        _ => "/usr/bin",
    };

    public static World Parse(string text) => text.Split('/') is [var place, var topology, var server, var settings, ..]
        ? new(place, topology, server, settings)
        : throw new FormatException($"'{text}' isn't a case.");

    /// <summary>Returns the AppHost arguments that declare this topology.</summary>
    public string[] GetArguments(Size size) =>
    [
        $"--Topology={Topology}", $"--Replicas={size.Replicas}", $"--Shards={size.Shards}",
        .. Server switch
        {
            "redis7" => ["--Cache:Image=redis", "--Cache:Tag=7.0"],
            "redis8" => ["--Cache:Image=redis", "--Cache:Tag=8.8"],
            "valkey9" => ["--Cache:Image=valkey/valkey", "--Cache:Tag=9.1"],
            _ => Array.Empty<string>(),
        },
        .. Settings switch
        {
            "no-aof" => ["--Cache:Configuration:appendonly=no"],
            "no-max-lag" => ["--Cache:Configuration:min-replicas-max-lag=0"],
            _ => Array.Empty<string>(),
        },
        $"--Cache:DownAfterMilliseconds={DetectionMilliseconds}",
        $"--Cache:ClusterNodeTimeoutMilliseconds={DetectionMilliseconds}",
        $"--Cache:FailoverTimeoutMilliseconds={FailoverTimeoutMilliseconds}",
    ];

    public override string ToString() => $"{Place}/{Topology}/{Server}/{Settings}";
}
