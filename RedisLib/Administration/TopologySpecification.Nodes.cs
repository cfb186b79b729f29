namespace RedisLib.Administration;

// The node agent compiles this part too.

/// <summary>Specifies the servers that make up a topology and how to connect to them.</summary>
public sealed partial record TopologySpecification
{
    /// <summary>Gets the data nodes, identified by their announced addresses.</summary>
    /// <remarks>
    /// The first node becomes the initial master, or bootstraps the group in Raft mode. In Cluster mode, the first <see cref="Masters"/>
    /// nodes become masters.
    /// </remarks>
    public required IReadOnlyList<TopologyNode> DataNodes { get; init; }

    /// <summary>Gets the number of data nodes that become masters in Cluster mode. The default is 3.</summary>
    public int Masters { get; init; } = 3;

    /// <summary>Gets the password for all nodes, or <see langword="null"/> if they don't require authentication.</summary>
    public string? Password { get; init; }
}

/// <summary>Represents a server in a topology.</summary>
/// <param name="Endpoint">The server's announced client endpoint.</param>
/// <param name="BusPort">The cluster bus port in Cluster mode, or 0 for the default (the client port plus 10,000).</param>
public readonly record struct TopologyNode(RedisEndpoint Endpoint, int BusPort = 0);
