using RedisLib;

namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Represents the address at which host clients, container clients and other nodes connect to a node.</summary>
/// <param name="Host">The IP address that the node announces.</param>
/// <param name="Port">The client port that the node announces. It is the same inside and outside a container.</param>
/// <param name="BusPort">The cluster bus port or Raft port, or 0 if the node has none.</param>
/// <param name="PlaintextPort">The non-TLS port of a node that has both a TLS and a non-TLS port; otherwise, 0.</param>
internal readonly record struct NodeAddress(string Host, int Port, int BusPort = 0, int PlaintextPort = 0)
{
    /// <summary>Gets the port of a local node's agent, or 0 if it has none.</summary>
    public int AgentPort { get; init; }

    public RedisEndpoint Endpoint => new(Host, Port);

    /// <summary>Gets the ports that the node uses.</summary>
    public IEnumerable<int> Ports => new[] { Port, BusPort, PlaintextPort, AgentPort }.Where(port => port != 0);
}
