using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Runtime;

namespace RedisTopologies.Hosting.Planning;

/// <summary>The number of nodes of each kind in a topology.</summary>
/// <param name="DataNodes">Servers that hold data.</param>
/// <param name="Sentinels">Sentinels.</param>
/// <param name="Masters">The number of data nodes that start as masters.</param>
/// <param name="HasBus">
/// Whether the data nodes have a port for each other beside the one for clients: the bus of a cluster, or that of Raft.
/// </param>
internal sealed record TopologyShape(int DataNodes, int Sentinels, int Masters, bool HasBus)
{
    /// <summary>The number of data nodes, the last ones, that wait until they are added.</summary>
    public int Spares { get; init; }

    public int Nodes => DataNodes + Sentinels;

    /// <summary>Whether there is a replica that could take over.</summary>
    public bool HasReplicas => DataNodes > Masters;

    /// <summary>Whether one node accepts all writes and another node can take over that role.</summary>
    public bool HasMovingPrimary => Masters == 1 && HasReplicas;

    /// <summary>The number of ports that the nodes need in all.</summary>
    public int Ports => HasBus ? Nodes + DataNodes : Nodes;

    /// <summary>Whether the node at this index has a port for the others.</summary>
    public bool HasBusAt(int index) => HasBus && index < DataNodes;

    /// <summary>Whether the node at this index waits until it is added.</summary>
    public bool IsSpareAt(int index) => index >= DataNodes - Spares && index < DataNodes;

    /// <summary>The names of the nodes: the data nodes', then the sentinels'.</summary>
    public IReadOnlyList<string> NodeNames(string topology) =>
    [
        .. Enumerable.Range(1, DataNodes).Select(number => $"{topology}-{number}"),
        .. Enumerable.Range(1, Sentinels).Select(number => $"{topology}-sentinel-{number}"),
    ];

    /// <summary>Client ports follow each other from the first one on, and then the bus ports do.</summary>
    public NodePorts FixedPortsAt(int firstPort, int index) =>
        new(firstPort + index, HasBusAt(index) ? firstPort + Nodes + index : null);

    public NodePorts TakeFreePortsAt(int index)
    {
        var ports = FreePorts.Take(HasBusAt(index) ? 2 : 1);
        return new(ports[0], ports.Count > 1 ? ports[1] : null);
    }
}
