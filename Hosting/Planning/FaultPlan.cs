using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Planning;

/// <summary>Describes whether a topology runs behind the fault relay, and on which ports its nodes then listen.</summary>
/// <param name="UnavailableReason">A message that explains why there is no relay, or null if there is one.</param>
/// <param name="DirectPorts">
/// The ports on which the nodes listen, keyed by node name. They change in every run, unless the node is a persistent server.
/// </param>
internal sealed record FaultPlan(string? UnavailableReason, IReadOnlyDictionary<string, NodePorts> DirectPorts)
{
    public bool HasRelay => UnavailableReason is null;

    /// <summary>Gets the tunnel through which each container node's connections reach the relay, keyed by node name.</summary>
    public IReadOnlyDictionary<string, TunnelAddress> Tunnels { get; private init; } = ImmutableDictionary<string, TunnelAddress>.Empty;

    /// <summary>Gets the names of the hidden servers that a drill uses. <see cref="DirectPorts"/> includes their ports.</summary>
    public IReadOnlyList<string> DrillServers { get; private init; } = [];

    /// <summary>Decides whether the relay can run, and reserves a direct port for each announced port if so.</summary>
    /// <remarks>
    /// A persistent server keeps its assigned ports, and has no tunnel because it has no peers. It therefore doesn't depend on the relay,
    /// and adding or removing the relay doesn't restart it.
    /// </remarks>
    public static FaultPlan Create(RedisTopologyResource topology, RuntimePlan runtime, IReadOnlyDictionary<string, NodePorts> assigned)
    {
        if (FindObstacle(topology, runtime) is { } obstacle)
        {
            return new($"Network faults aren't available for {topology.Name} {obstacle}.", ImmutableDictionary<string, NodePorts>.Empty);
        }

        static int? TakeFor(int? port) => port is null ? null : FreePorts.Take(1)[0];
        FreePorts.Reserve(assigned.Values.SelectMany(node => node.All));
        var drillServers = Enumerable.Range(1, topology.DrillServers)
            .ToDictionary(number => $"{topology.Name}-drill-{number}", _ => assigned.Values.First(), StringComparer.Ordinal);
        return new(UnavailableReason: null, assigned.Concat(drillServers).ToDictionary(
            node => node.Key,
            node => runtime.IsPersistent && assigned.ContainsKey(node.Key)
                ? node.Value
                : new NodePorts(FreePorts.Take(1)[0], TakeFor(node.Value.BusPort))
                {
                    TlsPort = TakeFor(node.Value.TlsPort),
                    AgentPort = TakeFor(node.Value.AgentPort),
                },
            StringComparer.Ordinal))
        {
            DrillServers = [.. drillServers.Keys],
            Tunnels = assigned.Keys.Where(_ => runtime.Decision.IsContainer && !runtime.IsPersistent)
                .ToDictionary(node => node, _ => new TunnelAddress(FreePorts.Take(1)[0]), StringComparer.Ordinal),
        };
    }

    private static string? FindObstacle(RedisTopologyResource topology, RuntimePlan runtime) =>
        !topology.Settings.FaultInjection
            ? "because fault injection is off. Call WithFaultInjection() on the topology, or set FaultInjection to true"
        : runtime.Decision.Error is not null ? "because its nodes can't run on this machine"
        : runtime.IsPersistent && (topology.DrillServers == 0 || !runtime.AnnounceAddress.Equals(IPAddress.Loopback))
            ? "because its nodes keep running after the AppHost exits, and would then lose their network. Use a session lifetime"
        : runtime.Decision.IsContainer && !CanIntercept(topology.Settings, runtime.AnnounceAddress)
            ? $"because its containers can't redirect the traffic for {runtime.AnnounceAddress} to the relay. "
                + "Remove WithAnnounceAddress or the AnnounceAddress setting"
        : null;

    /// <summary>Determines whether the forwarder can listen on an address. Only root can add an address to a container.</summary>
    private static bool CanIntercept(TopologySettings settings, IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetwork && (IPAddress.IsLoopback(address) || settings.ContainerUser is null);
}
