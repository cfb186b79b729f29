using System.Collections.ObjectModel;

namespace RedisLib.Administration;

public sealed partial record TopologySpecification
{
    /// <summary>Gets the mode of the topology to form.</summary>
    public required RedisMode Mode { get; init; }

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
