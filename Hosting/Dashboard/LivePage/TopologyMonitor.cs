using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Dashboard.Commands;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Observes one topology for the live page.</summary>
/// <remarks>
/// Resource states, health and faults come from the same sources as in the dashboard. Roles come from each node's own snapshot, because
/// the description has the topology's view of a node and waits for the slowest one.
/// </remarks>
internal sealed class TopologyMonitor(RunningTopology topology)
{
    /// <summary>The time to wait for fresh replies. A later reply is used by the next observation, so one node delays no other.</summary>
    private static readonly TimeSpan ReplyWait = TimeSpan.FromMilliseconds(40);

    public async Task<TopologyView> ObserveAsync(CancellationToken cancellationToken)
    {
        var running =
            from node in topology.Plan.Nodes
            where GetSnapshot(node) is { } current && NodeStates.IsRunning(current.State?.Text) && !NodeStatus.IsPaused(current)
            select topology.Controller.GetEndpoint(node.Name);
        await topology.Controller.Observer.RefreshNodesAsync(running, ReplyWait, cancellationToken).ConfigureAwait(false);
        var snapshot = GetSnapshot(topology.Resource);
        return TopologyView.Create(
            topology.Plan,
            snapshot?.State?.Text,
            snapshot is null ? null : NodeCommands.GetProperty(snapshot, NodeStatus.TopologyProperty),
            topology.Controller.Description,
            [.. topology.Plan.Nodes.Select(Observe)],
            topology.Controller.Faults.GetFaults(node: null)) with { Failovers = [.. GetFailovers()] };
    }

    private IEnumerable<FailoverView> GetFailovers() =>
        from failover in topology.Controller.Telemetry.Failovers.Recent
        let url = topology.Controller.Telemetry.GetUrl(failover.Trace)
        where url is not null
        select new FailoverView(failover.OldPrimary!, failover.NewPrimary!, failover.Outcome.Latest, url);

    private NodeObservation Observe(IRedisNodeResource node)
    {
        var polled = topology.Controller.GetNodeSnapshot(node.Name);
        var snapshot = GetSnapshot(node);
        var state = snapshot?.State?.Text;
        var status = !NodeStates.IsRunning(state) && !topology.Plan.Membership.Includes(node.Name) ? NodeCondition.Spare
            : NodeStates.HasExited(state) || state == KnownResourceStates.NotStarted ? NodeCondition.Stopped
            : !NodeStates.IsRunning(state) ? (state == KnownResourceStates.Stopping ? NodeCondition.Stopped : NodeCondition.Starting)
            : NodeStatus.IsPaused(snapshot!) ? NodeCondition.Paused
            : polled is null or { Response: NodeResponse.NotPolled } ? NodeCondition.Starting
            : polled.Response == NodeResponse.Replied ? NodeCondition.Up
            : NodeCondition.Unresponsive;
        var report = status == NodeCondition.Spare || polled is not { Info.Count: > 0 }
            ? null
            : LiveProfile.For(topology.Resource).Read(node, polled, topology.Controller.GetName);
        return new NodeObservation(node.Name, node.IsSentinel, status, report)
        {
            IsPartitioned = snapshot is not null && NodeCommands.GetProperty(snapshot, NodeStatus.PartitionedProperty) is not null,
        };
    }

    private CustomResourceSnapshot? GetSnapshot(IResource resource) => topology.Services.GetState(resource.Name);
}
