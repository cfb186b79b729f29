using RedisTopologies.Hosting.Drills.Scenarios;

namespace RedisTopologies;

/// <summary>Represents a way in which Redis fails during a drill.</summary>
public sealed class DrillScenario
{
    internal DrillScenario(Scenario definition) => Definition = definition;

    /// <summary>Gets the scenario in which the primary becomes a replica and keeps its connections. Its address moves late.</summary>
    public static DrillScenario DemotedPrimary { get; } = new(new DemotedPrimary());

    /// <summary>Gets the scenario in which the open connections stop responding without being closed. New connections work.</summary>
    public static DrillScenario SilentConnections { get; } = new(new SilentConnections());

    /// <summary>Gets the scenario in which the apps restart while Redis refuses connections.</summary>
    public static DrillScenario DownAtStartup { get; } = new(new DownAtStartup());

    /// <summary>Gets the scenario in which Redis restarts, replies <c>LOADING</c> for a few seconds, and then has no data.</summary>
    public static DrillScenario EmptyRestart { get; } = new(new EmptyRestart());

    /// <summary>Gets the scenario in which a planned failover leaves the script cache empty.</summary>
    public static DrillScenario Failover { get; } = new(new Failover());

    /// <summary>Gets the scenario in which Redis closes its connections and refuses new ones for a while.</summary>
    public static DrillScenario Outage { get; } = new(new Outage());

    /// <summary>Gets the scenario in which Redis evicts keys, and rejects writes for a few seconds.</summary>
    public static DrillScenario FullMemory { get; } = new(new FullMemory());

    /// <summary>Gets the scenario in which Redis closes its connections and rejects the password for a few seconds.</summary>
    public static DrillScenario RejectedCredentials { get; } = new(new RejectedCredentials());

    /// <summary>Gets the scenario in which a Cluster node is replaced by a node with another address.</summary>
    public static DrillScenario NodeReplacement { get; } = new(new NodeReplacement());

    /// <summary>Gets the scenario in which Redis replies slowly, and then stalls for longer than most clients' timeouts.</summary>
    public static DrillScenario SlowRedis { get; } = new(new SlowRedis());

    /// <summary>Gets the scenario in which the primary of a topology crashes, and restarts after a while.</summary>
    public static DrillScenario PrimaryCrash { get; } = new(new PrimaryCrash());

    /// <summary>Gets a control that injects no fault. A finding in it means that the app's traffic is too irregular to judge.</summary>
    public static DrillScenario NoFault { get; } = new(new NoFault());

    /// <summary>Gets every scenario that injects a fault, in the order in which they run. The most common findings come first.</summary>
    public static IReadOnlyList<DrillScenario> All { get; } =
    [
        DemotedPrimary, SilentConnections, DownAtStartup, EmptyRestart, Failover, Outage, SlowRedis, FullMemory, RejectedCredentials,
        PrimaryCrash, NodeReplacement,
    ];

    /// <summary>Gets the scenarios that Microsoft documents for Azure Managed Redis.</summary>
    public static IReadOnlyList<DrillScenario> AzureManagedRedis { get; } =
    [
        SilentConnections, DownAtStartup, EmptyRestart, Failover, Outage, SlowRedis, FullMemory, RejectedCredentials, PrimaryCrash,
        NodeReplacement,
    ];

    /// <summary>Gets the scenarios that AWS documents for Amazon ElastiCache.</summary>
    public static IReadOnlyList<DrillScenario> ElastiCache { get; } =
    [
        DemotedPrimary, DownAtStartup, EmptyRestart, Failover, Outage, SlowRedis, FullMemory, RejectedCredentials, PrimaryCrash,
        NodeReplacement,
    ];

    /// <summary>Gets the scenarios that the Redis documentation describes for servers that you operate.</summary>
    public static IReadOnlyList<DrillScenario> SelfHosted { get; } =
    [
        DemotedPrimary, SilentConnections, DownAtStartup, EmptyRestart, Failover, Outage, SlowRedis, FullMemory, RejectedCredentials,
        PrimaryCrash, NodeReplacement,
    ];

    /// <summary>Gets the name that commands and reports use, such as <c>demoted-primary</c>.</summary>
    public string Name => Definition.Name;

    /// <summary>Gets a description of what happens.</summary>
    public string Description => Definition.Description;

    internal Scenario Definition { get; }

    internal bool AffectsOnlyWrites => Definition.AffectsOnlyWrites;

    /// <summary>Gets the sets and the single scenarios that a command can select, keyed by name.</summary>
    internal static IReadOnlyList<KeyValuePair<string, IReadOnlyList<DrillScenario>>> Selections { get; } =
    [
        new("all", All), new("azure-managed-redis", AzureManagedRedis), new("elasticache", ElastiCache), new("self-hosted", SelfHosted),
        .. All.Append(NoFault).Select(one => KeyValuePair.Create<string, IReadOnlyList<DrillScenario>>(one.Name, [one])),
    ];

    /// <summary>Returns the <see cref="Name"/>.</summary>
    public override string ToString() => Name;

    /// <summary>Returns the scenario or the set of scenarios with the specified name.</summary>
    /// <exception cref="DistributedApplicationException">The name is unknown.</exception>
    internal static IReadOnlyList<DrillScenario> Parse(string name) =>
        Selections.FirstOrDefault(one => one.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value
        ?? throw new DistributedApplicationException(DescribeUnknown(name));

    internal static string DescribeUnknown(string name) =>
        $"'{name}' isn't a scenario or a set of scenarios. Use one of these: {string.Join(", ", Selections.Select(one => one.Key))}.";
}
