using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Telemetry.Failovers;
using RedisTopologies.Hosting.Network.Faults;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary><content>Contains the members that report polls and faults to the topology's telemetry.</content></summary>
internal sealed partial class TopologyController
{
    /// <summary>Logs a fault that didn't go through the relay, and records it as the possible cause of a failover.</summary>
    /// <param name="node">The name of the node.</param>
    /// <param name="cause">The phrase that follows the name, such as <c>was killed</c>.</param>
    /// <param name="start">The time at which the injection began, or null if it took no noticeable time.</param>
    public void RecordFault(string node, string cause, DateTimeOffset? start = null)
    {
        Telemetry.Failovers.RecordFault(node, cause, start ?? _time.GetUtcNow());
        HostingLog.FaultInjected(_logger, _plan.Name, $"{node} {cause}");
    }

    private static bool IsPartition(NetworkFault fault) => fault is NetworkFault.Partition or NetworkFault.OneWayCut { To: null };

    private void RecordPartition(NetworkFault fault)
    {
        foreach (var node in IsPartition(fault) ? fault.Nodes : [])
        {
            Telemetry.Failovers.RecordFault(node, "was partitioned", _time.GetUtcNow());
        }
    }

    private void RecordSample(TopologyDescription observed, TimeSpan duration)
    {
        var now = _time.GetUtcNow();
        var nodes =
            from node in observed.Nodes
            let name = GetName(node.Endpoint)
            where _plan.DataNodes.Any(one => one.Name == name)
            select new NodeSample(name, node.Role)
            {
                IsPrimary = node.Role == NodeRole.Master && observed.Masters.Contains(node.Endpoint),
                Follows = node is { Role: NodeRole.Replica, MasterEndpoint: { } primary } ? GetName(primary) : null,
                IsHealthy = node.Problem is null,
                HasExited = node.Role == NodeRole.Unknown && NodeStates.HasExited(_services.GetState(name)?.State?.Text),
                IsPartitioned = _dashboard.IsPartitioned(name) || Faults.GetFaults(name).Any(IsPartition),
                Slots = node.Slots,
                Info = Observer.GetNode(node.Endpoint).Info,
            };
        try
        {
            Telemetry.Failovers.Observe(new(new(now - duration, now), [.. nodes]));
        }
        catch (Exception failure)
        {
            // A listener or a logger must not fail the poll, on which the health checks and the relay depend.
            HostingLog.TelemetryNotSent(_logger, _plan.Name, failure.Message);
        }
    }
}
