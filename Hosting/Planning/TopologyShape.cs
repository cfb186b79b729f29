using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Planning;

/// <summary>Describes the number and types of nodes in a topology.</summary>
/// <param name="DataNodes">The number of data nodes.</param>
/// <param name="Sentinels">The number of sentinels.</param>
/// <param name="Masters">The number of data nodes that start as masters.</param>
/// <param name="HasBus">Whether each data node has a separate port for node-to-node traffic, such as the cluster bus or Raft port.</param>
internal sealed record TopologyShape(int DataNodes, int Sentinels, int Masters, bool HasBus)
{
    /// <summary>Gets the number of spare data nodes. Spares come last in name order and don't start until they are added.</summary>
    public int Spares { get; init; }

    public DeclaredSize Size => new(DataNodes - Spares, Masters);

    public int Nodes => DataNodes + Sentinels;

    /// <summary>Gets a value indicating whether the topology has a replica that could be promoted.</summary>
    public bool HasReplicas => DataNodes > Masters;

    /// <summary>Gets a value indicating whether the topology has a single primary that can fail over to another node.</summary>
    public bool HasMovingPrimary => Masters == 1 && HasReplicas;

    /// <summary>Gets the total number of ports that the nodes need.</summary>
    public int Ports => HasBus ? Nodes + DataNodes : Nodes;

    public TopologyShape WithSpares(int spares) => this with { DataNodes = Size.DataNodes + spares, Spares = spares };

    /// <summary>Determines whether the node at the given index has a port for node-to-node traffic.</summary>
    public bool HasBusAt(int index) => HasBus && index < DataNodes;

    /// <summary>Determines whether the node at the given index is a spare.</summary>
    public bool IsSpareAt(int index) => index >= DataNodes - Spares && index < DataNodes;

    /// <summary>Returns the names of the data nodes followed by the names of the sentinels.</summary>
    public IReadOnlyList<string> NodeNames(string topology) =>
    [
        .. Enumerable.Range(1, DataNodes).Select(number => $"{topology}-{number}"),
        .. Enumerable.Range(1, Sentinels).Select(number => $"{topology}-sentinel-{number}"),
    ];

    /// <summary>
    /// Returns the fixed ports of the node at the given index. Client ports are consecutive from <paramref name="firstPort"/>, and bus
    /// ports follow them.
    /// </summary>
    public NodePorts FixedPortsAt(int firstPort, int index) =>
        new(firstPort + index, HasBusAt(index) ? firstPort + Nodes + index : null);

    public NodePorts TakeFreePortsAt(int index)
    {
        var ports = FreePorts.Take(HasBusAt(index) ? 2 : 1);
        return new(ports[0], ports.Count > 1 ? ports[1] : null);
    }
}
