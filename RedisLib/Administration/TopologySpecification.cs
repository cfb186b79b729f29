using System.Collections.ObjectModel;

namespace RedisLib.Administration;

public sealed partial record TopologySpecification
{
    /// <summary>Gets the mode of the topology to form.</summary>
    public required RedisMode Mode { get; init; }

    /// <summary>Gets the data nodes that were in sync with each other when they last ran.</summary>
    /// <remarks>
    /// A server that restarts from its append-only file loses its replication history. Without this list, multiple nodes that hold data are
    /// treated as having unrelated datasets and are rejected.
    /// </remarks>
    internal IReadOnlyList<RedisEndpoint> LastInSync { get; init; } = [];

    /// <summary>
    /// Gets the nodes in <see cref="LastInSync"/> that were up to date with the master when it was last seen, or <see langword="null"/> if
    /// unknown. The other nodes have stale data, so they become replicas and are not chosen as the master.
    /// </summary>
    internal IReadOnlyList<RedisEndpoint>? LastCurrent { get; init; }

    /// <summary>Gets a callback that durably records which replica is about to be promoted, or <see langword="null"/>.</summary>
    /// <remarks>
    /// Use it if you assign the roles yourself after a restart. In a planned failover, it's called while the master has paused writes and
    /// the replica has all of them, so it must return quickly. If the failover is then abandoned, the callback receives
    /// <see langword="null"/> before writes resume. It isn't called in Cluster or Raft mode, where the nodes record their own roles.
    /// </remarks>
    internal Action<PromotionIntent?>? SavePromotionIntent { get; init; }

    /// <summary>Gets the sentinels. Empty except in <see cref="RedisMode.Sentinel"/> mode.</summary>
    public IReadOnlyList<TopologyNode> Sentinels { get; init; } = [];

    /// <summary>Gets the name under which the sentinels monitor the master. The default is <c>mymaster</c>.</summary>
    public string ServiceName { get; init; } = "mymaster";

    /// <summary>Gets the number of sentinels that must agree that the master is down. The default is 2.</summary>
    public int Quorum { get; init; } = 2;

    /// <summary>Gets how long a node must be unresponsive before a sentinel considers it down. The default is 1.5 seconds.</summary>
    /// <remarks>
    /// A sentinel can take a second to connect to the new master after a failover. A value of 1 second or less can therefore trigger a
    /// second failover.
    /// </remarks>
    public TimeSpan DownAfter { get; init; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>
    /// Gets the timeout for a Sentinel failover. A failed attempt is retried after twice this time. The default is 5 seconds.
    /// </summary>
    public TimeSpan FailoverTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets the TLS options for connections to the nodes, or <see langword="null"/> to disable TLS.</summary>
    public RedisTls? Tls { get; init; }

    /// <summary>
    /// Gets the addresses at which the administrator connects to nodes, keyed by their announced endpoints. Nodes that aren't listed are
    /// reached at their announced endpoints.
    /// </summary>
    internal IReadOnlyDictionary<RedisEndpoint, RedisEndpoint> ConnectTo { get; init; } =
        ReadOnlyDictionary<RedisEndpoint, RedisEndpoint>.Empty;

    /// <summary>Returns the mode and the node endpoints. The password is not included.</summary>
    public override string ToString() => $"{Mode}: {string.Join(", ", DataNodes.Concat(Sentinels).Select(node => node.Endpoint))}";
}
