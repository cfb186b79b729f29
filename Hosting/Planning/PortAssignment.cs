using System.Net;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Planning;

/// <summary>Selects the ports that the nodes and the relay of a topology announce.</summary>
internal static class PortAssignment
{
    /// <summary>Assigns ports to the nodes, preferring fixed ports, then saved ports, then free ports.</summary>
    public static Dictionary<string, NodePorts> ForNodes(
        RedisTopologyResource topology, TopologyShape shape, PersistedState? saved, Dictionary<string, NodePorts> freePorts)
    {
        var savedPorts = saved?.Ports ?? new Dictionary<string, NodePorts>();
        FreePorts.Reserve(savedPorts.Values.SelectMany(node => node.All).Concat(saved?.FaultRelayPorts?.All ?? []));
        if (topology.Settings.FirstPort is { } first)
        {
            return FixedPorts.Assign(topology, shape, first, savedPorts);
        }

        // Cache the allocated ports so that they don't change when the nodes are recreated.
        NodePorts TakeFree(string node, int index)
        {
            if (!freePorts.TryGetValue(node, out var ports))
            {
                ports = shape.TakeFreePortsAt(index);
                freePorts[node] = ports = index == 0 && topology.Settings.ServicePort is { } wanted && FreePorts.TryTake(wanted)
                    ? ports with { Port = wanted }
                    : ports;
            }

            return ports;
        }

        return shape.NodeNames(topology.Name).Index().ToDictionary(
            node => node.Item,
            node => savedPorts.GetValueOrDefault(node.Item) ?? TakeFree(node.Item, node.Index),
            StringComparer.Ordinal);
    }

    /// <summary>
    /// Selects the relay's port. The port from the previous run is reused if it is free, so that persistent apps can keep the same address.
    /// </summary>
    public static int ForRelay(PersistedState? saved, Dictionary<string, NodePorts> nodes)
    {
        int[] taken = [.. nodes.Values.SelectMany(node => node.All)];
        FreePorts.Reserve(taken);
        var port = saved?.RelayPort is > 0 and <= IPEndPoint.MaxPort and var previous && !taken.Contains(previous)
            && FreePorts.IsFree(previous)
            ? previous
            : FreePorts.Take(1)[0];
        FreePorts.Reserve([port]);
        return port;
    }

    /// <summary>Selects the fault relay's ports for a persistent server, reusing those of the previous run if they are free.</summary>
    public static NodePorts ForFaultRelay(NodePorts? saved, NodePorts server)
    {
        int Take(int? previous) =>
            previous is > 0 and <= IPEndPoint.MaxPort and var port && !server.All.Contains(port) && FreePorts.IsFree(port)
                ? port
                : FreePorts.Take(1)[0];
        return new(Take(saved?.Port), BusPort: null) { TlsPort = server.TlsPort is null ? null : Take(saved?.TlsPort) };
    }

    /// <summary>Assigns a port to each node's agent. A persistent node keeps its port, because a change would restart it.</summary>
    public static Dictionary<string, NodePorts> WithAgentPorts(Dictionary<string, NodePorts> ports, PersistedState? kept)
    {
        FreePorts.Reserve(ports.Values.SelectMany(node => node.All));
        return ports.ToDictionary(
            node => node.Key,
            node => node.Value with { AgentPort = kept?.Ports.GetValueOrDefault(node.Key)?.AgentPort ?? FreePorts.Take(1)[0] },
            StringComparer.Ordinal);
    }

    /// <summary>
    /// Assigns a TLS port to each node, reusing the saved port or selecting a free one. Consecutive ports aren't used because the ports
    /// after a fixed range may belong to another topology.
    /// </summary>
    public static Dictionary<string, NodePorts> WithTlsPorts(Dictionary<string, NodePorts> ports, PersistedState? saved)
    {
        FreePorts.Reserve(ports.Values.SelectMany(node => node.All));
        return ports.ToDictionary(
            node => node.Key,
            node => node.Value with
            {
                TlsPort = saved?.Ports.GetValueOrDefault(node.Key) is { TlsPort: { } port } savedPorts && savedPorts.Port == node.Value.Port
                    ? port
                    : FreePorts.Take(1)[0],
            },
            StringComparer.Ordinal);
    }
}
