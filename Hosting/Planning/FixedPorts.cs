using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Planning;

/// <summary>Assigns consecutive ports to the nodes of a topology.</summary>
internal static class FixedPorts
{
    /// <summary>
    /// Returns the ports of each node. The client ports of the declared nodes come first, followed by their bus ports. Other nodes take the
    /// next unused ports.
    /// </summary>
    /// <remarks>Nodes identify each other by address, so they keep their saved ports when the number of nodes changes.</remarks>
    /// <param name="topology">The topology.</param>
    /// <param name="shape">The shape, including all spare nodes.</param>
    /// <param name="first">The client port of the first node.</param>
    /// <param name="saved">The ports of the previous run. They're ignored if they started at a different port.</param>
    /// <exception cref="DistributedApplicationException">The ports exceed the valid range.</exception>
    public static Dictionary<string, NodePorts> Assign(
        RedisTopologyResource topology, TopologyShape shape, int first, IReadOnlyDictionary<string, NodePorts> saved)
    {
        var names = shape.NodeNames(topology.Name);
        var assigned = topology.DeclaredShape.NodeNames(topology.Name).Index()
            .ToDictionary(node => node.Item, node => topology.DeclaredShape.FixedPortsAt(first, node.Index), StringComparer.Ordinal);
        var isConsecutive = saved.Values.All(ports => ports.Port >= first && ports.Port < first + (4 * saved.Count));
        if (saved.GetValueOrDefault(names[0])?.Port == first && isConsecutive)
        {
            assigned = names.Where(saved.ContainsKey)
                .ToDictionary(node => node, node => saved[node] with { TlsPort = null }, StringComparer.Ordinal);
        }

        var used = assigned.Values.SelectMany(ports => ports.All).ToHashSet();
        int TakeNext() => Enumerable.Range(first, used.Count + 1).First(used.Add);
        foreach (var (index, node) in names.Index().Where(node => !assigned.ContainsKey(node.Item)))
        {
            assigned[node] = new(TakeNext(), shape.HasBusAt(index) ? TakeNext() : null);
        }

        return assigned.Values.All(ports => ports.IsValid) ? assigned : throw new DistributedApplicationException(
            $"{topology.Name} needs {used.Count} ports, which don't fit above port {first}. Choose a lower first port.");
    }
}
